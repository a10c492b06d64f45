// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the first step that a late job is missing. The steps are: each map task begins, computes,
// and is reported; the same for each reduce task; the coordinator returns; each worker returns.

#ifndef RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_BLOCKED_STEP_H_
#define RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_BLOCKED_STEP_H_

#include "sim/failure.h"
#include "sim/world/world.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

sim::Diagnosis DiagnoseBlockedJob(const JobState& job, sim::World& world);
// The same for one task that is not finished.
sim::Diagnosis DiagnoseBlockedTask(const JobState& job, sim::World& world, Task task);
// The worker is idle, and nobody has begun the task.
sim::Diagnosis DiagnoseIdleWorker(const JobState& job, sim::World& world, sim::NodeId worker,
                                  Task task);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_BLOCKED_STEP_H_
