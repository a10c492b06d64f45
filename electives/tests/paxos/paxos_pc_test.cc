// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: the leader of Multi-Paxos. See section 3 of "Paxos Made Simple".

#include <cstdint>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/paxos/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

// Only heartbeats keep a leader without commands.
void CheckIdleLeaderStays(Cluster& cluster) {
  cluster.AwaitOneLeader();
  SleepMillis(2500);  // a late proposer may still disturb the first leader
  const int leader = cluster.AwaitOneLeader();
  const int64_t term = cluster.GetState(leader)->term;
  SleepMillis(5000);
  const auto state = cluster.GetState(leader);
  if (state->is_leader && state->term == term) return;
  sim::Failure failure = sim::FailureOf(
      raft_rules::kLeaderStays, absl::StrFormat("n%d led, and nothing failed", leader),
      {.advice = "After 5 s without a command, it no longer leads with that ballot."});
  failure.diagnosis = {.servers = {leader}};
  sim::Fail(std::move(failure));
}

LAB_TEST(PaxosPC, StableLeader, 10, "A leader runs phase 1 once for all commands") {
  constexpr int kCommands = 60;
  Cluster cluster(world, {.servers = 5});
  CheckIdleLeaderStays(cluster);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  int64_t prepares = 0;
  cluster.network().Hold([&prepares](const labrpc::Call& call) {
    prepares += IsRequest(call, "PaxosLog.Prepare");
    return false;
  });
  const absl::Time began = sim::Now();
  const int64_t before = cluster.network().rpcs();
  for (int i = 0; i < kCommands; ++i) {
    const int64_t prepares_before = prepares;
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5});
    sim::CountOccasion(paxos_rules::kKeepsBallot, /*is_done=*/prepares == prepares_before);
  }
  const sim::Rule& rule =
      prepares >= kCommands ? paxos_rules::kKeepsBallot : std::as_const(paxos_rules::kPrepareOnce);
  if (prepares > 0 && !sim::IsOff(rule)) {
    cluster.Fail(
        rule,
        absl::StrFormat("%d Prepares for %d commands, though nothing failed", prepares, kCommands),
        {.citation =
             "A leader runs phase 1 once for all slots, and then only phase 2 (section 3)."});
  }
  const int64_t calls = cluster.network().rpcs() - before;
  const int64_t most =
      paxos_rules::kCommandCalls.count() * 4 * kCommands +
      paxos_rules::kCommandCalls.count(1) * 4 * (1 + absl::ToInt64Seconds(sim::Now() - began));
  if (calls <= most) return;
  cluster.Fail(
      paxos_rules::kCommandCalls, absl::StrFormat("%d calls for %d commands", calls, kCommands),
      {.advice = absl::StrFormat(
           "At most %d are allowed. A command needs one Accept to each other server.", most)});
}

LAB_TEST(PaxosPC, Alone, 1, "A single server is its own majority") {
  Cluster cluster(world, {.servers = 1});
  for (int i = 0; i < 2; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});
  }
  cluster.RestartAndConnect(0);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});
}

// Stops holding messages, and loses the held ones.
void LoseHeld(labrpc::Network& network) {
  network.Hold({});
  for (const labrpc::Call& held : network.Held()) network.Lose(held.id);
}

// Neither half has a majority: the leader's half lacks one acceptance, and the other half one promise.
// The oracle sees any server that applies a command, or that proposes one without a majority of promises.
void SplitInHalves(Cluster& cluster) {
  const int leader = cluster.AwaitOneLeader();
  cluster.Partition({leader, cluster.After(leader)});
  const auto give_commands = [&cluster] {
    for (int round = 0; round < 10; ++round) {  // longer than any timeout
      for (int server = 0; server < 4; ++server) cluster.Start(server, cluster.NewCommand());
      SleepMillis(250);
    }
  };
  give_commands();

  // A reply waits until its request is repeated. Then both replies arrive, and must count as one.
  labrpc::Network& network = cluster.network();
  network.Hold([&](const labrpc::Call& call) {
    if (!IsReply(call) || call.from == call.to) return false;
    for (const labrpc::Call& held : network.Held()) {
      if (!IsBetween(held, call.from, call.to) || held.args != call.args) continue;
      cluster.world().At(cluster.world().now(), [&network, id = held.id] { network.Release(id); });
      return false;
    }
    return true;
  });
  give_commands();
  LoseHeld(network);
  cluster.HealAll();
}

LAB_TEST(PaxosPC, TwoLeaders, 10, "An old leader wakes up and steps down") {
  Cluster cluster(world, {.servers = 4});  // most other tests have an odd number
  for (int round = 0; round < 5; ++round) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 4, .retry = true});
    const int old_leader = cluster.AwaitOneLeader();
    cluster.Start(old_leader, cluster.NewCommand());
    cluster.Pause(old_leader);
    cluster.Disconnect(old_leader);
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    cluster.Connect(old_leader);
    cluster.Resume(old_leader);
    for (int i = 0; i < 3; ++i) cluster.Start(old_leader, cluster.NewCommand());
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 4, .retry = true});
  SplitInHalves(cluster);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 4, .retry = true});
}

LAB_TEST(PaxosPC, DeafLeader, 8, "An old leader's heartbeats do not block elections") {
  Cluster cluster(world, {.servers = 5});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  const int deaf = cluster.AwaitOneLeader();
  for (int steps = 1; steps < 5; ++steps) cluster.CutOneWay(cluster.After(deaf, steps), deaf);
  cluster.Disconnect(deaf);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 4, .retry = true});
  cluster.Crash(cluster.AwaitOneLeader());
  // The others hear the old leader's heartbeats, but it does not hear their refusals. If it has stepped
  // down, its ever higher ballots could block every election, so only its Accepts travel.
  labrpc::Network& network = cluster.network();
  network.Hold([deaf](const labrpc::Call& call) {
    return call.from == deaf && call.method != "PaxosLog.Accept";
  });
  cluster.Connect(deaf);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  LoseHeld(network);
  cluster.HealAll();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
}

}  // namespace
}  // namespace tests
