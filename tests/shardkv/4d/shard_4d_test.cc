// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4D: transactions while shards move, and many clients for the same keys.

#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_mix.h"
#include "tests/shardkv/transaction_service.h"

namespace tests {
namespace {

// With slow disks, the transactions of eight clients always overlap.
constexpr absl::Duration kSlowSave = absl::Milliseconds(8);
constexpr char kNoMoreMoves[] = "all servers are up and connected, and no more shards move";

// Groups and all keys.
struct Moving {
  Moving(sim::World& world, int clients, absl::Duration slowest_save = absl::ZeroDuration(),
         int groups = 2)
      : cluster(world, {.groups = groups,
                        .clients = clients,
                        .max_raft_state = 1000,
                        .slowest_save = slowest_save}),
        transactions(cluster) {
    std::vector<int> all(static_cast<size_t>(groups));
    std::iota(all.begin(), all.end(), 0);
    cluster.Join(all);
  }
  // Reads some of the first keys, and appends a new text to each.
  Steps Work(size_t count, size_t keys) {
    Steps steps;
    size_t key = cluster.chance().Choose(keys, "first-key");
    for (size_t left = count; left > 0; --left, key = (key + 1) % keys) {
      const std::string name = KeyOf(static_cast<int>(key));
      if (cluster.chance().Chance(1, 2, "read")) steps.push_back(Get(name));
      steps.push_back(Append(name, cluster.NewText()));
    }
    return steps;
  }
  void BeginWork(int first, int clients, uint64_t longest_pause, size_t keys = 4) {
    transactions.Begin(first, clients, [this, longest_pause, keys](int client) {
      transactions.Try(client, Work(2, keys));
      SleepUpTo(cluster, longest_pause);
    });
  }
  // The same on four keys, as the seed draws it (transaction_mix.h).
  void BeginMixedWork(int clients, uint64_t longest_pause) {
    const auto mix = std::make_shared<TransactionMix>(
        cluster, transactions, std::vector{KeyOf(0), KeyOf(1), KeyOf(2), KeyOf(3)});
    transactions.Begin(1, clients, [this, mix, longest_pause](int client) {
      mix->RunOne(client);
      SleepUpTo(cluster, longest_pause);
    });
  }
  // One of the keys of Work moves to the other group.
  void MoveOne() {
    const auto key = static_cast<int>(cluster.chance().Choose(4, "moving-key"));
    MoveKey(cluster, KeyOf(key), 1 - OwnerOf(cluster, KeyOf(key)));
  }

