// Part of Raftlab, under the MIT License (see LICENSE).
//
// Commands that differ from seed to seed: in their sizes, their bytes, and the way they arrive.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WORKLOAD_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WORKLOAD_H_

#include <cstdint>
#include <string>

#include "tests/raft/cluster.h"

namespace tests {

// Returns a new command of this size. Its filling has bytes of all values.
std::string CommandOfSize(Cluster& cluster, int64_t bytes);

// Returns a command of 1 to `most_bytes` bytes. Each order of magnitude is equally likely.
std::string DrawCommand(Cluster& cluster, int64_t most_bytes);

// Gives `leader` two to five drawn commands at the same moment. Returns the largest index that they
// got, or 0.
int64_t StartAtOnce(Cluster& cluster, int leader, int64_t most_bytes);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WORKLOAD_H_
