// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2E: a leader stays while a majority hears it, and gives way when no majority answers it.
// Sections 4.2.3, 6.2 and 9.6 of Ongaro's dissertation.

#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/swarm.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

int ThreeOrFive(sim::World& world) { return world.choices("test").Chance(1, 2, "five") ? 5 : 3; }

// Less than half of the servers, without the leader.
std::vector<int> MinorityWithout(const Cluster& cluster, int leader) {
  std::vector<int> minority;
  for (int steps = 1; steps <= (cluster.size() - 1) / 2; ++steps) {
    minority.push_back(cluster.After(leader, steps));
  }
  return minority;
}

LAB_TEST(Raft2E, QuietReturn, 6, "A reconnected server does not depose the leader") {
  sim::Enforce(raft_rules::kPreVoteFirst);
  sim::Enforce(raft_rules::kAsksForPreVotes);
  Cluster cluster(world, {.servers = ThreeOrFive(world), .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const std::vector<int> away = MinorityWithout(cluster, reign.leader);
  const int rest = cluster.size() - static_cast<int>(away.size());
  for (int round = 0; round < 3; ++round) {
    cluster.Partition(away);
    CheckStays(cluster, reign, absl::Seconds(4), rest,
               {.advice = "Only a minority was disconnected."});
    cluster.Partition({});
    CheckStays(cluster, reign, absl::Seconds(4), rest,
               {.advice = "A minority reconnected. It must not have begun a new term, because no "
                          "majority granted it a pre-vote."});
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

// In November 2020, a broken switch did this to an etcd cluster of Cloudflare. One server called
// election after election, and the cluster took no more writes.
LAB_TEST(Raft2E, PartialPartition, 8, "A leader and one follower cannot reach each other") {
  sim::Enforce(raft_rules::kPreVoteKeepsTerm);
  sim::Enforce(raft_rules::kPreVoteFirst);
  sim::Enforce(raft_rules::kAsksForPreVotes);
  Cluster cluster(world, {.servers = 3, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int apart = cluster.After(reign.leader);
  cluster.CutPair(reign.leader, apart);
  CheckStays(cluster, reign, absl::Seconds(20), 2,
             {.advice = absl::StrFormat(
                  "n%d cannot hear from it, but n%d can, and so must reject a PreVote.", apart,
                  cluster.After(apart))});
  cluster.MendPair(reign.leader, apart);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
}

// Here a Raft may elect all the time. But it stays safe, and goes on when the link is mended.
LAB_TEST(Raft2E, WithoutTheRules, 1, "The same partition, without the rules of 2E") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int apart = cluster.After(leader);
  cluster.CutPair(leader, apart);
  for (int second = 0; second < 10; ++second) {
    for (int server = 0; server < 3; ++server) cluster.Start(server, cluster.NewCommand());
    SleepMillis(1000);
  }
  cluster.MendPair(leader, apart);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
}

LAB_TEST(Raft2E, TwoBridges, 4, "Two of five servers have one link left") {
  Cluster cluster(world, {.servers = 5, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int leader = reign.leader;
  const int near = cluster.After(leader, 1);
  const int other = cluster.After(leader, 2);
  const int hangs_on_leader = cluster.After(leader, 3);
  const int hangs_on_near = cluster.After(leader, 4);
  LinkOnly(cluster, {{leader, near},
                     {leader, other},
                     {near, other},
                     {leader, hangs_on_leader},
                     {near, hangs_on_near}});
  CheckStays(cluster, reign, absl::Seconds(20), 4,
             {.advice = absl::StrFormat(
                  "n%d reaches only n%d, which hears from the leader and must reject a PreVote.",
                  hangs_on_near, near)});
}

LAB_TEST(Raft2E, HalfHeardLeader, 6, "A leader that reaches only one follower steps down") {
  Cluster cluster(world, {.servers = 5, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int first = cluster.After(reign.leader, 1);
  const int second = cluster.After(reign.leader, 2);
  const int third = cluster.After(reign.leader, 3);
  cluster.Crash(cluster.After(reign.leader, 4));
  LinkOnly(cluster, {{reign.leader, first}, {first, second}, {first, third}, {second, third}});
  AwaitStepDown(cluster, reign);
  AwaitElected(cluster, {.advice = absl::StrFormat(
                             "n%d, n%d and n%d can reach each other, and are a majority.", first,
                             second, third)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
}

LAB_TEST(Raft2E, OneHub, 5, "Only one server reaches a majority, and it leads") {
  Cluster cluster(world, {.servers = 5, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int hub = cluster.After(reign.leader);
  std::vector<std::pair<int, int>> links;
  for (int steps = 1; steps < 5; ++steps) links.emplace_back(hub, cluster.After(hub, steps));
  LinkOnly(cluster, links);
  AwaitStepDown(cluster, reign);
  AwaitElected(cluster,
               {.advice = absl::StrFormat(
                    "Only n%d reaches a majority, so only n%d can win. It keeps receiving PreVotes "
                    "from all others, but a PreVote must not reset the election timer.",
                    hub, hub)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  cluster.HealAll();
  Director director(cluster);
  CheckBoundary(cluster, director, AwaitCalm(cluster), AllServers(cluster));
}

LAB_TEST(Raft2E, LonelyLeader, 6, "A disconnected leader steps down and keeps its term") {
  Cluster cluster(world, {.servers = ThreeOrFive(world), .steady = true});
  const Reign reign = AwaitCalm(cluster);
  cluster.Disconnect(reign.leader);
  AwaitStepDown(cluster, reign);
  const int next = cluster.AwaitOneLeader();
  const Reign other{.leader = next, .term = cluster.CheckTerms()};
  SleepMillis(3000);
  const auto state = cluster.GetState(reign.leader);
  if (state.has_value() && state->term != reign.term) {
    cluster.Accuse(reign.leader, raft_rules::kNoLonelyTerm,
                   absl::StrFormat("n%d was disconnected in term %d and is in term %d now",
                                   reign.leader, reign.term, state->term),
                   {.citation = "A server that cannot reach a majority must not begin a new term "
                                "(section 9.6 of the dissertation)."});
  }
  cluster.Connect(reign.leader);
  CheckStays(cluster, other, absl::Seconds(4), cluster.size() / 2 + 1,
             {.advice = absl::StrFormat("n%d, an earlier leader, reconnected.", reign.leader)});
}

LAB_TEST(Raft2E, DeafLeader, 5, "A leader can send but not receive") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  cluster.CutOneWay(cluster.After(reign.leader, 1), reign.leader);
  cluster.CutOneWay(cluster.After(reign.leader, 2), reign.leader);
  SleepMillis(8000);
  CheckGaveWay(cluster, reign, 8);
  const int next = cluster.AwaitOneLeader();
  const auto state = cluster.GetState(next);
  CheckStays(cluster, {.leader = next, .term = state.has_value() ? state->term : 0},
             absl::Seconds(10), 2,
             {.advice = absl::StrFormat(
                  "n%d receives nothing and may send PreVotes, but the others have a leader.",
                  reign.leader)});
}

LAB_TEST(Raft2E, DeafFollower, 4, "A follower can send but not receive") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int deaf = cluster.After(reign.leader);
  cluster.CutOneWay(reign.leader, deaf);
  cluster.CutOneWay(cluster.After(deaf), deaf);
  CheckStays(cluster, reign, absl::Seconds(20), 2,
             {.advice = absl::StrFormat("n%d receives nothing, not even replies to its PreVotes, "
                                        "so it must not begin a new term.",
                                        deaf)});
}

// The successor's RequestVoteNow reaches only the leader, so it gets two of four votes. The oracles judge.
void HandOverToHalf(Cluster& cluster, Director& director, int leader) {
  const int successor = cluster.After(leader);
  director.SetRule([=](const labrpc::Call& call) {
    const bool is_apart = call.from == successor && call.to != leader;
    return is_apart ? Fate::kLose : Fate::kDeliver;
  });
  ElectiveCalls(cluster).Transfer(leader, successor);
  SleepMillis(250);
  cluster.GetState(successor);  // checks a claim to lead, even before the first heartbeat
  director.Heal();
}

LAB_TEST(Raft2E, MinorityDown, 4, "The leader is stable while a majority replies") {
  Cluster cluster(world, {.servers = 4, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int down = cluster.After(reign.leader);
  cluster.Crash(down);
  CheckStays(cluster, reign, absl::Seconds(20), 3,
             {.advice = "Only a minority is down, and a majority replies to the leader."});
  cluster.RestartAndConnect(down);
  Director director(cluster);
  HandOverToHalf(cluster, director, AwaitCalm(cluster).leader);
  CheckBoundary(cluster, director, AwaitCalm(cluster), AllServers(cluster));
}

LAB_TEST(Raft2E, ManyElections, 5, "A new leader is elected after each crash") {
  Cluster cluster(world, {.servers = ThreeOrFive(world), .steady = true});
  for (int round = 0; round < 8; ++round) {
    const int leader = cluster.AwaitOneLeader();
    cluster.Crash(leader);
    AwaitElected(
        cluster,
        {.advice =
             "The leader crashed, and the others are a majority. A server considers its leader "
             "alive only until an election timeout has passed without a message from it."});
    cluster.RestartAndConnect(leader);
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

LAB_TEST(Raft2E, AnySize, 4, "One to seven servers; half of them are not a majority") {
  const int size = SupportedSize(1 + static_cast<int>(world.choices("test").Choose(7, "size")));
  Cluster cluster(world, {.servers = size, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  if (size == 1) return;
  Director director(cluster);
  CheckBoundary(cluster, director, reign, AllServers(cluster));
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = size, .retry = true});
}

LAB_TEST(Raft2E, Swarm, 8, "Partial partitions and transfers under changing faults") {
  RunSwarm(world,
           {.snapshots = world.choices("test").Chance(1, 2, "snapshots"),
            .steady = true,
            .climate = {.crashes = true, .slow_disks = true, .pairs_apart = true, .stream = "2E"}});
}

}  // namespace
}  // namespace tests
