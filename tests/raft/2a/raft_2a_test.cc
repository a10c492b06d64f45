// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: leader election. Section 5.2.

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/faults/rush.h"
#include "tests/raft/support/faults/swarm.h"

namespace tests {
namespace {

LAB_TEST(Raft2A, InitialElection, 9, "One leader is elected and remains leader") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitOneLeader();

  sim::SleepFor(raft_rules::kSameTerm.time());  // let followers learn of the election
  const int64_t term = cluster.CheckTerms();
  if (term < 1) {
    cluster.Fail(raft_rules::kLeadOwnTerm, "there is a leader in term 0",
                 {.citation = "An election begins with a new term (section 5.2)."});
  }
  SleepMillis(2000);
  const int64_t later = cluster.CheckTerms();
  if (later != term) {
    world.Warn(sim::kJudge, "the term changed though nothing failed");
  }
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, LeaderStays, 4, "The leader does not change while nothing fails") {
  Cluster cluster(world, {.servers = 5});
  cluster.AwaitOneLeader();
  SleepMillis(1000);  // a late candidate may still disturb the first election
  const int leader = cluster.AwaitOneLeader();
  const int64_t term = cluster.CheckTerms();
  for (int second = 1; second <= 20; ++second) {
    SleepMillis(1000);
    const int64_t now = cluster.CheckTerms();
    sim::CountOccasion(raft_rules::kSendsHeartbeats, /*is_done=*/cluster.has_sent_heartbeat());
    if (now == term) continue;
    cluster.Fail(
        cluster.has_sent_heartbeat() ? raft_rules::kLeaderStays : raft_rules::kSendsHeartbeats,
        absl::StrFormat("n%d led term %d, nothing failed, and %d s later the servers are in term "
                        "%d (section 5.6)",
                        leader, term, second, now));
  }
}

LAB_TEST(Raft2A, ReElection, 10, "A new leader after failures; none without a quorum") {
  Cluster cluster(world, {.servers = 3});
  const int leader1 = cluster.AwaitOneLeader();

  cluster.Disconnect(leader1);
  cluster.AwaitOneLeader();
  cluster.Connect(leader1);  // its return must not disturb the new leader
  const int leader2 = cluster.AwaitOneLeader();

  cluster.Disconnect(leader2);
  cluster.Disconnect(cluster.After(leader2));
  SleepMillis(2000);
  cluster.CheckNoLeader();

  cluster.Connect(cluster.After(leader2));
  cluster.AwaitOneLeader();
  cluster.Connect(leader2);
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, ManyElections, 8, "Many elections among seven servers") {
  Cluster cluster(world, {.servers = 7});
  cluster.AwaitOneLeader();
  for (int round = 0; round < 9; ++round) {
    const int lost[] = {static_cast<int>(cluster.chance().Choose(7, "lost")),
                        static_cast<int>(cluster.chance().Choose(7, "lost")),
                        static_cast<int>(cluster.chance().Choose(7, "lost"))};
    for (const int server : lost) cluster.Disconnect(server);
    cluster.AwaitOneLeader();
    for (const int server : lost) cluster.Connect(server);
  }
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, SingleServer, 1, "A cluster of one") {
  sim::Enforce(raft_rules::kLeadOwnTerm);
  Cluster cluster(world, {.servers = 1});
  cluster.AwaitOneLeader();
  const int64_t term = cluster.CheckTerms();
  sim::SleepFor(raft_rules::kTimerRuns.time());
  const int64_t later = cluster.CheckTerms();
  if (later == term && cluster.Leads(0)) return;
  cluster.Fail(raft_rules::kLeaderStays,
               absl::StrFormat("n0 led term %d alone, and %s later it no longer leads that term",
                               term, raft_rules::kTimerRuns.Shown()),
               {.advice = "A leader must not start an election, even if it receives no messages."});
}

LAB_TEST(Raft2A, AnySize, 8, "Elections among one to seven servers") {
  const int servers = 1 + static_cast<int>(VariantOfSeed(world, 7));
  Cluster cluster(world, {.servers = servers});
  const int leader = cluster.AwaitOneLeader();
  if (servers == 1) return;

  // One leader after another is lost, until the rest is exactly one short of a majority.
  cluster.Disconnect(leader);
  for (int rest = servers - 1; 2 * rest > servers; --rest) {
    cluster.Disconnect(cluster.AwaitOneLeader());
  }
  SleepMillis(2000);
  cluster.CheckNoLeader();

  cluster.HealAll();
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, Swarm, 8, "Elections under changing faults") {
  RunSwarm(world, {.commands = false});
}

LAB_TEST(Raft2A, AllAtOnce, 3, "Election messages arrive at the same moment") {
  RunRush(world, {.commands = false});
}

LAB_TEST(Raft2A, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 3});
  Scenarios scenarios(cluster, Questions(cluster), /*crashes=*/false);
  Sweep(cluster).Run(
      {scenarios.DeposedLeader(), scenarios.LateFollower(0), scenarios.OvertakenCandidate()}, 8);
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  Cluster cluster(world, {.servers = 3});
  Crossings(cluster, Questions(cluster), {}).Run(4);
  cluster.AwaitOneLeader();
}

}  // namespace
}  // namespace tests
