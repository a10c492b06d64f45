// Part of Raftlab, under the MIT License (see LICENSE).
//
// A fault that ends at once hides the bugs of waiting, such as a retry loop that always returns to
// the one server that cannot help. So these faults last until the test has checked its promises.
//
// A stale server is cut off from the other servers of its cluster, but all other machines still
// reach it. It answers from an old state. If it was the leader, it may believe that it still is.

#ifndef RAFTLAB_TESTS_KVRAFT_LASTING_FAULTS_H_
#define RAFTLAB_TESTS_KVRAFT_LASTING_FAULTS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/failure.h"
#include "tests/raft/cluster.h"

namespace tests {

// The server that leads in the newest term; -1 if no server leads.
int NewestLeader(Cluster& servers);
// Waits until there is one.
int AwaitNewestLeader(Cluster& servers);
// Restarts the other leaders until `wanted` leads. Gives up after some tries, because a Raft may
// favour some of its servers.
void TryToElect(Cluster& servers, int wanted);

// The role of a server at the moment when it is cut off.
enum class StaleRole : uint8_t { kFollower, kLeader };

struct StaleServer {
  int server = 0;
  std::string because;  // why operations must return all the same, for a failure's message
  sim::Explanation explanation;
};

// A phase of a protocol, in which a fault begins.
struct LastingPhase {
  // Brings the system into the phase. All servers are connected.
  std::function<void()> enter;
  // Checks the promises that must hold although the fault lasts.
  std::function<void(const StaleServer&)> check;
};

// Makes each server stale, in each of these roles and phases, because a loop over the servers treats
// the first and the last one differently. The order is random, and a slow solution plays only a part.
// REQUIRES: three servers, which are up and connected. They are so again afterwards.
void OutlastStaleServers(Cluster& servers, const std::vector<StaleRole>& roles,
                         const std::vector<LastingPhase>& phases);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_LASTING_FAULTS_H_
