// Part of Raftlab, under the MIT License (see LICENSE).
//
// A run counts the occasions that need the main task of its stage, and those at which the task was
// done. One event proves nothing: a service may make one snapshot and never another, and a rare
// mistake may spoil a single run. So the points come from the sums of all runs (docs/points.md).
//
//   sim::CountOccasion(kCompacts, /*is_done=*/log_bytes < kMostBytes);
//
// Measure an occasion by its effect, because a call or a message is easy to imitate.

#ifndef RAFTLAB_SIM_WORLD_OCCASIONS_H_
#define RAFTLAB_SIM_WORLD_OCCASIONS_H_

#include <vector>

#include "sim/rule.h"

namespace sim {

// Changes no run and no verdict. Does nothing unless `task` is a MainTask of the test's stage.
void CountOccasion(const Rule& task, bool is_done);

// One for each task that has had an occasion in this run.
const std::vector<Occasions>& CountedOccasions();

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_OCCASIONS_H_
