// Part of Raftlab, under the MIT License (see LICENSE).
//
// The story of a failure, with which its screen and its report begin: what went wrong, and the events
// that show it.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_RESULTS_STORY_H_
#define RAFTLAB_RUNNER_RESULTS_STORY_H_

#include <string>
#include <vector>

#include "runner/results/results.h"
#include "sim/report_section.h"

namespace grading {

// The sections of the run's report, or only its message if it has no report. Their text is safe to print.
std::vector<sim::ReportSection> PrintableReport(const Run& run);

struct Story {
  std::string text;                      // wrapped for the terminal
  std::vector<sim::ReportSection> rest;  // what the report has besides
};

// `price`, such as "costs 4.0 points in 2A", follows the rule's id.
Story StoryOf(const Run& run, const std::string& price = "");

}  // namespace grading

#endif  // RAFTLAB_RUNNER_RESULTS_STORY_H_
