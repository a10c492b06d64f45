// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4C: servers, groups, clients and links fail during a transaction.

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/raft/weather.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transactions.h"

namespace tests {
namespace {

using enum Cluster::CrashPoint;
using sim::Verdict;

constexpr char kAllUpAgain[] = "all servers are up and connected again";

// Three groups, and a key of each.
struct Three {
  Three(sim::World& world, int clients, int64_t max_raft_state = 1000,
        absl::Duration slowest_save = absl::ZeroDuration())
      : cluster(world, {.groups = 3,
                        .clients = clients,
                        .max_raft_state = max_raft_state,
                        .slowest_save = slowest_save}),
        transactions(cluster) {
    cluster.Join({0, 1, 2});
    for (int group = 0; group < 3; ++group) keys.push_back(KeysOf(cluster, group).front());
  }
  // Reads the keys of these groups, and appends a new text to each.
  Steps Work(const std::vector<int>& groups) {
    Steps steps;
    for (const int group : groups) {
      const std::string& key = keys[static_cast<size_t>(group)];
      if (cluster.chance().Chance(1, 2, "read")) steps.push_back(Get(key));
      steps.push_back(Append(key, cluster.NewText()));
    }
    return steps;
  }
  int Group() { return static_cast<int>(cluster.chance().Choose(3, "group")); }

