// Part of Raftlab, under the MIT License (see LICENSE).
//
// Changes a finished report (sim/world/report.h) by whole sections. A section is a title with two spaces before it
// and a colon after it, and the lines below it that are indented further.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_RESULTS_REPORT_SECTIONS_H_
#define RAFTLAB_RUNNER_RESULTS_REPORT_SECTIONS_H_

#include <cstdint>
#include <string>
#include <vector>

namespace grading {

// Adds a section before the guess. It takes its room from the oldest of the report's last events.
std::string WithSection(const std::string& report, const std::string& title,
                        const std::vector<std::string>& lines);

// Leaves out sections, the least telling first, until the report has at most `most` lines. Its
// sentence about the failure and its replay command always stay.
std::string ShortenedReport(const std::string& report, int64_t most);

// At most `most` lines from the most useful section that names a source line. Empty if none does.
// REQUIRES: most >= 2.
std::string SourceExcerpt(const std::string& report, int64_t most);

// The section with this title, or an empty string.
std::string SectionOf(const std::string& report, const std::string& title);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_RESULTS_REPORT_SECTIONS_H_
