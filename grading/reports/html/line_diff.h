// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares two texts line by line. No small library for this is both in Debian and in conda-forge, and
// a process for each file would cost more than the rest of an export.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_LINE_DIFF_H_
#define RAFTLAB_GRADING_REPORTS_HTML_LINE_DIFF_H_

#include <string_view>
#include <vector>

namespace grading {

// The lines without their ends, as a compiler counts them: LF, CR LF and CR each end a line.
std::vector<std::string_view> SplitLines(std::string_view text);

inline constexpr int kNewLine = -1;

// For each line of `after`, the index of the same line in `before`, or kNewLine. The indices ascend,
// and are a longest common subsequence. Indentation makes no difference. Of very long texts, only the
// common beginning and end are found.
std::vector<int> MatchLines(const std::vector<std::string_view>& before,
                            const std::vector<std::string_view>& after);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_LINE_DIFF_H_
