// Part of Raftlab, under the MIT License (see LICENSE).

#include "wordcount/words.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "tests/harness/utf16.h"

namespace wordcount {
namespace {

constexpr char kWhiteSpace[] = " \t\n\v\f\r";
constexpr size_t kInputBytes = 1 << 20;

absl::StatusOr<std::string> ReadText(const std::string& path) {
  absl::StatusOr<std::string> bytes = ReadWholeFile(path);
  if (!bytes.ok()) return bytes;
  if (auto text = tests::Utf8OfFile(*bytes)) return *std::move(text);
  return absl::InvalidArgumentError(path + " begins like UTF-16, but cannot be read as UTF-16");
}

}  // namespace

absl::StatusOr<std::vector<std::string>> AddInputs(const std::vector<std::string>& paths,
                                                   const Folder& folder) {
  std::vector<std::string> names;
  for (const std::string& path : paths) {
    const absl::StatusOr<std::string> text = ReadText(path);
    if (!text.ok()) return text.status();
    std::string_view rest = *text;
    do {
      const std::string_view part = rest.substr(0, rest.find_first_of(kWhiteSpace, kInputBytes));
      names.push_back(absl::StrCat("in-", names.size()));
      if (absl::Status status = folder.Write(names.back(), part); !status.ok()) return status;
      rest.remove_prefix(part.size());
    } while (!rest.empty());
  }
  return names;
}

std::vector<mapreduce::KeyValue> MapWords(const std::string& text) {
  std::vector<mapreduce::KeyValue> pairs;
  for (const auto word : absl::StrSplit(text, absl::ByAnyChar(kWhiteSpace), absl::SkipEmpty())) {
    pairs.push_back({.key = std::string(word), .value = "1"});
  }
  return pairs;
}

std::string ReduceCounts(const std::vector<std::string>& values) {
  uint64_t sum = 0;
  for (const std::string& value : values) {
    uint64_t count = 0;
    if (absl::SimpleAtoi(value, &count)) sum += count;
  }
  return absl::StrCat(sum);
}

absl::StatusOr<std::string> CollectCounts(const Folder& folder, int reduces) {
  std::vector<std::pair<std::string, std::string>> counts;
  for (int partition = 0; partition < reduces; ++partition) {
    const std::string name = mapreduce::OutputName(partition);
    const absl::StatusOr<std::optional<std::string>> text = folder.Read(name);
    if (!text.ok()) return text.status();
    if (!text->has_value()) {
      return absl::NotFoundError("the coordinator's Run() has returned, but the final file " +
                                 name + " does not exist. Does ./lab test MA pass?");
    }
    for (const auto line : absl::StrSplit(**text, '\n', absl::SkipEmpty())) {
      counts.push_back(absl::StrSplit(line, absl::MaxSplits(' ', 1)));
    }
  }
  std::ranges::sort(counts);
  std::string lines;
  for (const auto& [word, count] : counts) absl::StrAppendFormat(&lines, "%7s %s\n", count, word);
  return lines;
}

}  // namespace wordcount
