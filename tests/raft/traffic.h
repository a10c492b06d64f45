// Part of Raftlab, under the MIT License (see LICENSE).
//
// The traffic budgets of 2B, as a measurement for recovery.h.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_RAFT_TRAFFIC_H_
#define RAFTLAB_TESTS_RAFT_TRAFFIC_H_

#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"

namespace tests {

// Measures the RPCs of an idle cluster, the RPCs for a burst of commands, and the bytes for large
// commands. REQUIRES: three servers.
Measurement ReplicationTraffic(Cluster& cluster);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_TRAFFIC_H_
