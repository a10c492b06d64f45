// Part of Raftlab, under the MIT License (see LICENSE).
//
// The next save usually repairs a bad one, so a random crash rarely meets it. This sweep repeats a short, busy scenario, and
// restarts one server right after its k-th save, for k = 1, 2, 3, ... That server must then lead, and answer from what it has
// restored. The seed chooses its first role and condition, and other ones follow while the run has time.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RESTARTS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RESTARTS_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "tests/raft/cluster.h"

namespace tests {

struct BusyWork {
  // Begins several operations at this server, and does not wait for them.
  std::function<void(int server)> begin;
  // Completes one operation with these servers.
  std::function<void(const std::vector<int>& majority)> write;
  // The same with enough data for a snapshot.
  std::function<void(const std::vector<int>& majority)> fill;
  // Waits for the operations of `begin`, and checks their effects.
  std::function<void()> check;
  // Optional: like `begin`, with more entries than `fill` makes.
  std::function<void(int server)> flood = {};
};

// Lab 2's work. `lag` is the result of MeasureLag().
BusyWork BurstsOfCommands(Cluster& cluster, int64_t lag);

// REQUIRES: one server or three, which are up and connected.
void RestartAfterEachSave(Cluster& servers, const BusyWork& work);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_RESTARTS_H_
