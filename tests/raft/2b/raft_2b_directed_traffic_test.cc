// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: the number of messages of a server that has led several terms.

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, CountAfterElections, 1, "Heartbeats from earlier terms stop") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "one server is elected several times");
  const int leader = cluster.AwaitOneLeader();
  for (int round = 0; round < 8 && director.HasTimeForRound(); ++round) {
    director.Depose(leader, cluster.After(leader));
    director.Elect(leader, {cluster.After(leader), cluster.After(leader, 2)});
  }
  SleepMillis(1000);
  cluster.CheckIdle(absl::StrFormat(
      "n%d has led several terms. Each fiber that sends heartbeats must exit when its term ends.",
      leader));
}

}  // namespace
}  // namespace tests
