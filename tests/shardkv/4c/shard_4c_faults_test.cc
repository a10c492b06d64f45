// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4C: servers, groups, clients and links fail during a transaction. The controller never fails, so
// it has only one server.

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/raft/recovery.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_service.h"

namespace tests {
namespace {

using enum Cluster::CrashPoint;

// In bytes. With this limit, a server that restarts applies several transactions again.
constexpr int64_t kLongLog = 15'000;

LAB_TEST(Shard4C, DeadGroup, 2, "A crashed group blocks only transactions that need it") {
  TransactionService service(world,
                             {.groups = 3, .clients = 3, .controllers = 1, .max_raft_state = 1000});
  service.cluster.CrashGroup(2);
  service.transactions.Start(1, service.Work({0, 1, 2}));
  SleepUpTo(service.cluster, 1500);
  service.cluster.NewClerk(1);
  SleepMillis(3000);  // the others give up, and free their keys
  for (int i = 0; i < 5; ++i) service.transactions.Run(2, service.Work({0, 1}));
  service.cluster.RestartGroup(2);
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, DeadCoordinator, 2, "The coordinator group crashes") {
  TransactionService service(world,
                             {.groups = 3, .clients = 3, .controllers = 1, .max_raft_state = 1000});
  for (int round = 0; round < 3; ++round) {
    service.transactions.Start(1, service.Work({0, 1, 2}));
    SleepUpTo(service.cluster, 15);
    service.cluster.CrashGroup(0);
    SleepUpTo(service.cluster, 3000);
    service.cluster.RestartGroup(0);
    service.transactions.Run(2, service.Work({1, 2, 0}));
    service.transactions.AwaitClient(1, kAllUpAgain);
  }
  service.transactions.CheckAll(0);
}

// During each transaction a leader crashes right after its k-th message or save.
void SweepTransactions(sim::World& world, int group) {
  constexpr int kRounds = 8;
  constexpr uint64_t kLastBegin = 20;
  const int64_t limit = world.choices("test").Chance(1, 3, "long-log") ? kLongLog : 1;
  TransactionService service(
      world, {.groups = 2, .clients = 3, .controllers = 1, .max_raft_state = limit});
  Cluster& servers = service.cluster.group(group);
  sim::Choices& chance = service.cluster.chance();
  const Cluster::CrashPoint point = chance.Chance(1, 2, "at-save") ? kSave : kMessage;
  int k = 1 + static_cast<int>(chance.Choose(kLastBegin, "first-k"));
  // Idle outputs must not hide the later ones.
  sim::Choices& jumps = world.choices("jumps");
  if (jumps.Chance(1, 8, "far")) k += static_cast<int>(jumps.Choose(200, "jump"));
  // This client goes on as soon as it can, also to transactions that do not need the group.
  service.transactions.Begin(1, 1, [&](int client) {
    service.transactions.Try(client, service.Work({0, 1}));
    service.transactions.Try(client, service.Work({1 - group}));
    SleepUpTo(service.cluster, 100);
  });
  for (int round = 0; round < kRounds; ++round, ++k) {
    const int victim = service.cluster.AwaitLeaderOf(group);
    sim::Log(sim::Topic::kTest, "n%d of group %d crashes after %s %d", servers.NodeOf(victim),
             ShardCluster::GidOf(group), point == kSave ? "save" : "message", k);
    servers.CrashAfter(victim, point, k);
    for (int looks = 0; looks < 30 && servers.up(victim); ++looks) SleepMillis(10);
    servers.CancelCrash();
    // The leader had fewer than k outputs and did not crash. The sweep begins again.
    if (servers.up(victim)) k = 0;
    if (chance.Chance(1, 2, "later")) SleepUpTo(service.cluster, 1000);
    if (!servers.up(victim)) servers.RestartAndConnect(victim);
    service.transactions.Run(2, service.Work({1, 0}));
  }
  service.transactions.End(shardkv_rules::kTransactionsEnd, kAllUpAgain);
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, CrashSweepCoordinator, 2, "The coordinator's leader crashes") {
  SweepTransactions(world, 0);
}

LAB_TEST(Shard4C, CrashSweepGroup, 2, "A participant's leader crashes") {
  SweepTransactions(world, 1);
}

LAB_TEST(Shard4C, ClientGone, 2, "The client crashes during its transaction") {
  TransactionService service(world,
                             {.groups = 3, .clients = 3, .controllers = 1, .max_raft_state = 1000});
  const int first = static_cast<int>(service.cluster.chance().Choose(4, "first-k"));
  for (int k = first; k < first + 6; ++k) {
    // Its first messages may be for the controller.
    service.transactions.Start(1, service.Work({0, 1, 2}));
    sim::SleepFor(absl::Microseconds(500 * k));
    service.cluster.NewClerk(1);
    service.transactions.Run(2, service.Work({2, 1, 0}));
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, UnheardAnswer, 2, "The reply to a finished transaction is lost") {
  TransactionService service(world,
                             {.groups = 3, .clients = 3, .controllers = 1, .max_raft_state = 0});
  for (int round = 0; round < 3; ++round) {
    for (int group = 0; group < 3; ++group) service.cluster.SetHears(1, group, false);
    service.transactions.Start(1, service.Work({0, 1, 2}));
    SleepUpTo(service.cluster, 400);
    service.transactions.Run(2, service.Work({0, 1}));
    for (int group = 0; group < 3; ++group) service.cluster.SetHears(1, group, true);
    service.transactions.AwaitClient(1, "replies can reach the client again");
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, LateMessages, 2, "Messages between groups arrive again, much later") {
  TransactionService service(world,
                             {.groups = 3, .clients = 5, .controllers = 1, .max_raft_state = 1000});
  GroupMail mail(service.cluster, GroupMail::Senders::kGroupsAndClerks);
  {
    const Meanwhile late([&] {
      SleepUpTo(service.cluster, 400);
      mail.DeliverCopies(30);
    });
    service.BeginWork(4, 200);
    SleepMillis(2000);
    service.transactions.End(shardkv_rules::kTransactionProgress, kAllUpAgain);
  }
  service.transactions.CheckAll(0);
}

// The client loses its call and tries again, while the votes of its first try are still on their way.
LAB_TEST(Shard4C, LateVotes, 2, "Votes arrive after the next attempt has started") {
  TransactionService service(world,
                             {.groups = 2, .clients = 2, .controllers = 1, .max_raft_state = 1000});
  GroupMail mail(service.cluster, GroupMail::Senders::kGroupsAndClerks);
  for (int round = 0; round < 4; ++round) {
    service.transactions.Run(1, service.Work({0, 1}));
    mail.Hold(
        [](const labrpc::Call& call) { return call.state == labrpc::Call::State::kReplySent; });
    service.transactions.Start(1, service.Work({0, 1}));
    SleepMillis(20);
    const std::vector<labrpc::Call> votes = mail.held();
    mail.Hold([](const labrpc::Call&) { return true; });
    service.cluster.SetHears(1, 0, false);
    SleepMillis(120);
    service.cluster.SetHears(1, 0, true);
    SleepMillis(200);
    mail.StopHolding();
    for (const labrpc::Call& vote : votes) service.cluster.network().Release(vote.id);
    SleepMillis(20);
    mail.Deliver(30);
    SleepMillis(500);  // a group that has voted asks for the decision
    mail.Deliver();
    service.transactions.AwaitClient(1, kAllUpAgain);
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, LateDecision, 2, "A group misses the decision, and the client continues") {
  TransactionService service(world,
                             {.groups = 2, .clients = 2, .controllers = 1, .max_raft_state = 1000});
  GroupMail mail(service.cluster, GroupMail::Senders::kGroupsAndClerks);
  service.transactions.Run(1, service.Work({0, 1}));
  for (int calls = 1; calls <= 3; ++calls) {
    // Only the first calls between the groups get through.
    mail.Hold([left = calls](const labrpc::Call& call) mutable {
      return call.state == labrpc::Call::State::kRequestSent && --left < 0;
    });
    service.transactions.Start(1, service.Work({0, 1}));
    SleepMillis(40);
    if (service.transactions.HasReturned(1)) service.transactions.Start(1, service.Work({0}));
    SleepMillis(20);
    // The group that has voted may ask for the decision, but nobody can call it.
    mail.Hold([&](const labrpc::Call& call) { return service.cluster.GroupOf(call.to) == 1; });
    SleepMillis(500);
    mail.StopHolding();
    mail.Deliver();
    service.transactions.AwaitClient(1, kAllUpAgain);
    service.transactions.CheckAll(0);
  }
}

// The copy of each request between the groups arrives first. So the sender hears only the answer to
// a repeated request.
void RunWithCopiesAhead(TransactionService& service, const Steps& steps) {
  constexpr int kMostRounds = 10;
  labrpc::Network& network = service.cluster.network();
  GroupMail mail(service.cluster, GroupMail::Senders::kGroupsAndClerks);
  mail.Hold([](const labrpc::Call& call) { return !IsReply(call); });
  service.transactions.Start(1, steps);
  for (int round = 0; round < kMostRounds && !service.transactions.HasReturned(1); ++round) {
    SleepMillis(5);
    const std::vector<labrpc::Call> requests = mail.held();
    for (const labrpc::Call& request : requests) network.Duplicate(request.id);
    SleepMillis(10);
    for (const labrpc::Call& request : requests) network.Release(request.id);
  }
  mail.StopHolding();
  mail.Deliver();
  service.transactions.AwaitClient(1, "all servers are up and connected");
}

LAB_TEST(Shard4C, DoubleRequests, 2, "Each request arrives twice") {
  TransactionService service(world,
                             {.groups = 2, .clients = 4, .controllers = 1, .max_raft_state = 1000});
  service.transactions.Run(0, service.Work({0, 1}));
  labrpc::Network& network = service.cluster.network();
  std::set<std::pair<sim::NodeId, std::string>> seen;
  std::vector<labrpc::Call> to_repeat;
  network.Hold([&](const labrpc::Call& call) {
    const bool is_of_client =
        service.cluster.GroupOf(call.from) < 0 && service.cluster.GroupOf(call.to) >= 0;
    if (is_of_client && seen.emplace(call.to, call.args).second) to_repeat.push_back(call);
    return false;
  });
  service.BeginWork(3, 10);
  for (int i = 0; i < 100; ++i) {
    SleepMillis(2);
    for (const labrpc::Call& call : std::exchange(to_repeat, {})) network.Repeat(call);
  }
  network.Hold({});
  service.transactions.End(shardkv_rules::kTransactionsEnd, "all servers are up and connected");
  RunWithCopiesAhead(service, service.Work({0, 1}));
  RunWithCopiesAhead(service, {Get(service.keys[1]), Get(service.keys[0])});
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, InDoubt, 2, "Two groups cannot reach each other, and leaders change") {
  TransactionService service(world,
                             {.groups = 3, .clients = 3, .controllers = 1, .max_raft_state = 1000});
  for (int round = 0; round < 3; ++round) {
    service.transactions.Start(1, service.Work({0, 1, 2}));
    sim::SleepFor(
        absl::Microseconds(static_cast<int64_t>(service.cluster.chance().Choose(6000, "moment"))));
    const int other = 1 + static_cast<int>(service.cluster.chance().Choose(2, "other"));
    service.cluster.SetLinks(0, other, false);
    service.cluster.SetClientLinks(1, other, false);  // the clerk may coordinate
    const int changes = service.cluster.chance().Chance(1, 2, "coordinator") ? 0 : other;
    SleepUpTo(service.cluster, 300);
    const int leader = service.cluster.AwaitLeaderOf(changes);
    service.cluster.group(changes).Crash(leader);
    SleepUpTo(service.cluster, 3000);
    service.cluster.group(changes).RestartAndConnect(leader);
    service.cluster.SetLinks(0, other, true);
    service.cluster.SetClientLinks(1, other, true);
    service.transactions.Run(2, service.Work({0, 1, 2}));
    service.transactions.AwaitClient(1, kAllUpAgain);
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Restart, 2, "All servers crash during transactions") {
  TransactionService service(world,
                             {.groups = 3, .clients = 5, .controllers = 1, .max_raft_state = 1});
  service.BeginWork(4, 100);
  for (int round = 0; round < 3; ++round) {
    for (int group = 0; group < 3; ++group) service.cluster.AwaitLeaderOf(group);
    SleepUpTo(service.cluster, 300);
    for (int group = 0; group < 3; ++group) service.cluster.CrashGroup(group);
    SleepUpTo(service.cluster, 500);
    for (int group = 0; group < 3; ++group) service.cluster.RestartGroup(group);
  }
  service.transactions.End(shardkv_rules::kTransactionProgress, kAllUpAgain);
  service.transactions.CheckAll(0);
}

// A group of one server leads again after its restart, so it takes every old request.
LAB_TEST(Shard4C, RepeatedAfterRestart, 2, "Old requests arrive after a restart") {
  TransactionService service(world, {.groups = 2,
                                     .sizes = {1, 1},
                                     .clients = 3,
                                     .controllers = 1,
                                     .max_raft_state = SomeLimit(world)});
  for (int i = 0; i < 4; ++i) service.transactions.Run(1, service.Work({i % 2, 1 - i % 2}));
  // This client still needs its results after the restart.
  for (int group = 0; group < 2; ++group) service.cluster.SetHears(2, group, false);
  service.transactions.Start(2, service.Work({0, 1}));
  SleepMillis(200);
  for (int group = 0; group < 2; ++group) {
    service.cluster.RestartAndRepeatRequests(service.cluster.group(group));
  }
  for (int group = 0; group < 2; ++group) service.cluster.SetHears(2, group, true);
  service.transactions.AwaitClient(2, "replies can reach the client again");
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Forgets, 1, "Finished transactions use no disk space") {
  TransactionService service(world,
                             {.groups = 2, .clients = 1, .controllers = 1, .max_raft_state = 1000});
  std::string x, y;
  const auto work = [&](int count) {
    for (int i = 0; i < count; ++i) {
      const std::string old_x = x, old_y = y;
      x = service.cluster.NewText(), y = service.cluster.NewText();
      service.transactions.Run(0, {Check(service.keys[0], old_x), Put(service.keys[0], x),
                                   Check(service.keys[1], old_y), Put(service.keys[1], y)});
    }
    return service.cluster.StoredBytes();
  };
  const int64_t more_bytes = shardkv_rules::kForgetTransactions.count();
  const int64_t before = work(30);
  int64_t after = work(70);
  // If the disks grow at all, more transactions show whether the growth ends.
  if (after > before + more_bytes / 10) after = work(200);
  if (after > before + more_bytes) {
    service.transactions.Fail(
        shardkv_rules::kForgetTransactions,
        absl::StrFormat("the groups stored %d bytes on disk after 30 transactions and %d after "
                        "300, although the keys hold the same short values",
                        before, after),
        {.advice = "Delete the records of finished transactions."});
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Speed, 1, "Uncontended transactions are fast") {
  constexpr int kCount = 30;
  TransactionService service(world,
                             {.groups = 2, .clients = 1, .controllers = 1, .max_raft_state = 1000});
  service.transactions.Run(0, service.Work({0, 1}));  // this one may wait for elections
  const absl::Time begin = sim::Now();
  for (int i = 0; i < kCount; ++i) service.transactions.Run(0, service.Work({0, 1}));
  const double millis = absl::ToDoubleMilliseconds(sim::Now() - begin) / kCount;
  if (millis > absl::ToDoubleMilliseconds(shardkv_rules::kTransactionSpeed.time())) {
    service.transactions.Fail(
        shardkv_rules::kTransactionSpeed,
        absl::StrFormat("a transaction took %.0f ms on average with no other client running",
                        millis),
        {.advice = absl::StrFormat("A few messages and saves take less than 10 ms; the limit is "
                                   "%s. No step of a transaction may wait for a timer.",
                                   shardkv_rules::kTransactionSpeed.Shown())});
  }
  const auto transact = [&] { service.transactions.Run(0, service.Work({0, 1})); };
  const auto group = static_cast<int>(world.choices("test").Choose(2, "faulty-group"));
  CheckRecovery(
      service.cluster.group(group),
      {.restarts = true,
       .most_faults = 1,
       .operate = transact,
       .measure = AverageDuration(shardkv_rules::kTransactionSpeed, "a transaction", transact)});
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Swarm, 3, "All faults at once") {
  RunTransactionSwarm(world, {.max_raft_state = kLongLog});
}

LAB_TEST(Shard4C, SwarmSnapshots, 3, "All faults, with frequent snapshots") {
  RunTransactionSwarm(world, {.max_raft_state = 500});
}

}  // namespace
}  // namespace tests
