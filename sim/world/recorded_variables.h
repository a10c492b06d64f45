// Part of Raftlab, under the MIT License (see LICENSE).
//
// Loads the plugin that records variables (sim/variables/README.md), and joins it to runs.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_
#define RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_

#include "sim/variable_recorder.h"
#include "sim/world/run.h"

namespace sim::variables {

// Later runs of this process record variables. For the picture, these are the runs with
// RunOptions::record_run, and their recording gets the row "variables". Any other query is answered
// by each verbose run, in RunResult::variables.
void SetQuery(Query query);
bool HasQuery();

// The run's own process calls these two, around the run.
void BeginRun(const RunOptions& options);
void FinishRun(World& world, RunResult* result);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_
