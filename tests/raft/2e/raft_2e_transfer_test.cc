// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2E: a leader hands its leadership to another server. Section 3.10 of Ongaro's dissertation.

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/crash_sweep.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

int RandomOther(Cluster& cluster, int server) {
  const auto others = static_cast<uint64_t>(cluster.size() - 1);
  return cluster.After(server, 1 + static_cast<int>(cluster.chance().Choose(others, "successor")));
}

// For some time, the leader's last AppendEntries reaches `server` again in each millisecond. So requests
// meet every save of that server.
void BeginEcho(Cluster& cluster, const Director& director, int leader, int server) {
  const labrpc::Call* const last = director.LastSent([=](const labrpc::Call& call) {
    return IsBetween(call, leader, server) && IsRequest(call, kAppendEntries);
  });
  if (last == nullptr) return;
  sim::Go("echo", [&cluster, request = *last] {
    for (int copy = 0; copy < 15; ++copy) {
      cluster.network().Repeat(request);
      SleepMillis(1);
    }
  });
}

// The follower has led before, and is asked when its own transfer is long over.
void CheckFollowerRefuses(Cluster& cluster, int follower, int successor) {
  SleepMillis(1000);
  const auto before = cluster.GetState(follower);
  if (!before.has_value() || before->is_leader ||
      !ElectiveCalls(cluster).Transfer(follower, successor))
    return;
  if (cluster.GetState(follower).value_or(*before).is_leader) return;
  cluster.Accuse(
      follower, raft_rules::kOnlyLeaderTransfers,
      absl::StrFormat("n%d is not the leader, but its TransferLeadership(%d) returned true",
                      follower, successor));
}

// The votes of a transfer arrive when the successor has begun its next election. The oracles check
// that they do not count there.
void DelayVotes(Cluster& cluster, Director& director, int leader, int successor) {
  bool stands_again = false;
  director.SetRule([&](const labrpc::Call& call) {
    if (IsReply(call, kRequestVoteNow)) return Fate::kHold;
    if (IsRequest(call, kPreVote) && call.from != successor) return Fate::kLose;
    if (!IsRequest(call, kRequestVote)) return Fate::kDeliver;
    stands_again |= call.from == successor;
    return Fate::kLose;
  });
  ElectiveCalls(cluster).Transfer(leader, successor);
  director.TryAwait([&] { return stands_again; }, absl::Seconds(10));
  for (const labrpc::Call& call : cluster.network().Held()) {
    if (IsReply(call, kRequestVoteNow)) director.Deliver(call);
  }
  SleepMillis(100);
  director.Heal();
}

LAB_TEST(Raft2E, Transfer, 7, "A leader hands over to a chosen server") {
  sim::Enforce(raft_rules::kVoteNow);
  const auto slowest_save = absl::Milliseconds(VariantOfSeed(world, 2) * 8);
  Cluster cluster(world, {.servers = 5, .slowest_save = slowest_save, .steady = true});
  Director director(cluster);
  Reign reign = AwaitCalm(cluster);
  for (int round = 0; round < 10; ++round) {
    const int successor = RandomOther(cluster, reign.leader);
    if (round % 4 == 3) {
      SleepMillis(250);  // the successor gets the whole log
      BeginEcho(cluster, director, reign.leader, successor);
    } else {
      for (int i = 0; i < 5; ++i) cluster.Start(reign.leader, cluster.NewCommand());
    }
    const int old = reign.leader;
    reign = AwaitTransfer(cluster, reign, successor);
    if (round % 5 == 4) CheckFollowerRefuses(cluster, old, reign.leader);
  }
  DelayVotes(cluster, director, reign.leader, RandomOther(cluster, reign.leader));
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
}

