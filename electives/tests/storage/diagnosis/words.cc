// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/diagnosis/words.h"

#include <algorithm>
#include <functional>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace tests {

std::string Quoted(std::string_view bytes) {
  constexpr size_t kWhole = 24;
  constexpr size_t kBeginning = 8;
  const bool is_long = bytes.size() > kWhole;
  const std::string shown = absl::CHexEscape({bytes.data(), is_long ? kBeginning : bytes.size()});
  return is_long ? absl::StrFormat("\"%s...\" of %d bytes", shown, bytes.size())
                 : absl::StrCat("\"", shown, "\"");
}

std::string QuotedName(std::string_view name) {
  constexpr size_t kLongest = 255;
  return absl::StrCat("\"", absl::CHexEscape(std::string(name.substr(0, kLongest))), "\"");
}

std::string ErrorInWords(const std::string& error) {
  constexpr size_t kLongest = 200;
  std::string words = error.substr(0, kLongest);
  std::ranges::replace_if(words, std::not_fn(absl::ascii_isprint), '?');
  return words;
}

std::string SectorsInWords(const std::vector<int64_t>& sectors) {
  constexpr size_t kMostRanges = 8;
  std::vector<std::string> ranges;
  for (size_t first = 0, last = 0; first < sectors.size(); first = ++last) {
    while (last + 1 < sectors.size() && sectors[last + 1] == sectors[last] + 1) ++last;
    ranges.push_back(first == last ? absl::StrCat(sectors[first])
                                   : absl::StrCat(sectors[first], " to ", sectors[last]));
  }
  if (ranges.size() > kMostRanges) {
    ranges.resize(kMostRanges);
    ranges.back() = "and more";
  }
  return (sectors.size() == 1 ? "sector " : "sectors ") + absl::StrJoin(ranges, ", ");
}

std::string FunctionOf(storage::LogCall::Kind kind) {
  constexpr const char* kNames[] = {
      "Open()", "Append()", "Flush()", "SaveTermAndVote()", "TruncateFrom()", "SaveSnapshot()"};
  return kNames[static_cast<size_t>(kind)];
}

std::string InWords(const storage::Operation& operation) {
  using enum storage::Operation::Kind;
  const std::string name = QuotedName(operation.name);
  switch (operation.kind) {
    case kRead:
      return absl::StrFormat("Read(%s)", name);
    case kCreate:
      return absl::StrFormat("Create(%s)", name);
    case kWrite:
      return absl::StrFormat("Write(%s, %d bytes at %d)", name, operation.bytes.size(),
                             operation.offset);
    case kTruncate:
      return absl::StrFormat("Truncate(%s, %d)", name, operation.offset);
    case kSync:
      return absl::StrFormat("Sync(%s)", name);
    case kRename:
      return absl::StrFormat("Rename(%s, %s)", name, QuotedName(operation.bytes));
    case kRemove:
      return absl::StrFormat("Remove(%s)", name);
    case kSyncFolder:
      break;
  }
  return "SyncFolder()";
}

std::string InWords(const storage::LogCall& call) {
  using enum storage::LogCall::Kind;
  std::string arguments;
  if (call.kind == kAppend) arguments = Quoted(call.bytes);
  if (call.kind == kSaveTermAndVote) arguments = absl::StrCat(call.number, ", ", call.voted_for);
  if (call.kind == kTruncateFrom) arguments = absl::StrCat(call.number);
  if (call.kind == kSaveSnapshot) arguments = absl::StrCat(call.number, ", ", Quoted(call.bytes));
  std::string words = FunctionOf(call.kind);
  return words.insert(words.size() - 1, arguments);
}

std::string InWords(const storage::Contents& contents) {
  std::string words;
  if (contents.term != 0 || contents.voted_for != -1) {
    words = absl::StrFormat("term %d, vote %d, ", contents.term, contents.voted_for);
  }
  if (contents.snapshot_index != 0 || !contents.snapshot.empty()) {
    absl::StrAppend(&words, "a snapshot of ", contents.snapshot.size(), " bytes through index ",
                    contents.snapshot_index, ", ");
  }
  if (contents.entries.empty()) return words + "no entries";
  // A wrong log may return any index, and unsigned numbers cannot overflow.
  const auto before = static_cast<uint64_t>(contents.snapshot_index);
  if (contents.entries.size() == 1) return absl::StrCat(words, "entry ", before + 1);
  return absl::StrCat(words, "entries ", before + 1, " to ", before + contents.entries.size());
}

}  // namespace tests
