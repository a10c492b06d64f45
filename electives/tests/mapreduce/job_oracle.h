// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the rules of lab M in every run. Each function fails the run if a rule is broken.

#ifndef RAFTLAB_TESTS_MAPREDUCE_JOB_ORACLE_H_
#define RAFTLAB_TESTS_MAPREDUCE_JOB_ORACLE_H_

#include <string>

#include "mapreduce/host.h"
#include "sim/world/world.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

// True if the final file exists, and equals that of a sequential run.
bool IsFinalFileRight(const JobState& job, int partition);
// REQUIRES: it is not.
[[noreturn]] void FailForOutput(const JobState& job, int partition);

void CheckOpenCalls(const JobState& job, sim::NodeId node);
// For each request that changes the files.
void CheckBeforeChange(const JobState& job, sim::NodeId node, const mapreduce::Request& request);
void CheckAfterChange(const JobState& job, sim::NodeId node, const mapreduce::Request& request);
// Checks the arguments of Map or Reduce, and returns the task of the call.
Task CheckCall(const JobState& job, sim::NodeId node, const mapreduce::Request& request);
// The attempt begins a call for this input file or key.
void CheckRepetition(const JobState& job, const Attempt& attempt, const std::string& argument);
// The machine's Run() has returned.
void CheckReturn(const JobState& job, sim::NodeId node);
// Checks the time limits of a job without a fault.
void CheckDelays(const JobState& job, sim::World& world);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_JOB_ORACLE_H_
