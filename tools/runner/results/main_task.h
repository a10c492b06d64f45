// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides from the occasions of all runs (sim/world/occasions.h) whether a stage's main task is missing.

#ifndef RAFTLAB_RUNNER_RESULTS_MAIN_TASK_H_
#define RAFTLAB_RUNNER_RESULTS_MAIN_TASK_H_

#include <string>
#include <vector>

#include "runner/results/points.h"
#include "sim/rule.h"

namespace runner {

// Adds the occasions of the test's runs to `sums`, which stay sorted by rule.
void AddOccasions(const TestResult& test, std::vector<sim::Occasions>* sums);

// Null if the runs have counted none. That is so in results before release 0.15.0, and for an
// instructor's rule that no test measures. Such a task is missing if any run breaks its rule.
const sim::Occasions* OccasionsOf(const StageScore& score, const std::string& rule);

// True if the task was not done at most of its occasions.
bool IsMissing(const sim::Occasions& occasions);

// "done at 3 of 120 occasions".
std::string HowOftenDone(const sim::Occasions& occasions);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_MAIN_TASK_H_
