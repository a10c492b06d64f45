// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4C: situations that rarely arise by chance. The tests treat all messages of a transaction in
// the same way, whether a group or the clerk coordinates.

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_service.h"

namespace tests {
namespace {

// Reads the keys one after the other, from `first` on. A refused check shows a value, too.
void StartReader(TransactionService& service, int client, size_t first) {
  const uint64_t style = service.cluster.chance().Choose(3, "style");
  Steps looks;
  for (size_t i = 0; i < service.keys.size(); ++i) {
    const std::string& key = service.keys[(first + i) % service.keys.size()];
    looks.push_back(style == 2 ? Check(key, "no") : Get(key));
  }
  style == 0 ? service.transactions.StartOperations(client, looks)
             : service.transactions.StartSingleSteps(client, looks);
}

// The transaction stands still after one of its messages. Meanwhile its client or a group may
// crash, and other clients need its keys. Its remaining messages arrive late, or never.
void StopTransaction(TransactionService& service, GroupMail& mail, uint64_t passing) {
  ShardCluster& cluster = service.cluster;
  sim::Choices& chance = cluster.chance();
  const std::vector<int> groups = service.Shuffled();
  service.transactions.Run(1, service.Work(groups));
  SleepMillis(10);
  mail.HoldAfter(passing);
  service.transactions.Start(1, service.Work(groups));
  SleepMillis(20);
  mail.StopHolding();
  const bool is_gone = chance.Chance(1, 3, "client-gone");
  if (is_gone) cluster.NewClerk(1);
  if (chance.Chance(1, 3, "restart")) cluster.group(service.Shuffled()[0]).RestartAndConnect(0);
  if (chance.Chance(1, 4, "lost")) mail.Lose();
  for (int reader = 0; reader < 3; ++reader)
    StartReader(service, 2 + reader, static_cast<size_t>(reader));
  SleepMillis(50);
  service.transactions.Start(5, service.Work({service.Shuffled()[0]}));
  SleepMillis(50);
  // The groups may give up the attempt, and free its keys for the others.
  if (chance.Chance(1, 3, "long")) service.AwaitAtMost({2, 3, 4, 5}, 3500);
  mail.Deliver();
  for (int client = is_gone ? 2 : 1; client <= 5; ++client) {
    service.transactions.AwaitClient(client, kAllUpAgain);
  }
  if (chance.Chance(1, 3, "copies")) mail.DeliverCopies(30);
}

LAB_TEST(Shard4C, StopAtEachStep, 3, "A transaction is interrupted after each message") {
  constexpr uint64_t kRounds = 12;
  const int64_t limit = world.choices("test").Chance(1, 2, "long-log") ? 8000 : 1;
  TransactionService service(
      world,
      {.groups = 3, .sizes = {1, 1, 1}, .clients = 6, .controllers = 1, .max_raft_state = limit});
  GroupMail mail(service.cluster, GroupMail::Senders::kAll);
  const uint64_t messages = service.CountMessages(mail, {0, 1, 2});
  for (uint64_t round = 0; round < kRounds; ++round) {
    const uint64_t offset = service.cluster.chance().Choose(messages, "message");
    StopTransaction(service, mail, (round * messages + offset) / kRounds);
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, HeldReadLock, 2, "A read lock survives other readers and restarts") {
  using enum WithReadLock;
  RunHeldReadLocks(world,
                   {kOtherReader, kRestart, kRefusedReader, kOtherReader, kRestart, kRestart});
}

LAB_TEST(Shard4C, RefusalIsFinal, 2, "A rejected transaction is resent when its check would pass") {
  TransactionService service(world, {.groups = 2,
                                     .sizes = {1, 1},
                                     .clients = 3,
                                     .controllers = 1,
                                     .max_raft_state = SomeLimit(world)});
  ShardCluster& cluster = service.cluster;
  GroupMail mail(cluster, GroupMail::Senders::kAll);
  for (size_t round = 0; round < 4; ++round) {
    const std::string written = service.keys[cluster.chance().Choose(2, "group")];
    const std::string text = cluster.NewText();
    const std::string checked = service.keys[round % 2] + text;
    Steps steps = {Append(written, cluster.NewText()), Check(checked, text)};
    if (cluster.chance().Chance(1, 2, "check-first")) std::swap(steps[0], steps[1]);
    service.transactions.Run(1, steps);
    service.transactions.Run(2, {Append(checked, text)});
    if (cluster.chance().Chance(1, 3, "goes-on")) service.transactions.Run(1, {Get(written)});
    round < 3 ? mail.DeliverCopies()
              : cluster.RestartAndRepeatRequests(cluster.group(service.Shuffled()[0]));
    SleepMillis(50);
    service.transactions.Run(2, {Get(written), Get(checked)});
  }
  service.transactions.CheckAll(0);
}

// Nobody tells the group that the attempt is over, and no server restarts.
LAB_TEST(Shard4C, LostAbort, 2, "A group's yes vote and the abort are both lost") {
  TransactionService service(
      world,
      {.groups = 2, .sizes = {1, 1}, .clients = 3, .controllers = 1, .max_raft_state = 1000});
  ShardCluster& cluster = service.cluster;
  GroupMail mail(cluster, GroupMail::Senders::kAll);
  const std::vector<int> groups = service.Shuffled();
  for (const int voter : groups) {
    service.transactions.Run(1, service.Work(groups));
    SleepMillis(10);
    Steps steps = service.Work(groups);
    const std::string text = cluster.NewText();
    mail.Hold([&](const labrpc::Call& call) {
      return IsReply(call) && cluster.GroupOf(call.to) == voter &&
             absl::StrContains(call.args, text);
    });
    steps.push_back(Append(service.keys[static_cast<size_t>(voter)], text));
    service.transactions.Start(1, steps);
    SleepMillis(20);
    cluster.NewClerk(1);
    cluster.SetLinks(0, 1, false);
    mail.StopHolding();
    mail.Lose();
    SleepMillis(3200);  // until the coordinator has given up
    cluster.SetLinks(0, 1, true);
  }
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, DeposedLeader, 2, "A deposed leader serves no stale read-only transaction") {
  TransactionService service(world, {.groups = 2, .clients = 3, .max_raft_state = 1000});
  const std::string& key = service.keys[0];
  for (const int client : {1, 2}) service.transactions.Run(client, service.Work({0}));
  SleepMillis(20);
  service.cluster.IsolateLeader(0, {1, 2});
  service.transactions.Run(0, service.Work({0, 1}));
  service.transactions.Start(1, {Get(key)});
  service.transactions.Start(2, {Check(key, "no")});
  SleepMillis(300);
  service.cluster.ConnectGroup(0);
  for (const int client : {1, 2}) service.transactions.AwaitClient(client, kAllUpAgain);
  service.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, LongOutage, 1, "A transaction's group is down for half a minute") {
  TransactionService service(world,
                             {.groups = 1, .clients = 2, .controllers = 1, .max_raft_state = 1000});
  service.transactions.Run(1, service.Work({0}));
  service.cluster.CrashGroup(0);
  service.transactions.Start(1, service.Work({0}));
  SleepMillis(30'000);
  EndOutage(service.cluster.group(0));
  service.transactions.AwaitClient(1, kAllUpAgain, shardkv_rules::kTransactionsEnd);
  service.transactions.CheckAll(0);
}

}  // namespace
}  // namespace tests
