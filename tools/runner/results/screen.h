// Part of Raftlab, under the MIT License (see LICENSE).
//
// The results of ./lab test on one screen of a terminal: a row for each stage, a row for each broken
// rule, and the report of the mistake to fix first.

#ifndef RAFTLAB_RUNNER_RESULTS_SCREEN_H_
#define RAFTLAB_RUNNER_RESULTS_SCREEN_H_

#include <string>

#include "runner/results/points.h"
#include "runner/results/results.h"

namespace grading {

// The first broken rule in a run of the most expensive mistake. REQUIRES: a run has failed.
const Run& RunToMendFirst(const Results& results, const ScoreSheet& sheet);

// The report of the first failure, for the time in which the other runs go on.
std::string EarlyReportText(const Run& run, bool colour);

// True if the early report is about the same mistake as `run`. `early` is null if there was none.
bool IsReportedEarly(const Run& run, const Run* early);

// At most 80 lines, together with the report of `early`, which the screen does not repeat.
// REQUIRES: a run has failed.
std::string ScreenText(const Results& results, const ScoreSheet& sheet, bool colour,
                       const Run* early = nullptr);

// The same with only one failure, while a stage is not finished (runner/steps.h).
std::string UnfinishedScreenText(const Results& results, const ScoreSheet& sheet, const Run& shown,
                                 bool colour, const Run* early = nullptr);

// Says how many failing tests have not got all seeds (runner/hopeless.h). Empty if there is none.
std::string StoppedTestsText(const Results& results);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_RESULTS_SCREEN_H_