  ShardCluster cluster;
  Transactions transactions;
};

LAB_TEST(Shard4D, Moves, 2, "Shards move during transactions") {
  Moving moving(world, 5);
  moving.BeginMixedWork(4, 25);
  for (int i = 0; i < 7; ++i) {
    moving.MoveOne();
    SleepUpTo(moving.cluster, 200);
  }
  moving.transactions.End(shardkv_rules::kTransactionProgress, kNoMoreMoves);
  moving.transactions.CheckAll(0);
  CheckShardsMove(moving.cluster, shardkv_rules::kMovesWithTransactions);
}

LAB_TEST(Shard4D, GroupLeaves, 2, "A group leaves and shuts down under constant load") {
  Moving moving(world, 5, kSlowSave);
  // This client does not hear that the group leaves.
  moving.transactions.Run(0, moving.Work(kKeys, kKeys));
  moving.BeginWork(1, 4, 1, kKeys);
  SleepUpTo(moving.cluster, 300);
  moving.cluster.Leave({0});
  sim::SleepFor(shardkv_rules::kLeaveUnderLoad.time(1));
  moving.cluster.CrashGroup(0);
  moving.transactions.End(
      shardkv_rules::kLeaveUnderLoad,
      "group 100 left " + shardkv_rules::kLeaveUnderLoad.Shown(1) + " before it shut down");
  moving.transactions.CheckAll(0);
  moving.cluster.RestartGroup(0);
}

LAB_TEST(Shard4D, DeadGroup, 2, "A shard leaves a group that waits for a crashed group") {
  Moving moving(world, 8, absl::ZeroDuration(), 3);
  const std::vector<std::string> keys = KeysOf(moving.cluster, 0);
  const std::string dead = KeysOf(moving.cluster, 2).front();
  moving.cluster.CrashGroup(2);
  // At each moment, some of these transactions have a key of group 100, and wait for group 102.
  moving.transactions.Begin(1, 6, [&](int client) {
    moving.transactions.Try(client, {Get(keys[0]), Append(dead, moving.cluster.NewText())});
  });
  SleepUpTo(moving.cluster, 1000);
  MoveKey(moving.cluster, keys[1], 1);
  moving.transactions.Start(7, {Append(keys[1], moving.cluster.NewText())});
  moving.transactions.AwaitClient(
      7, "the key has moved to group 101, and the transactions that need group 102 must abort");
  moving.cluster.RestartGroup(2);
  moving.transactions.End(shardkv_rules::kTransactionsEnd, kNoMoreMoves);
  moving.transactions.CheckAll(0);
  CheckShardsMove(moving.cluster, shardkv_rules::kMovesWithTransactions);
}

LAB_TEST(Shard4D, UnheardAnswer, 4, "The coordinator loses its shards before its reply arrives") {
  Moving moving(world, 3, kSlowSave);
  for (int key = 0; key < 4; ++key) MoveKey(moving.cluster, KeyOf(key), 0);
  for (int round = 0; round < 6; ++round) {
    const int other = 1 - round % 2;
    for (int group = 0; group < 2; ++group) moving.cluster.SetHears(1, group, false);
    // The first shard may leave in the middle of the transaction, and the others follow.
    MoveKey(moving.cluster, KeyOf(3), other);
    SleepUpTo(moving.cluster, 100);
    moving.transactions.Start(1, moving.Work(2, 3));
    SleepUpTo(moving.cluster, 20);
    for (int key = 0; key < 3; ++key) MoveKey(moving.cluster, KeyOf(key), other);
    SleepUpTo(moving.cluster, 500);
    moving.transactions.Run(2, moving.Work(2, 4));
    for (int group = 0; group < 2; ++group) moving.cluster.SetHears(1, group, true);
    moving.transactions.AwaitClient(1, "replies can reach the client again");
  }
  moving.transactions.CheckAll(0);
  CheckShardsMove(moving.cluster, shardkv_rules::kMovesWithTransactions);
}

LAB_TEST(Shard4D, LateMessages, 2, "Duplicate messages arrive after shards have moved") {
  Moving moving(world, 4);
  GroupMail mail(moving.cluster, GroupMail::Senders::kGroupsAndClerks);
  {
    const Meanwhile late([&] {
      SleepUpTo(moving.cluster, 300);
      mail.DeliverCopies(30);
    });
    moving.BeginMixedWork(3, 100);
    for (int i = 0; i < 7; ++i) {
      moving.MoveOne();
      SleepUpTo(moving.cluster, 400);
    }
    moving.transactions.End(shardkv_rules::kTransactionProgress, kNoMoreMoves);
  }
  moving.transactions.CheckAll(0);
  CheckShardsMove(moving.cluster, shardkv_rules::kMovesWithTransactions);
}

LAB_TEST(Shard4D, Elder, 5, "Small transactions do not starve a large one") {
  Moving moving(world, 12, kSlowSave);
  const std::vector<std::string> left = KeysOf(moving.cluster, 0);
  const std::vector<std::string> right = KeysOf(moving.cluster, 1);
  // Two clients share two keys. So these are nearly always locked, and never all of them are free.
  moving.transactions.Begin(1, 10, [&](int client) {
    const size_t pair = static_cast<size_t>(client) % 5;
    moving.transactions.Try(client, {Append(left[pair], moving.cluster.NewText()),
                                     Append(right[pair], moving.cluster.NewText())});
  });
  // The second transaction meets groups that have refused many others.
  for (const int64_t millis : {200, 600}) {
    SleepMillis(millis);
    moving.transactions.Start(11, moving.Work(kKeys, kKeys));
    moving.transactions.AwaitClient(11, "all competing transactions started much later",
                                    shardkv_rules::kNoStarvation);
  }
  moving.transactions.End(shardkv_rules::kTransactionsEnd, "no new transactions begin");
  moving.transactions.CheckAll(0);
}

// Client 1 leaves a key of group 101 locked, and group 100 loses power before the decision. Client 2
// asks for that key again and again. It is older than client 3, but does not need its keys.
LAB_TEST(Shard4D, OtherKeys, 2, "A waiting transaction blocks only its own keys") {
  Moving moving(world, 4);
  GroupMail mail(moving.cluster, GroupMail::Senders::kGroupsAndClerks);
  std::vector<std::string> others = KeysOf(moving.cluster, 1);
  const std::string locked = others[others.size() / 2];
  std::erase(others, locked);
  const std::string first = KeysOf(moving.cluster, 0).front();
  const auto append = [&](const std::string& key) { return Append(key, moving.cluster.NewText()); };
  moving.transactions.Run(1, {append(first), append(locked)});
  mail.Hold([](const labrpc::Call& call) { return call.state == labrpc::Call::State::kReplySent; });
  moving.transactions.Start(1, {append(first), append(locked)});
  SleepMillis(30);
  moving.cluster.NewClerk(1);
  moving.cluster.CrashGroup(0);
  mail.StopHolding();
  moving.transactions.Start(2, {append(locked)});
  SleepMillis(300);
  for (const std::string& key : others) {
    moving.transactions.Start(3, {append(key)});
    moving.transactions.AwaitClient(3, "no other transaction needs its shard",
                                    shardkv_rules::kOtherKeys);
  }
  moving.cluster.RestartGroup(0);
  mail.Deliver();
  moving.transactions.AwaitClient(2, "all servers are up and connected again");
  moving.transactions.CheckAll(0);
}

LAB_TEST(Shard4D, ClientGone, 2, "Clients crash while waiting for locked keys") {
  Moving moving(world, 5);
  moving.BeginWork(1, 3, 1);
  for (int i = 0; i < 8; ++i) {
    moving.transactions.Start(4, moving.Work(4, 4));
    SleepUpTo(moving.cluster, 40);
    moving.cluster.NewClerk(4);
  }
  moving.transactions.End(shardkv_rules::kTransactionsEnd,
                          "the client that needed all keys has crashed");
  moving.transactions.CheckAll(0);
}

LAB_TEST(Shard4D, Swarm, 3, "All faults at once, and shards move") {
  RunTransactionSwarm(
      world,
      {.groups = 2, .clients = 5, .seconds = 8, .max_raft_state = 1000, .moves_shards = true});
}

LAB_TEST(Shard4D, Windows, 3, "A message arrives while a lock is released") {
  Moving moving(world, 2);
  ShardCluster& cluster = moving.cluster;
  moving.transactions.Run(0, moving.Work(2, 2));
  const auto play = [&] {
    moving.transactions.Start(1, moving.Work(2, 2));
    MoveKey(cluster, KeyOf(0), 1 - OwnerOf(cluster, KeyOf(0)));
    SleepMillis(200);
  };
  const auto after = [&] {
    cluster.group(0).HealAll();
    moving.transactions.AwaitClient(1, kNoMoreMoves);
  };
  Sweep(cluster.group(0))
      .Run({{.about = "a shard moves during a transaction",
             .play = play,
             .after = after,
             .allows = AllKinds}},
           12);
  moving.transactions.CheckAll(0);
  CheckShardsMove(moving.cluster, shardkv_rules::kMovesWithTransactions);
}

}  // namespace
}  // namespace tests
