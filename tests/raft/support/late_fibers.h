// Part of Raftlab, under the MIT License (see LICENSE).
//
// A fiber may begin to run only after the role that it was started for has ended. These checks stop the
// new fibers of a candidate or leader at their start, and let it learn of a newer term meanwhile. They
// demand no progress, and only judge what the server then sends.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_LATE_FIBERS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_LATE_FIBERS_H_

#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/message_cases.h"

namespace tests::duties {

// The event for which the server starts fibers.
enum class Cause {
  kTimeout,       // it asks for votes
  kDecidingVote,  // it begins to lead
  kCommand,       // it sends entries
  kLaggard,       // it sends a snapshot
};

// Does nothing if the servers avoid the case, or start no fiber for this cause.
void CheckLateFibers(Cluster& cluster, Director& director, Arranger& arranger, Cause cause);

}  // namespace tests::duties

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_LATE_FIBERS_H_
