// Part of Raftlab, under the MIT License (see LICENSE).
//
// The counting "by-mistake" (scoring_policy.h). Stored grades depend on it, so it never changes.

#ifndef RAFTLAB_RUNNER_RESULTS_BY_MISTAKE_H_
#define RAFTLAB_RUNNER_RESULTS_BY_MISTAKE_H_

#include <vector>

#include "runner/results/causes.h"
#include "runner/results/points.h"

namespace runner {

// This counting has fewer rules of conduct. Returns the run up to its first other rule.
Run AsCountedByMistake(Run run);

// As Deduct() in deductions.h. `causes` are those of the stage.
void DeductByMistake(std::vector<Cause> causes, StageScore* score);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_BY_MISTAKE_H_
