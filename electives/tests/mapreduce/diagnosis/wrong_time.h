// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains steps that come too soon: a second attempt without need, and an early end.

#ifndef RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_TIME_H_
#define RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_TIME_H_

#include "sim/failure.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

// Neither worker has had a fault.
sim::Diagnosis DiagnoseRepetition(const JobState& job, const Attempt& first, const Attempt& second);
// The machine's Run() has returned, and the partition's task is not finished.
sim::Diagnosis DiagnoseEarlyEnd(const JobState& job, sim::NodeId node, int partition);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_TIME_H_
