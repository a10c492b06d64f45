// Part of Raftlab, under the MIT License (see LICENSE).
//
// The traffic budgets of 2B, as a measurement for recovery.h.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_TRAFFIC_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_TRAFFIC_H_

#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"

namespace tests {

// Measures the RPCs of an idle cluster, the RPCs for a burst of commands, and the bytes for large
// commands. REQUIRES: three servers.
Measurement ReplicationTraffic(Cluster& cluster);

// A new leader repairs the log of a follower that has missed large commands. Some of the follower's replies arrive only after
// the repair. The servers then stay idle during the measurement, because a command could correct a wrong nextIndex.
// `lag` more commands make the follower need a snapshot. REQUIRES: three servers, which are up and connected.
void CheckTrafficAfterLateReplies(Cluster& cluster, int64_t lag = 0);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_TRAFFIC_H_
