// Part of Raftlab, under the MIT License (see LICENSE).
//
// A budget of speed or traffic applies again once a fault has ended. This file injects one kind of fault
// after the other, and repeats a test's measurement after each of them.

#ifndef RAFTLAB_TESTS_RAFT_RECOVERY_H_
#define RAFTLAB_TESTS_RAFT_RECOVERY_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "labrpc/network.h"
#include "sim/failure.h"
#include "sim/rule.h"
#include "tests/raft/cluster.h"

namespace tests {

// Loses the matching messages as long as it lives. Their calls fail quickly, so a server that waits
// for each reply is hardly delayed. REQUIRES: nothing else uses Network::Divert meanwhile.
class MessageLoss {
 public:
  MessageLoss(Cluster& cluster, labrpc::Network::Filter is_lost);
  MessageLoss(const MessageLoss&) = delete;
  MessageLoss& operator=(const MessageLoss&) = delete;
  ~MessageLoss() { network_.Divert({}); }

 private:
  labrpc::Network& network_;
};

// A measurement that exceeds its budget.
struct Overrun {
  const sim::Rule* rule;
  std::string message;
  sim::Explanation explanation = {};
};
using Measurement = std::function<std::optional<Overrun>()>;

struct Recovery {
  bool network_faults = true;  // lost requests and replies, partitions, a change of the leader
  bool restarts = false;
  size_t most_faults = SIZE_MAX;  // an expensive test leaves the other kinds to other seeds
  // Completes some work with a majority of the servers. It runs during faults, and after each one.
  std::function<void()> operate = [] {};
  Measurement measure;
};

// Fails the run if several measurements in a row exceed the budget after a fault. A budget that is
// already exceeded before the first fault is left to the test of a fresh cluster, so that one
// mistake does not cost twice. REQUIRES: three servers, which are up and connected.
void CheckRecovery(Cluster& cluster, const Recovery& recovery);

// Lab 2's value of Recovery::operate: commits one command.
std::function<void()> CommitOneCommand(Cluster& cluster);

// Measures the average duration of `operate` against the rule's time. `what` is such as "a read".
Measurement AverageDuration(const sim::Rule& rule, std::string what, std::function<void()> operate);

// Cuts the leader off until the other servers have elected a new one.
void ReplaceLeaderByPartition(Cluster& cluster);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_RECOVERY_H_
