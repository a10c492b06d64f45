// Part of Raftlab, under the MIT License (see LICENSE).
//
// The load of a run is drawn like its faults. Some bugs need no fault at all, but only commands that come
// steadily, or by the hundreds, or not at all.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_LOAD_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_LOAD_H_

#include "tests/raft/cluster.h"

namespace tests {

// Gives the leader fast, medium and slow streams, a burst and a backlog in a drawn order, with silence
// after each. The leader must stay, and all servers must apply each load without a further command.
// REQUIRES: all servers are up and connected, on a good network.
void CheckUnderLoad(Cluster& cluster);

// A follower misses hundreds of entries, and comes back in silence: first to the same leader, and then to
// a new one. With `crashes`, it is down meanwhile. REQUIRES: the same, and at least three servers.
void CheckBacklogsInSilence(Cluster& cluster, bool crashes);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_LOAD_H_
