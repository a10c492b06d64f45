// Part of Raftlab, under the MIT License (see LICENSE).
//
// The price of each mistake. Tests alone would measure how often a mistake shows. Deductions give a
// mistake a price by its harm. docs/points.md has the rules.

#ifndef RAFTLAB_RUNNER_RESULTS_DEDUCTIONS_H_
#define RAFTLAB_RUNNER_RESULTS_DEDUCTIONS_H_

#include <vector>

#include "runner/results/causes.h"
#include "runner/results/points.h"

namespace runner {

// Sets the deductions of the stage, and takes them from its points. `results` may have other tests,
// too. REQUIRES: the points are the sum of the tests' points.
void Deduct(const std::vector<TestResult>& results, StageScore* score);

// The points that the cause costs in the tests of the stage. Causes share a test by their runs.
double LossInTests(const Cause& cause, const StageScore& score);

// The points that the stage loses by this cause, in tests and in deductions.
double PriceOf(const Cause& cause, const StageScore& score);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_DEDUCTIONS_H_
