// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares the messages of two runs that should be equal. An uninitialised field usually holds a fill pattern
// (races/uninitialised.h), but g++ leaves the stack's old bytes in a temporary that a function returns. Only a
// comparison reveals such a field. The tool and the test programs share this header.

#ifndef RAFTLAB_REPORT_UNSTABLE_FIELD_H_
#define RAFTLAB_REPORT_UNSTABLE_FIELD_H_

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace sim {
namespace internal {

// The words of the lines that show a struct, such as "Reply{term:" and "7". Only a server with a log
// tells the place of a call, so that is left out.
inline std::vector<absl::string_view> WordsOfMessages(const std::string& log) {
  std::vector<absl::string_view> words;
  for (const absl::string_view line : absl::StrSplit(log, '\n')) {
    if (line.find('{') == line.npos) continue;
    for (const absl::string_view word :
         absl::StrSplit(line, absl::ByAnyChar(" ,}]"), absl::SkipEmpty())) {
      if (word.front() != '(') words.push_back(word);
    }
  }
  return words;
}

// Terms and indices are smaller, and may differ for many other reasons.
inline bool LooksLikeGarbage(absl::string_view value) {
  constexpr double kLargestOrdinary = 10'000;
  return std::abs(std::strtod(std::string(value).c_str(), nullptr)) > kLargestOrdinary;
}

}  // namespace internal

// Returns sentences about the field in which two logs first differ, or "" if they first differ in another way.
inline std::string DescribeUnstableField(const std::string& log, const std::string& other_log) {
  const std::vector<absl::string_view> words = internal::WordsOfMessages(log);
  const std::vector<absl::string_view> others = internal::WordsOfMessages(other_log);
  const auto [value, other] = std::ranges::mismatch(words, others);
  if (value == words.end() || other == others.end()) return "";
  const bool is_field = value != words.begin() && value[-1].back() == ':';
  const bool is_garbage = internal::LooksLikeGarbage(*value) || internal::LooksLikeGarbage(*other);
  if (!is_field || !is_garbage) return "";
  absl::string_view name = value[-1].substr(value[-1].rfind('{') + 1);  // npos + 1 is 0
  name.remove_suffix(1);
  return absl::StrCat(
      "the field `", name, "` is ", *value, " in one run, and ", *other,
      " in another with the same seed. Unless it comes from an address or a process ID, it is "
      "uninitialised: give it an initial value, such as `= 0`");
}

}  // namespace sim

#endif  // RAFTLAB_REPORT_UNSTABLE_FIELD_H_
