// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PA: the servers choose one value for each slot. In each run, the oracle (paxos_oracle.h) also
// checks every message and every decision.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/paxos/drive.h"
#include "tests/paxos/paxos_cluster.h"
#include "tests/paxos/rules.h"
#include "tests/paxos/slots.h"

namespace tests {
namespace {

LAB_TEST(PaxosPA, OneProposer, 4, "A single proposer gets its value chosen") {
  PaxosCluster cluster(world, {});
  const std::string value = cluster.Start(0, 1);
  cluster.AwaitDecision(1, cluster.All(), paxos_rules::kDecisionAlone);
  cluster.CheckDecision(0, 1, value, "nobody has proposed another value");
}

LAB_TEST(PaxosPA, ManyProposers, 8, "All servers propose values for the same slots") {
  PaxosCluster cluster(world, {.servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3});
  constexpr int64_t kSlots = 30;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    for (const int server : cluster.All()) cluster.Start(server, slot);
    if (cluster.chance().Chance(1, 2, "wait")) cluster.AwaitDecision(slot, {0});
  }
  AwaitSlots(cluster, kSlots);
}

LAB_TEST(PaxosPA, AnyOrder, 4, "Slots are independent of each other") {
  PaxosCluster cluster(world, {});
  for (const int64_t slot : {7, 6, 5}) cluster.Start(0, slot);
  for (const int64_t slot : {7, 6, 5}) cluster.AwaitDecision(slot, cluster.All());
  for (const int64_t slot : {4, 3}) cluster.Start(1, slot);
  for (const int64_t slot : {4, 3}) cluster.AwaitDecision(slot, cluster.All());
  cluster.CheckOpen(1, "Start() was never called for this slot");
}

LAB_TEST(PaxosPA, AnySize, 4, "One to seven servers") {
  const int servers = 1 + static_cast<int>(world.choices("test").Choose(7, "servers"));
  PaxosCluster cluster(world, {.servers = servers, .unusual_values = DrawUnusual(world)});
  for (int64_t slot = 1; slot <= 3; ++slot) {
    for (const int server : cluster.All()) cluster.Start(server, slot);
  }
  AwaitSlots(cluster, 3);
}

LAB_TEST(PaxosPA, Minority, 6, "A minority cannot choose a value") {
  // Two of four servers are one short of a majority. ChangesSides has two of five.
  PaxosCluster cluster(world, {.servers = 4});
  cluster.servers().Partition({0, 1});
  for (const int server : cluster.All()) cluster.Start(server, 1);
  SleepMillis(3000);
  cluster.CheckOpen(1, "no server could reach a majority");
  cluster.servers().Partition({0});
  cluster.AwaitDecision(1, {1, 2, 3});
  cluster.servers().HealAll();
  cluster.AwaitDecision(1, cluster.All());
  // Each phase needs a majority of its own, and two replies of one server count once.
  Director director(cluster.servers());
  DelayFirstReply(cluster, director, {.slot = 2, .method = kPrepare});
  DelayFirstReply(cluster, director, {.slot = 3, .method = kAccept});
}

LAB_TEST(PaxosPA, ChangesSides, 6, "Two majorities choose the same value") {
  PaxosCluster cluster(world, {.servers = 5});
  constexpr int64_t kSlots = 10;
  cluster.servers().Partition({0, 1, 2});
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    for (const int server : {0, 3}) cluster.Start(server, slot);
  }
  for (int64_t slot = 1; slot <= kSlots; ++slot) cluster.AwaitDecision(slot, {0, 1, 2});
  cluster.servers().Partition({0, 1});  // n2 changes sides
  for (int64_t slot = 1; slot <= kSlots; ++slot) cluster.AwaitDecision(slot, {3});
  cluster.servers().HealAll();
  AwaitSlots(cluster, kSlots);
}

LAB_TEST(PaxosPA, Latecomer, 6, "A later proposer finds the chosen value") {
  sim::Enforce(paxos_rules::kHighestBallot);
  sim::Enforce(paxos_rules::kPromiseNames);
  PaxosCluster cluster(world, {.servers = 5});
  cluster.servers().Partition({0, 1, 2});
  const std::string value = cluster.Start(0, 1);
  cluster.AwaitDecision(1, {0, 1, 2});
  cluster.servers().Partition({0, 1});
  cluster.Start(4, 1);
  cluster.AwaitDecision(1, {4});
  cluster.CheckDecision(4, 1, value, "three of five servers had accepted this value before");
}

