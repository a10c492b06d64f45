// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PB: servers lose their power and come back, and forget slots that no service needs.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/occasions.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/paxos/paxos_cluster.h"
#include "tests/paxos/rules.h"
#include "tests/paxos/slots.h"

namespace tests {
namespace {

using Point = Cluster::CrashPoint;

void CrashAll(PaxosCluster& cluster) {
  for (const int server : cluster.All()) cluster.servers().Crash(server);
  for (const int server : cluster.All()) cluster.servers().RestartAndConnect(server);
}

// REQUIRES: a value is chosen, and some service still needs its slot.
void CheckSomethingIsSaved(PaxosCluster& cluster) {
  const bool is_saved = cluster.servers().LogSize() > 0 || cluster.servers().HasSavedSnapshot();
  sim::CountOccasion(paxos_rules::kSavesPromises, /*is_done=*/is_saved);
  if (is_saved) return;
  cluster.servers().Fail(paxos_rules::kSavesPromises, "the test saw no save",
                         {.advice = "A value is chosen, and all disks are empty."});
}

// Keeps a copy of each request, until the next Network::Hold.
void KeepRequests(PaxosCluster& cluster, std::vector<labrpc::Call>* requests) {
  cluster.servers().network().Hold([requests](const labrpc::Call& call) {
    if (IsRequest(call)) requests->push_back(call);
    return false;
  });
}

// Ends a test. On half of the seeds, all servers lose their power, and must decide these slots
// again. The oracle compares the values. REQUIRES: a service still needs the slot `first`.
void MayRestartAndCheck(PaxosCluster& cluster, int64_t first, int64_t last) {
  if (!cluster.chance().Chance(1, 2, "last restart")) return;
  CrashAll(cluster);
  for (const int server : cluster.All()) {
    cluster.CheckKept(server, first, "a service has not called Done() for it");
  }
  for (int64_t slot = first; slot <= last; ++slot) {
    for (const int server : cluster.servers().Shuffled()) {
      cluster.Start(server, slot);
      cluster.AwaitDecision(slot, {server});
    }
  }
}

LAB_TEST(PaxosPB, Restart, 12, "A chosen value survives a power cut") {
  PaxosCluster cluster(world, {.servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3,
                               .unusual_values = true});
  std::vector<labrpc::Call> old;
  KeepRequests(cluster, &old);
  for (int64_t slot = 1; slot <= 5; ++slot) {
    const int proposer = static_cast<int>(cluster.chance().Choose(3, "proposer"));
    cluster.Start(proposer, slot);
    cluster.AwaitDecision(slot, {cluster.servers().After(proposer)});
    CheckSomethingIsSaved(cluster);
    CrashAll(cluster);
    cluster.Start(cluster.servers().After(proposer), slot);
    cluster.AwaitDecision(slot, {cluster.servers().After(proposer)});
    // A server that has saved the decision need not tell it again, except to a service that asks.
    for (const int server : cluster.All()) cluster.StartOnce(server, slot);
    cluster.AwaitDecision(slot, cluster.All());
  }
  // The lower ballots come again, after a restart.
  cluster.servers().network().Hold({});
  CrashAll(cluster);
  for (const labrpc::Call& call : old) cluster.servers().network().RepeatAfterRestart(call);
  SleepMillis(20);
}

// Each round has a slot of its own. In round k, the victim crashes after its k-th message or save,
// and comes back. Both it and a rival then propose other values.
void SweepCrashes(PaxosCluster& cluster, int victim, Point point) {
  constexpr int kMost = 12;
  cluster.AwaitFirstDecision(kMost + 1);
  int k = 1;
  for (uint64_t output = 1; k <= kMost; ++k, ++output) {
    // Idle outputs must not hide the later ones, so the last rounds make jumps.
    if (k > kMost - 3) output += cluster.chance().Choose(output * (k - (kMost - 3)) * 2, "jump");
    cluster.servers().CrashAfter(victim, point, static_cast<int>(output));
    cluster.Start(0, k);
    for (int look = 0; look < 100 && cluster.servers().up(victim); ++look) SleepMillis(1);
    cluster.servers().CancelCrash();
    if (cluster.servers().up(victim)) break;  // it had fewer than k outputs
    // One of the others is away at first. So the next majority needs the victim's memory.
    const int away = cluster.servers().After(victim, 1 + (cluster.chance().Chance(1, 2, "away")));
    cluster.servers().Disconnect(away);
    cluster.servers().RestartAndConnect(victim);
    const int rival = 3 - victim - away;
    for (const int server : {rival, victim}) cluster.Start(server, k);
    cluster.AwaitDecision(k, {rival, victim});
    cluster.servers().Connect(away);
    cluster.Start(away, k);
    cluster.AwaitDecision(k, cluster.All());
  }
  CheckSomethingIsSaved(cluster);
  MayRestartAndCheck(cluster, 1, k - 1);
}

LAB_TEST(PaxosPB, CrashSweepProposer, 14, "A proposer crashes after each message and each save") {
  sim::Enforce(paxos_rules::kOneProposal);
  PaxosCluster cluster(world, {.unusual_values = DrawUnusual(world)});
  SweepCrashes(cluster, 0, cluster.chance().Chance(1, 2, "save") ? Point::kSave : Point::kMessage);
}

LAB_TEST(PaxosPB, CrashSweepAcceptor, 14, "An acceptor crashes after each message and each save") {
  sim::Enforce(paxos_rules::kSaveFirst);
  PaxosCluster cluster(world, {.unusual_values = DrawUnusual(world)});
  SweepCrashes(cluster, 1, cluster.chance().Chance(1, 2, "save") ? Point::kSave : Point::kMessage);
}

LAB_TEST(PaxosPB, SlowDisks, 5, "Competing requests arrive while an acceptor is saving") {
  PaxosCluster cluster(
      world, {.slowest_save = absl::Milliseconds(5), .unusual_values = DrawUnusual(world)});
  constexpr int64_t kSlots = 12;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    for (const int server : cluster.servers().Shuffled()) {
      cluster.Start(server, slot);
      SleepMillis(static_cast<int64_t>(cluster.chance().Choose(8, "pause")));
      if (slot < kSlots) FinishKnownSlots(cluster, server);
    }
    cluster.AwaitDecision(slot, {0});
  }
  AwaitSlots(cluster, kSlots);
  CheckSomethingIsSaved(cluster);
  MayRestartAndCheck(cluster, kSlots, kSlots);
}

LAB_TEST(PaxosPB, Forget, 10, "A slot is forgotten when no service needs it") {
  PaxosCluster cluster(world, {.servers = 5});
  constexpr int64_t kSlots = 10;
  for (int64_t slot = 1; slot <= kSlots; ++slot) cluster.Start(static_cast<int>(slot % 5), slot);
  AwaitSlots(cluster, kSlots);
  for (int server = 0; server < 4; ++server) cluster.Done(server, kSlots - server);
  for (const int server : cluster.All()) cluster.Start(server, kSlots + 1 + server);
  AwaitSlots(cluster, kSlots + 5);
  for (const int server : cluster.All()) {
    cluster.CheckKept(server, 1, "the service of n4 has not called Done()");
  }
  cluster.Done(4, 9);
  cluster.Done(4, 3);                                          // changes nothing
  const int64_t next = cluster.AwaitForgotten(8, kSlots + 6);  // n3 is done with slot 7
  // The first server alone can keep a slot, too.
  for (int server = 1; server < 5; ++server) cluster.Done(server, kSlots + 1);
  cluster.AwaitForgotten(kSlots + 1, next);
  MayRestartAndCheck(cluster, kSlots + 1, kSlots + 2);
}

LAB_TEST(PaxosPB, ForgetOneAway, 12, "A disconnected server still needs its slots") {
  PaxosCluster cluster(world, {});
  cluster.servers().Disconnect(2);
  constexpr int64_t kSlots = 20;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    cluster.Start(static_cast<int>(slot % 2), slot);
    cluster.AwaitDecision(slot, {0, 1});
    for (const int server : {0, 1}) cluster.Done(server, slot);
    SleepMillis(100);
  }
  for (const int server : {0, 1}) {
    cluster.CheckKept(server, 1, "n2 is disconnected, and its service has not heard of this slot");
  }
  cluster.servers().HealAll();
  for (int64_t slot = 1; slot <= kSlots; ++slot) cluster.Start(2, slot);
  AwaitSlots(cluster, kSlots);
  MayRestartAndCheck(cluster, 1, 3);
}

