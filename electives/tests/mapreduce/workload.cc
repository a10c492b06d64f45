// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/workload.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/basic_cluster.h"

namespace tests {
namespace {

constexpr size_t kKeysOfPartition = 2;

std::string NewWord(sim::Choices& chance) {
  constexpr std::string_view kConsonants = "bdfgklmnprstvz";
  constexpr std::string_view kVowels = "aeiou";
  std::string word;
  for (uint64_t left = 2 + chance.Choose(2, "syllables"); left > 0; --left) {
    word += kConsonants[chance.Choose(kConsonants.size(), "letter")];
    word += kVowels[chance.Choose(kVowels.size(), "letter")];
  }
  return word;
}

// A format with separators or quotes may stumble over such a key.
std::string NewUnusualWord(sim::Choices& chance) {
  constexpr const char* kSigns[] = {"", "Z", "\"", ",", ":", "\\", "=", "\xc3\xa9"};
  const std::string sign = kSigns[chance.Choose(std::size(kSigns), "sign")];
  return sign + NewWord(chance) + sign;
}

std::string NewMark(sim::Choices& secrets) {
  return absl::StrFormat("#%08x", secrets.Bits("mark") >> 32);
}

template <class T>
void Shuffle(std::vector<T>* items, sim::Choices& chance) {
  for (size_t i = items->size(); i > 1; --i) {
    std::swap((*items)[i - 1], (*items)[chance.Choose(i, "order")]);
  }
}

}  // namespace

std::string Task::Name() const { return absl::StrCat(kind == kMap ? "map " : "reduce ", number); }

Workload::Workload(sim::World& world, const Shape& shape) : shape_(shape) {
  sim::Choices& chance = world.choices("inputs");
  sim::Choices& secrets = world.choices("marks");
  for (int map = 0; map < shape.maps; ++map) {
    inputs_.push_back({.name = absl::StrCat("in-", map, "-", NewWord(chance))});
  }
  MakeKeys(chance);
  const int filled = shape.has_empty_input ? shape.maps - 1 : shape.maps;
  std::set<int> begun;  // partitions
  for (auto& [word, key] : keys_) {
    const bool is_everywhere = shape.keys == 0 && begun.insert(key.partition).second;
    const auto home = static_cast<int>(chance.Choose(static_cast<uint64_t>(filled), "home"));
    for (int map = 0; map < filled; ++map) {
      if (is_everywhere || map == home || chance.Chance(1, 2, "occurs")) {
        AddWord(word, map, chance, secrets);
      }
    }
    key.result = absl::StrCat(key.values.size(), " ", NewMark(secrets));
  }
  for (Input& input : inputs_) {
    Shuffle(&input.pairs, chance);
    for (const auto& pair : input.pairs) absl::StrAppend(&input.contents, pair.key, "\n");
  }
  const auto span =
      static_cast<uint64_t>(absl::ToInt64Milliseconds(shape.longest - shape.shortest));
  for (const Task task : Tasks()) {
    times_[task] = shape.shortest + absl::Milliseconds(chance.Choose(span + 1, "task-time"));
  }
}

void Workload::MakeKeys(sim::Choices& chance) {
  const size_t wanted = shape_.keys > 0 ? shape_.keys : kKeysOfPartition * shape_.reduces;
  while (keys_.size() < wanted) {
    const std::string word =
        shape_.application == Application::kIndex ? NewUnusualWord(chance) : NewWord(chance);
    const int partition = mapreduce::PartitionOf(word, shape_.reduces);
    if (shape_.keys > 0 || KeysOf(partition).size() < kKeysOfPartition) {
      keys_[word].partition = partition;
    }
  }
}

void Workload::AddWord(const std::string& word, int map, sim::Choices& chance,
                       sim::Choices& secrets) {
  std::string value = NewMark(secrets);
  uint64_t times = 1;
  if (shape_.application == Application::kWordCount) {
    // The first key is always repeated.
    times = word == keys_.begin()->first ? 2 : 1 + chance.Choose(3, "repeats");
  } else if (word == keys_.begin()->first && keys_[word].values.empty()) {
    value.clear();
  } else {
    value = inputs_[map].name + std::string(kUnusualBytes) + value;
  }
  for (; times > 0; --times) {
    inputs_[map].pairs.push_back({.key = word, .value = value});
    keys_[word].values.emplace(value, map);
  }
}

std::vector<Task> Workload::Tasks() const {
  std::vector<Task> tasks;
  for (int i = 0; i < shape_.maps; ++i) tasks.push_back({Task::kMap, i});
  for (int i = 0; i < shape_.reduces; ++i) tasks.push_back({Task::kReduce, i});
  return tasks;
}

std::optional<int> Workload::MapOf(const std::string& name) const {
  const auto input = std::ranges::find(inputs_, name, &Input::name);
  if (input == inputs_.end()) return std::nullopt;
  return static_cast<int>(input - inputs_.begin());
}

std::optional<int> Workload::PartitionOfFile(const std::string& name) const {
  for (int i = 0; i < shape_.reduces; ++i) {
    if (name == mapreduce::OutputName(i)) return i;
  }
  return std::nullopt;
}

std::vector<std::string> Workload::KeysOf(int partition) const {
  std::vector<std::string> words;
  for (const auto& [word, key] : keys_) {
    if (key.partition == partition) words.push_back(word);
  }
  return words;
}

std::string Workload::Output(int partition) const {
  std::string text;
  for (const std::string& word : KeysOf(partition))
    text += word + ' ' + keys_.at(word).result + '\n';
  return text;
}

}  // namespace tests
