// Part of Raftlab, under the MIT License (see LICENSE).
//
// The results of ./lab test on one screen of a terminal: a row for each stage, a row for each broken
// rule, and the report of the mistake to mend first.

#ifndef RAFTLAB_RUNNER_RESULTS_SCREEN_H_
#define RAFTLAB_RUNNER_RESULTS_SCREEN_H_

#include <string>

#include "runner/results/points.h"
#include "runner/results/results.h"

namespace grading {

// The first broken rule in a run of the most expensive mistake. REQUIRES: a run has failed.
const Run& RunToMendFirst(const Results& results, const ScoreSheet& sheet);

// At most 80 lines. REQUIRES: a run has failed.
std::string ScreenText(const Results& results, const ScoreSheet& sheet, bool colour);

// The same with only one failure, while a stage is not finished (runner/steps.h).
std::string UnfinishedScreenText(const Results& results, const ScoreSheet& sheet, const Run& shown,
                                 bool colour);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_RESULTS_SCREEN_H_