  ShardCluster cluster;
  Transactions transactions;
  std::vector<std::string> keys;
};

LAB_TEST(Shard4C, DeadGroup, 2, "A group without power holds up only those who need it") {
  Three three(world, 3);
  three.cluster.CrashGroup(2);
  three.transactions.Start(1, three.Work({0, 1, 2}));
  SleepUpTo(three.cluster, 1500);
  three.cluster.NewClerk(1);
  SleepMillis(3000);  // the others give up, and free their keys
  for (int i = 0; i < 5; ++i) three.transactions.Run(2, three.Work({0, 1}));
  three.cluster.RestartGroup(2);
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, DeadCoordinator, 2, "The group that was asked first loses power") {
  Three three(world, 3);
  for (int round = 0; round < 4; ++round) {
    three.transactions.Start(1, three.Work({0, 1, 2}));
    SleepUpTo(three.cluster, 15);
    three.cluster.CrashGroup(0);
    SleepUpTo(three.cluster, 3000);
    three.cluster.RestartGroup(0);
    three.transactions.Run(2, three.Work({1, 2, 0}));
    three.transactions.AwaitClient(1, kAllUpAgain);
  }
  three.transactions.CheckAll(0);
}

// During each transaction a leader crashes right after its k-th message or save.
void SweepTransactions(sim::World& world, int group) {
  constexpr int kRounds = 8;
  constexpr uint64_t kLastBegin = 20;
  Three three(world, 3, SomeLimit(world));
  Cluster& servers = three.cluster.group(group);
  sim::Choices& chance = three.cluster.chance();
  const Cluster::CrashPoint point = chance.Chance(1, 2, "at-save") ? kSave : kMessage;
  int k = 1 + static_cast<int>(chance.Choose(kLastBegin, "first-k"));
  // This client goes on as soon as it can, also to transactions that do not need the group.
  three.transactions.Begin(1, 1, [&](int client) {
    three.transactions.Try(client, three.Work({0, 1}));
    three.transactions.Try(client, three.Work({1 - group}));
    SleepUpTo(three.cluster, 100);
  });
  for (int round = 0; round < kRounds; ++round, ++k) {
    const int victim = three.cluster.AwaitLeaderOf(group);
    sim::Log(sim::Topic::kTest, "n%d of group %d crashes after %s %d", servers.NodeOf(victim),
             ShardCluster::GidOf(group), point == kSave ? "save" : "message", k);
    servers.CrashAfter(victim, point, k);
    for (int looks = 0; looks < 30 && servers.up(victim); ++looks) SleepMillis(10);
    servers.CancelCrash();
    if (chance.Chance(1, 2, "later")) SleepUpTo(three.cluster, 1000);
    if (!servers.up(victim)) servers.RestartAndConnect(victim);
    three.transactions.Run(2, three.Work({1, 0}));
  }
  three.transactions.End(absl::Seconds(10), kAllUpAgain);
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, CrashSweepCoordinator, 2, "The leader that coordinates crashes") {
  SweepTransactions(world, 0);
}

LAB_TEST(Shard4C, CrashSweepGroup, 2, "The leader of another group crashes") {
  SweepTransactions(world, 1);
}

LAB_TEST(Shard4C, ClientGone, 2, "The client crashes during its transaction") {
  Three three(world, 3);
  const int first = static_cast<int>(three.cluster.chance().Choose(4, "first-k"));
  for (int k = first; k < first + 6; ++k) {
    // Its first messages may be for the controller.
    three.transactions.Start(1, three.Work({0, 1, 2}));
    sim::SleepFor(absl::Microseconds(500 * k));
    three.cluster.NewClerk(1);
    three.transactions.Run(2, three.Work({2, 1, 0}));
  }
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, UnheardAnswer, 2, "The client does not hear that its transaction is done") {
  Three three(world, 3);
  for (int round = 0; round < 3; ++round) {
    for (int group = 0; group < 3; ++group) three.cluster.SetHears(1, group, false);
    three.transactions.Start(1, three.Work({0, 1, 2}));
    SleepUpTo(three.cluster, 400);
    three.transactions.Run(2, three.Work({0, 1}));
    for (int group = 0; group < 3; ++group) three.cluster.SetHears(1, group, true);
    three.transactions.AwaitClient(1, "it hears all servers again");
  }
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, LateMessages, 2, "Messages between groups arrive again, much later") {
  Three three(world, 5);
  GroupMail mail(three.cluster);
  {
    const Meanwhile late([&] {
      SleepUpTo(three.cluster, 400);
      mail.DeliverCopies(30);
    });
    three.transactions.Begin(1, 4, [&](int client) {
      const int group = three.Group();
      three.transactions.Try(client, three.Work({group, (group + 1) % 3}));
      SleepUpTo(three.cluster, 200);
    });
    SleepMillis(3000);
    three.transactions.End(absl::Seconds(20), kAllUpAgain);
  }
  three.transactions.CheckAll(0);
}

// The client loses its call and tries again, while the votes of its first try are still on their way.
LAB_TEST(Shard4C, LateVotes, 2, "Votes arrive when the next attempt has begun") {
  Three three(world, 2);
  GroupMail mail(three.cluster);
  for (int round = 0; round < 4; ++round) {
    three.transactions.Run(1, three.Work({0, 1}));
    mail.Hold(
        [](const labrpc::Call& call) { return call.state == labrpc::Call::State::kReplySent; });
    three.transactions.Start(1, three.Work({0, 1}));
    SleepMillis(20);
    const std::vector<labrpc::Call> votes = mail.held();
    mail.Hold([](const labrpc::Call&) { return true; });
    three.cluster.SetHears(1, 0, false);
    SleepMillis(120);
    three.cluster.SetHears(1, 0, true);
    SleepMillis(200);
    mail.StopHolding();
    for (const labrpc::Call& vote : votes) three.cluster.network().Release(vote.id);
    SleepMillis(20);
    mail.Deliver(30);
    SleepMillis(500);  // a group that has voted asks for the decision
    mail.Deliver();
    three.transactions.AwaitClient(1, kAllUpAgain);
  }
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, InDoubt, 2, "Two groups cannot reach each other, and leaders change") {
  Three three(world, 3);
  for (int round = 0; round < 4; ++round) {
    three.transactions.Start(1, three.Work({0, 1, 2}));
    sim::SleepFor(
        absl::Microseconds(static_cast<int64_t>(three.cluster.chance().Choose(6000, "moment"))));
    const int other = 1 + static_cast<int>(three.cluster.chance().Choose(2, "other"));
    three.cluster.SetLinks(0, other, false);
    const int changes = three.cluster.chance().Chance(1, 2, "coordinator") ? 0 : other;
    SleepUpTo(three.cluster, 300);
    const int leader = three.cluster.AwaitLeaderOf(changes);
    three.cluster.group(changes).Crash(leader);
    SleepUpTo(three.cluster, 3000);
    three.cluster.group(changes).RestartAndConnect(leader);
    three.cluster.SetLinks(0, other, true);
    three.transactions.Run(2, three.Work({0, 1, 2}));
    three.transactions.AwaitClient(1, kAllUpAgain);
  }
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Restart, 2, "All servers lose power during transactions") {
  Three three(world, 5, 1);
  three.transactions.Begin(1, 4, [&](int client) {
    const int group = three.Group();
    three.transactions.Try(client, three.Work({group, (group + 1) % 3}));
    SleepUpTo(three.cluster, 100);
  });
  for (int round = 0; round < 3; ++round) {
    SleepUpTo(three.cluster, 500);
    for (int group = 0; group < 3; ++group) three.cluster.CrashGroup(group);
    SleepUpTo(three.cluster, 500);
    for (int group = 0; group < 3; ++group) three.cluster.RestartGroup(group);
    SleepMillis(1000);
  }
  three.transactions.End(absl::Seconds(20), kAllUpAgain);
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Forgets, 1, "Old transactions take no room on the disks") {
  Three three(world, 1);
  std::string x, y;
  const auto work = [&](int count) {
    for (int i = 0; i < count; ++i) {
      const std::string old_x = x, old_y = y;
      x = three.cluster.NewText(), y = three.cluster.NewText();
      three.transactions.Run(0, {Check(three.keys[0], old_x), Put(three.keys[0], x),
                                 Check(three.keys[1], old_y), Put(three.keys[1], y)});
    }
    return three.cluster.StoredBytes();
  };
  constexpr int64_t kMoreBytes = 20'000;
  const int64_t before = work(30);
  const int64_t after = work(270);
  if (after > before + kMoreBytes) {
    three.transactions.Fail(
        Verdict::kBudget,
        absl::StrFormat("after 30 transactions, the groups had %d bytes on their disks, and after "
                        "300 they have %d, though the keys have the same short texts. When may a "
                        "group forget a transaction?",
                        before, after));
  }
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Speed, 1, "Transactions are fast while nobody disturbs them") {
  constexpr int kCount = 100;
  Three three(world, 1);
  const absl::Time begin = sim::Now();
  for (int i = 0; i < kCount; ++i) three.transactions.Run(0, three.Work({0, 1}));
  const double millis = absl::ToDoubleMilliseconds(sim::Now() - begin) / kCount;
  if (millis > 40) {
    three.transactions.Fail(
        Verdict::kBudget,
        absl::StrFormat("a transaction took %.0f ms in the mean, though no other client was there. "
                        "A few messages and saves need less than 10 ms; 40 are allowed. Does "
                        "somebody wait for a timer?",
                        millis));
  }
  three.transactions.CheckAll(0);
}

void RunSwarm(sim::World& world, int64_t max_raft_state) {
  const Forecast forecast = DrawForecast(world, {.crashes = true, .slow_disks = true});
  std::vector<std::unique_ptr<Weather>> weather;  // outlives the cluster's last wait
  Three three(world, 7, max_raft_state, forecast.slowest_save);
  for (int group = 0; group < 3; ++group) {
    weather.push_back(std::make_unique<Weather>(three.cluster.group(group), forecast));
  }
  three.transactions.Begin(1, 6, [&](int client) {
    const int group = three.Group();
    three.transactions.Try(client, three.Work({group, (group + 1) % 3}));
    SleepUpTo(three.cluster, 300);
  });
  for (int second = 0; second < 8; ++second) {
    SleepMillis(1000);
    for (int group = 0; group < 3; ++group) {
      const int leader = three.cluster.LeaderOf(group);
      if (leader >= 0) weather[static_cast<size_t>(group)]->Aim(leader);
    }
  }
  for (auto& one : weather) one->End();
  for (int group = 0; group < 3; ++group) three.cluster.group(group).HealAll();
  three.transactions.End(absl::Seconds(30), kAllUpAgain);
  three.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Swarm, 3, "All faults at once") { RunSwarm(world, 0); }

LAB_TEST(Shard4C, SwarmSnapshots, 3, "The same with snapshots") { RunSwarm(world, 500); }

}  // namespace
}  // namespace tests
