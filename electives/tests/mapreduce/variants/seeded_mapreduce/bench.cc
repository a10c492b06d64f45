// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/bench.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "sim/channel.h"
#include "sim/sim.h"

namespace mapreduce {

std::optional<Receipt> Bench::Work(const Ticket& ticket) {
  const int partition = ticket.task - static_cast<int>(ticket.inputs.size());
  // A ticket may arrive twice, so its serial number makes no unique name. Drafts are never removed.
  const std::string unique = absl::StrCat(ticket.serial, "-", sim::Random::Int(0, 1 << 30));
  if (partition < 0) return Receipt{ticket.serial, Map(ticket, unique)};
  const std::string draft = absl::StrCat(OutputName(partition), ".", unique);
  if (!Reduce(ticket, draft)) return std::nullopt;
  if (!design_.coordinator_renames) files_->Rename(draft, OutputName(partition));
  return Receipt{ticket.serial, draft};
}

std::string Bench::Map(const Ticket& ticket, const std::string& own_stem) {
  const std::string& input = ticket.inputs[ticket.task];
  std::map<int, Pairs> parts;
  for (int i = 0; design_.layout != Design::kNoEmptyFiles && i < ticket.partitions; ++i) {
    parts[design_.layout == Design::kOneFile ? 0 : i];
  }
  for (const KeyValue& pair : functions_->Map(input, files_->Read(input).value())) {
    const bool is_one = design_.layout == Design::kOneFile;
    parts[is_one ? 0 : PartitionOf(pair.key, ticket.partitions)].push_back(pair);
  }
  const std::vector<std::pair<int, Pairs>> files(parts.begin(), parts.end());
  const std::string stem = "tmp/" + (design_.names_winners ? own_stem : input) + "/";
  ForEach(files.size(), [&](size_t i) {
    const std::string name = absl::StrCat(stem, files[i].first);
    const std::string draft = absl::StrCat("draft/", own_stem, "/", i);
    Put(design_.names_winners ? name : draft, Pack(files[i].second));
    if (!design_.names_winners) files_->Rename(draft, name);
  });
  return stem;
}

bool Bench::Reduce(const Ticket& ticket, const std::string& draft) {
  const int partition = ticket.task - static_cast<int>(ticket.inputs.size());
  std::vector<std::optional<Pairs>> parts(ticket.stems.size());
  ForEach(parts.size(), [&](size_t i) { parts[i] = Fetch(ticket.stems[i], partition); });
  // Files are removed only after the job, and then this final file exists.
  if (design_.removes_files && files_->Read(OutputName(partition)).has_value()) {
    if (design_.coordinator_renames) return false;
    Put(draft, *files_->Read(OutputName(partition)));
    return true;
  }
  std::map<std::string, std::vector<std::string>> groups;
  for (const std::optional<Pairs>& part : parts) {
    for (const auto& [key, value] : part.value_or(Pairs())) {
      if (PartitionOf(key, ticket.partitions) != partition) continue;
      groups[key].insert(design_.reverses ? groups[key].begin() : groups[key].end(), value);
    }
  }
  const std::vector<std::pair<std::string, std::vector<std::string>>> keys(groups.begin(),
                                                                           groups.end());
  std::vector<std::string> lines(keys.size());
  ForEach(keys.size(), [&](size_t i) {
    if (design_.reverses) i = keys.size() - 1 - i;
    lines[i] = keys[i].first + " " + functions_->Reduce(keys[i].first, keys[i].second) + "\n";
  });
  std::string text;
  for (const std::string& line : lines) text += line;
  Put(draft, text);
  return true;
}

std::optional<Bench::Pairs> Bench::Fetch(const std::string& stem, int partition) {
  const std::string name = absl::StrCat(stem, design_.layout == Design::kOneFile ? 0 : partition);
  if (design_.layout == Design::kNoEmptyFiles &&
      std::ranges::count(files_->List(stem), name) == 0) {
    return Pairs();
  }
  const std::optional<std::string> text = files_->Read(name);
  return text.has_value() ? std::optional(Unpack(*text)) : std::nullopt;
}

void Bench::Put(const std::string& name, const std::string& text) {
  if (design_.appends) {
    files_->Append(name, text.substr(0, text.size() / 3));
    files_->Append(name, text.substr(text.size() / 3));
  } else {
    files_->Write(name, text);
  }
}

std::string Bench::Pack(const Pairs& pairs) const {
  if (!design_.is_text) return labgob::Encode(pairs);
  std::string text;
  for (const auto& [key, value] : pairs) {
    absl::StrAppend(&text, key, " ", absl::BytesToHexString(value), "\n");
  }
  return text;
}

Bench::Pairs Bench::Unpack(const std::string& text) const {
  if (!design_.is_text) return labgob::Decode<Pairs>(text).value();
  Pairs pairs;
  for (const auto line : absl::StrSplit(text, '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> words = absl::StrSplit(line, ' ');
    pairs.push_back({words.first, absl::HexStringToBytes(words.second)});
  }
  return pairs;
}

void Bench::ForEach(size_t count, const std::function<void(size_t)>& work) const {
  // A test has fewer keys than this. A real word count has too many for a fiber each.
  constexpr size_t kMostFibers = 100;
  if (!design_.has_fibers || count > kMostFibers) {
    for (size_t i = 0; i < count; ++i) work(i);
    return;
  }
  sim::Channel<bool> finished(count);
  for (size_t i = 0; i < count; ++i) {
    sim::Go("part", [&, i] {
      work(i);
      finished.Send(true);
    });
  }
  for (size_t i = 0; i < count; ++i) finished.Receive();
}

}  // namespace mapreduce