LAB_TEST(Raft2E, TransferToLaggard, 5, "The successor lacks hundreds of entries") {
  sim::Enforce(raft_rules::kTransferLogFirst);
  const bool snapshots = world.choices("test").Chance(1, 2, "snapshots");
  Cluster cluster(world, {.servers = 3, .snapshots = snapshots, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int successor = cluster.After(reign.leader);
  cluster.Disconnect(successor);
  for (int i = 0; i < raft_rules::kTransferToLaggard.count(1); ++i) {
    cluster.Start(reign.leader, cluster.NewCommand());
    if (i % 10 == 0) SleepMillis(10);
  }
  cluster.Connect(successor);
  for (int tries = 0; tries < raft_rules::kTransferToLaggard.time() / absl::Seconds(1); ++tries) {
    ElectiveCalls(cluster).Transfer(reign.leader, successor);
    SleepMillis(1000);
    if (cluster.Leads(successor)) return;
  }
  cluster.Accuse(reign.leader, raft_rules::kTransferToLaggard,
                 absl::StrFormat("n%d was asked once a second for %s to hand over to n%d, which "
                                 "lacked %d entries, but n%d is not the leader",
                                 reign.leader, raft_rules::kTransferToLaggard.Shown(), successor,
                                 raft_rules::kTransferToLaggard.count(1), successor),
                 {.citation = "The leader must first bring its successor's log up to date (section "
                              "3.10 of the dissertation)."});
}

LAB_TEST(Raft2E, TransferToNobody, 5, "The successor is down, and the leader continues") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  const int successor = cluster.After(reign.leader);
  cluster.Crash(successor);
  ElectiveCalls(cluster).Transfer(reign.leader, successor);
  const absl::Time end = sim::Now() + raft_rules::kTransferEnds.time();
  while (true) {
    const auto started = cluster.Start(reign.leader, cluster.NewCommand());
    if (started.has_value() && started->is_leader) break;
    if (sim::Now() > end) {
      cluster.Accuse(
          reign.leader, raft_rules::kTransferEnds,
          absl::StrFormat(
              "n%d, asked to hand over to n%d, which is down, still rejects commands %s later",
              reign.leader, successor, raft_rules::kTransferEnds.Shown()),
          {.citation = "A transfer that does not succeed within an election timeout must be "
                       "aborted (section 3.10 of the dissertation)."});
    }
    SleepMillis(50);
  }
  CheckStays(cluster, reign, absl::Seconds(4), 2,
             {.advice = "Its transfer failed, and it can still reach the other server."});
}

LAB_TEST(Raft2E, DeposedInTransfer, 1, "A leader is deposed during a transfer, and leads again") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  const int old = AwaitCalm(cluster).leader;
  cluster.Disconnect(old);
  cluster.Start(old, cluster.NewCommand());  // its successor lacks this entry
  for (int tries = 0; tries < 100 && cluster.Leads(old); ++tries) {
    ElectiveCalls(cluster).Transfer(old, cluster.After(old));
    SleepMillis(50);
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  cluster.Connect(old);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  if (const Reign reign = AwaitCalm(cluster); reign.leader != old)
    AwaitTransfer(cluster, reign, old);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
}

LAB_TEST(Raft2E, TransferUnreliable, 5, "Transfers on an unreliable network") {
  Cluster cluster(world, {.servers = 3, .reliable = false, .steady = true});
  for (int round = 0; round < 30; ++round) {
    for (int server = 0; server < cluster.size(); ++server) {
      const auto started = cluster.Start(server, cluster.NewCommand());
      if (!started.has_value() || !started->is_leader) continue;
      ElectiveCalls(cluster).Transfer(server, RandomOther(cluster, server));
    }
    SleepMillis(100 + static_cast<int64_t>(cluster.chance().Choose(600, "pause")));
  }
  cluster.AwaitProgressOfMajority();
}

LAB_TEST(Raft2E, CrashSweepTransfer, 6, "Servers crash in the middle of a transfer") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  CrashSweep sweep(cluster);
  const auto before = [&] {
    sweep.Elect();
    sweep.Commit(2);
  };
  const auto scenario = [&] {
    ElectiveCalls(cluster).Transfer(0, 1);
    sweep.Await(absl::Seconds(1), [&] { return cluster.Leads(1); });
    sweep.Commit(1);
  };
  sweep.RunOnTwo("leader that hands over", "successor",
                 {.before = before, .scenario = scenario, .most = 12});
}

// Holds all messages of `server`, from its next TimeoutNow on. So it campaigns, and nobody knows.
void HideCampaign(labrpc::Network& network, int server) {
  network.Hold([server, is_told = false](const labrpc::Call& call) mutable {
    if (call.from != server && call.to != server) return false;
    if (is_told) return true;
    is_told = IsRequest(call, kTimeoutNow);
    return false;
  });
}

// A leader has given up one transfer, and begins another. The first successor's vote request deposes it
// just before one of its new fibers starts. `leader` outlives the scenario.
Scenario DeposedBeforeFiberStarts(Cluster& cluster, Scenarios& scenarios, int* leader) {
  const auto before = [&cluster, &scenarios, leader] {
    *leader = scenarios.AwaitLeader();
    HideCampaign(cluster.network(), cluster.After(*leader));
    ElectiveCalls(cluster).Transfer(*leader, cluster.After(*leader));
    const auto takes_command = [&] {
      return cluster.Start(*leader, cluster.NewCommand()).value_or(raft::StartReply{}).is_leader;
    };
    WaitForStep(takes_command, /*pause_millis=*/50);
    SleepMillis(10);
  };
  const auto play = [&cluster, leader] {
    ElectiveCalls(cluster).Transfer(*leader, cluster.After(*leader, 2));
    SleepMillis(50);
  };
  const auto supply = [&cluster](int server) {
    for (const labrpc::Call& call : cluster.network().Held()) {
      if (call.to == server && IsRequest(call, kRequestVoteNow)) cluster.network().Release(call.id);
    }
  };
  const auto after = [&cluster] {
    cluster.network().Hold({});
    for (const labrpc::Call& call : cluster.network().Held()) cluster.network().Lose(call.id);
    Commands(cluster).finish();
  };
  return {.about = "a leader is deposed while it hands over",
          .before = before,
          .play = play,
          .supply = supply,
          .after = after,
          .focus = [leader] { return *leader; },
          .allows = [](const Deviation& one) { return one.point.starts_with("start@"); }};
}

LAB_TEST(Raft2E, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  Scenarios scenarios(cluster, Commands(cluster), /*crashes=*/true);
  const auto transfer = [&](int leader) {
    const int successor = cluster.After(leader);
    if (!ElectiveCalls(cluster).Transfer(leader, successor)) return;
    const auto started = cluster.Start(leader, cluster.NewCommand());
    if (!started.has_value() || !started->is_leader) return;
    cluster.Fail(raft_rules::kTransferNoCommand,
                 absl::StrFormat("TransferLeadership(%d) on n%d returned true, and right after "
                                 "that its Start() accepted a command",
                                 successor, leader));
  };
  int deposed = 0;
  Sweep(cluster).Run({scenarios.AtLeader("a leader hands over", transfer), scenarios.Election(),
                      DeposedBeforeFiberStarts(cluster, scenarios, &deposed)},
                     12);
  const Reign reign = AwaitCalm(cluster);
  AwaitTransfer(cluster, reign, cluster.After(reign.leader));
}

}  // namespace
}  // namespace tests
