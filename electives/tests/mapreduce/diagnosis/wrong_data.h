// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows wrong data back through the files, to the step that has lost or damaged it. Values have
// marks (workload.h), so the judge finds them in most formats.

#ifndef RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_DATA_H_
#define RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_DATA_H_

#include <optional>

#include "mapreduce/host.h"
#include "sim/failure.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

// True if the partition's final file is missing or incomplete because its task is not finished.
bool IsOpen(const JobState& job, int partition);

// The worker calls Reduce for a real key with wrong values.
sim::Diagnosis DiagnoseValues(const JobState& job, sim::NodeId worker,
                              const mapreduce::Request& request);
// The worker has a key or a value that Map has never returned.
sim::Diagnosis DiagnoseUnknownBytes(const JobState& job, sim::NodeId worker);
// Explains the machine's last read, if it found no file or a damaged one.
std::optional<sim::Diagnosis> DiagnoseLastRead(const JobState& job, sim::NodeId node);
// The machine's program has crashed, or has stopped itself.
sim::Diagnosis DiagnoseStop(const JobState& job, sim::NodeId node);

// The partition's task is finished, and its final file is wrong or missing.
sim::Diagnosis DiagnoseOutput(const JobState& job, int partition);
// This action has left a final file incomplete.
sim::Diagnosis DiagnoseFinalFile(const JobState& job, int partition, mapreduce::Action action);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_DIAGNOSIS_WRONG_DATA_H_
