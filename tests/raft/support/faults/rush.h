// Part of Raftlab, under the MIT License (see LICENSE).
//
// Rush tests pause some servers for a while. Then everything reaches these servers at once: waiting
// messages, expired timers, and calls of the service. Code breaks here if it checks a condition
// under one lock and acts under the next.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RUSH_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RUSH_H_

#include "absl/time/time.h"
#include "tests/raft/cluster.h"

namespace tests {

struct Rush {
  bool commands = true;  // false: elections only
  bool snapshots = false;
  absl::Duration slowest_save = absl::ZeroDuration();
};

void RunRush(sim::World& world, const Rush& rush);

// Calls GetState on the server at this moment, and some Starts if `commands` is true.
void AskAmidst(Cluster& cluster, int server, bool commands);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RUSH_H_
