// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: a server handles each request in one step, even if others arrive with it. Figure 2.

#include <optional>
#include <vector>

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

// Cuts a server off from all others except `only`.
void LeaveOnly(Cluster& cluster, int server, int only) {
  for (int other = 0; other < cluster.size(); ++other) {
    if (other == server || other == only) continue;
    cluster.CutOneWay(server, other);
    cluster.CutOneWay(other, server);
  }
}

// Returns the first of these servers that claims to lead; nullopt if none does so in time.
std::optional<int> AwaitLeaderAmong(Cluster& cluster, const std::vector<int>& servers) {
  for (int look = 0; look < 100; ++look) {
    for (const int server : servers) {
      if (cluster.Leads(server)) return server;
    }
    SleepMillis(20);
  }
  return std::nullopt;
}

void Give(Cluster& cluster, int leader, int commands) {
  for (int i = 0; i < commands; ++i) {
    cluster.Start(leader, cluster.NewCommand());
    SleepMillis(2);
  }
}

LAB_TEST(Raft2B, TwoLeadersAtOnce, 2, "Two leaders' requests at once") {
  sim::Enforce(raft_rules::kOldTerm);
  Cluster cluster(world, {.servers = 5});
  cluster.network().SetLongDelays(false);
  for (int round = 0; round < 8; ++round) {
    const int old_leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(old_leader);
    const std::vector<int> others = {cluster.After(old_leader, 2), cluster.After(old_leader, 3),
                                     cluster.After(old_leader, 4)};
    // While the follower is paused, entries of the old leader wait for it. Then entries of a new
    // leader for the same indices arrive as well.
    cluster.Pause(follower);
    LeaveOnly(cluster, old_leader, follower);
    Give(cluster, old_leader, 6);
    cluster.Disconnect(old_leader);
    const std::optional<int> leader = AwaitLeaderAmong(cluster, others);
    if (leader.has_value()) Give(cluster, *leader, 4);
    cluster.Resume(follower);
    SleepMillis(400);
    cluster.HealAll();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  }
}

}  // namespace
}  // namespace tests
