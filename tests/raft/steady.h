// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks for the tests of 2E: a leader stays as long as a majority hears it, gives way when no
// majority answers it, and hands over when it is asked to.

#ifndef RAFTLAB_TESTS_RAFT_STEADY_H_
#define RAFTLAB_TESTS_RAFT_STEADY_H_

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "tests/raft/cluster.h"

namespace tests {

// One leader in one term.
struct Reign {
  int leader = 0;
  int64_t term = 0;
};

// Waits until one leader has led for a second, and all servers have applied a command.
Reign AwaitCalm(Cluster& cluster);

// From now on, only these pairs of servers reach each other. Cluster::HealAll() ends this.
void LinkOnly(Cluster& cluster, const std::vector<std::pair<int, int>>& links);

// Checks for this time that the leader keeps its term, and that `servers` servers apply its
// commands. `why` is a sentence for the failure.
void CheckStays(Cluster& cluster, const Reign& reign, absl::Duration time, int servers,
                std::string_view why);
// Checks that the server does not lead, though it did when its links were cut, `seconds` ago.
void CheckGaveWay(Cluster& cluster, const Reign& reign, int seconds);
// Waits as long as a leader without a majority may stay, and calls CheckGaveWay.
void AwaitStepDown(Cluster& cluster, const Reign& reign);
// Waits until a connected server leads. Fails for raft_rules::kHardElection with the sentence `why`.
void AwaitElected(Cluster& cluster, std::string_view why);
// Asks the leader to hand over, and waits until `successor` leads the next term. Fails after 2 s.
Reign AwaitTransfer(Cluster& cluster, const Reign& reign, int successor);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_STEADY_H_
