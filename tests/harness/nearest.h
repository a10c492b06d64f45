// Part of Raftlab, under the MIT License (see LICENSE).
//
// Suggestions for a misspelt word. The functions are inline, because tools/runner/ uses them without
// linking the harness.

#ifndef RAFTLAB_TESTS_HARNESS_NEAREST_H_
#define RAFTLAB_TESTS_HARNESS_NEAREST_H_

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"

namespace tests {

// The number of insertions, deletions, replacements and swaps that turn `a` into `b`, in any case.
inline int EditDistance(std::string_view a, std::string_view b) {
  const auto same = [&](size_t i, size_t j) {
    return absl::ascii_tolower(static_cast<unsigned char>(a[i - 1])) ==
           absl::ascii_tolower(static_cast<unsigned char>(b[j - 1]));
  };
  // row[j] is the distance between the first i characters of `a` and the first j of `b`.
  std::vector<int> before_last(b.size() + 1);
  std::vector<int> last(b.size() + 1);
  std::vector<int> row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) last[j] = static_cast<int>(j);
  for (size_t i = 1; i <= a.size(); ++i) {
    row[0] = static_cast<int>(i);
    for (size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (same(i, j) ? 0 : 1)});
      if (i == 1 || j == 1) continue;
      if (same(i, j - 1) && same(i - 1, j)) {
        row[j] = std::min(row[j], before_last[j - 2] + 1);
      }
    }
    before_last.swap(last);
    last.swap(row);
  }
  return last[b.size()];
}

// The candidate nearest to `word`, or the first of several. Empty if none is near enough.
inline std::string NearestWord(std::string_view word, const std::vector<std::string>& candidates) {
  std::string nearest;
  int least = 0;
  for (const std::string& candidate : candidates) {
    const int distance = EditDistance(word, candidate);
    if (!nearest.empty() && distance >= least) continue;
    nearest = candidate;
    least = distance;
  }
  // A word with more than half of its letters wrong is a different word.
  const size_t longer = std::max(word.size(), nearest.size());
  return static_cast<size_t>(least) * 2 <= longer ? nearest : "";
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_NEAREST_H_