LAB_TEST(PaxosPB, Memory, 8, "Forgotten slots use no disk space") {
  PaxosCluster cluster(world, {});
  constexpr int64_t kSlots = 10;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    cluster.Start(0, slot, cluster.NewValue() + std::string(5'000, 'x'));
  }
  AwaitSlots(cluster, kSlots);
  CheckSomethingIsSaved(cluster);
  const int64_t before = cluster.servers().LogSize();
  for (const int server : cluster.All()) cluster.Done(server, kSlots);
  const int64_t next = cluster.AwaitForgotten(kSlots + 1, kSlots + 1);
  // A server that has saved the Done() numbers may leave the slots on disk until its next save. So each
  // server has to accept one more value.
  for (const int away : {1, 2}) {
    cluster.servers().Disconnect(away);
    cluster.Start(0, next + away);
    cluster.AwaitDecision(next + away, {0});
    cluster.servers().Connect(away);
  }
  const int64_t after = cluster.servers().LogSize();
  if (100 * after <= paxos_rules::kFreeDisk.count() * before) return;
  cluster.servers().Fail(
      paxos_rules::kFreeDisk,
      absl::StrFormat(
          "a disk had %d bytes, and still has %d, though all services are done with the slots "
          "that fill it",
          before, after));
}

LAB_TEST(PaxosPB, ForgottenStays, 14, "A forgotten slot is not an empty one") {
  sim::Enforce(paxos_rules::kRefuseForgotten);
  PaxosCluster cluster(world, {});
  labrpc::Network& network = cluster.servers().network();
  std::vector<labrpc::Call> old;
  KeepRequests(cluster, &old);
  constexpr int64_t kSlots = 5;
  for (int64_t slot = 1; slot <= kSlots; ++slot) cluster.Start(0, slot);
  AwaitSlots(cluster, kSlots);
  network.Hold({});
  for (const int server : cluster.All()) cluster.Done(server, kSlots);
  cluster.AwaitForgotten(kSlots + 1, kSlots + 1);
  for (const labrpc::Call& call : old) network.Repeat(call);
  SleepMillis(100);
  if (cluster.chance().Chance(1, 2, "restart")) {
    CrashAll(cluster);
    for (const int server : cluster.All()) cluster.Min(server);  // the oracle notes the answer
    for (const labrpc::Call& call : old) network.RepeatAfterRestart(call);
  }
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    for (const int server : cluster.All()) cluster.Start(server, slot);
  }
  SleepMillis(2000);
}

LAB_TEST(PaxosPB, Swarm, 16, "Many slots under changing faults, with crashes and slow disks") {
  RunSlotSwarm(world, {.crashes = true, .slow_disks = true, .pairs_apart = true, .stream = "disks"},
               /*forgets=*/true);
}

LAB_TEST(PaxosPB, Windows, 3, "A message arrives while a lock is released") {
  SweepSlots(world, AllKinds);
}

}  // namespace
}  // namespace tests
