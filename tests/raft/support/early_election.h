// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides who is at fault when a follower stands for election although its leader can reach it.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_EARLY_ELECTION_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_EARLY_ELECTION_H_

#include <cstdint>

#include "sim/failure.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {

struct EarlyElection {
  int leader = 0;
  int follower = 0;
  int64_t term = 0;              // the leader's
  sim::Explanation explanation;  // of the failure, if the follower is at fault
};

// Measures the leader's silence before the election. A short one fails the run for the follower's timer,
// and a long one for the leader's heartbeats. In between, it returns Director::TryAgain().
// REQUIRES: the director delivers all requests of the leader to the follower.
bool BlameOrTryAgain(Cluster& cluster, Director& director, const EarlyElection& election);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_EARLY_ELECTION_H_