LAB_TEST(PaxosPA, LongAbsence, 3, "Retry delays stay short during a long disconnection") {
  PaxosCluster cluster(world, {});
  cluster.servers().Disconnect(2);
  cluster.Start(0, 1);
  cluster.Start(2, 2);
  cluster.AwaitDecision(1, {0, 1});
  SleepMillis(70'000 + static_cast<int64_t>(cluster.chance().Choose(10'000, "away")));
  cluster.servers().Connect(2);
  AwaitSlots(cluster, 2);
}

// The early values get chosen, from the slot `first` on. A later proposer must find them in promises.
void ProposeInTurn(PaxosCluster& cluster, int64_t first,
                   const std::vector<std::pair<std::string, std::string>>& rivals) {
  cluster.servers().Connect(0);
  cluster.servers().Disconnect(2);
  int64_t slot = first;
  for (const auto& [early, late] : rivals) {
    cluster.Start(0, slot, early);
    cluster.AwaitDecision(slot++, {0, 1});
  }
  cluster.servers().Disconnect(0);
  cluster.servers().Connect(2);
  slot = first;
  for (const auto& [early, late] : rivals) {
    cluster.Start(2, slot, late);
    cluster.AwaitDecision(slot, {2});
    cluster.CheckDecision(2, slot++, early, "two of three servers had accepted this value before");
  }
}

LAB_TEST(PaxosPA, UnusualValues, 3, "Empty, large, duplicate and binary values") {
  PaxosCluster cluster(world, {});
  ProposeInTurn(cluster, 1,
                {{"", "late"},
                 {"early", ""},
                 {"equal", "equal"},
                 {"equal", "late"},
                 {std::string(kUnusualBytes), "late"}});
  // The large value comes last, because each later save would copy it.
  ProposeInTurn(cluster, 6, {{std::string(paxos_rules::kGivenValue.count(), 'x'), "late"}});
}

LAB_TEST(PaxosPA, RpcCount, 5, "An uncontested proposer needs few messages") {
  constexpr int kSlots = 10;
  PaxosCluster cluster(world, {});
  const absl::Time began = sim::Now();
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    cluster.Start(0, slot);
    cluster.AwaitDecision(slot, cluster.All());
  }
  SleepMillis(2000);
  // Two phases with three servers, and each server may tell each server of the decision.
  const sim::Rule& rule = paxos_rules::kSlotCalls;
  const int64_t most = rule.count() * kSlots +
                       rule.count(1) * absl::ToInt64Seconds(sim::Now() - began) + rule.count(2);
  const int64_t calls = cluster.servers().network().rpcs();
  if (calls > most) {
    cluster.servers().Fail(
        rule,
        absl::StrFormat("%d slots with a single proposer and no lost message took %d calls", kSlots,
                        calls),
        {.advice = absl::StrFormat("At most %d are allowed.", most)});
  }
}

LAB_TEST(PaxosPA, Unreliable, 8, "Many slots on an unreliable network") {
  PaxosCluster cluster(world,
                       {.servers = 5, .reliable = false, .unusual_values = DrawUnusual(world)});
  constexpr int64_t kSlots = 20;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    const int first = static_cast<int>(cluster.chance().Choose(5, "first"));
    const int proposers = 1 + static_cast<int>(cluster.chance().Choose(3, "proposers"));
    for (int i = 0; i < proposers; ++i) cluster.Start(cluster.servers().After(first, i), slot);
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(60, "pause")));
  }
  AwaitSlots(cluster, kSlots);
}

LAB_TEST(PaxosPA, Swarm, 12, "Many slots under changing faults") { RunSlotSwarm(world, {}); }

LAB_TEST(PaxosPA, Windows, 3, "A message arrives while a lock is released") {
  SweepSlots(world, NoCrashes);
}

}  // namespace
}  // namespace tests
