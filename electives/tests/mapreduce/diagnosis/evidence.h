// Part of Raftlab, under the MIT License (see LICENSE).
//
// Sentences about a job, for the diagnoses of lab M.

#ifndef RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_EVIDENCE_H_
#define RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_EVIDENCE_H_

#include <string>

#include "sim/failure.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

// Tells the last attempts at the task, or that it has none.
void AddAttempts(const JobState& job, Task task, sim::Diagnosis* diagnosis);
// Tells the last remote call from or to the machine.
void AddLastCall(const JobState& job, sim::NodeId node, sim::Diagnosis* diagnosis);

// True if an attempt at the task has its result, and the coordinator has heard from its worker since.
bool MayBeReported(const JobState& job, Task task);
// All machines. A report then shows the coordinator's steps, and everybody's events.
std::vector<sim::NodeId> CoordinatorFirst(const JobState& job);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_EVIDENCE_H_
