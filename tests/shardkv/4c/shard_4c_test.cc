// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4C: transactions on keys of several groups.

#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/raft/scenarios.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_mix.h"
#include "tests/shardkv/transactions.h"

namespace tests {
namespace {

// How long clients work in the tests without faults. Their transactions meet all the time.
constexpr int kWorkMillis = 150;

// Two groups, and a key of each.
struct Two {
  Two(sim::World& world, int clients)
      : cluster(world, {.groups = 2, .clients = clients, .max_raft_state = 4000}),
        transactions(cluster) {
    cluster.Join({0, 1});
    x = KeysOf(cluster, 0).front();
    y = KeysOf(cluster, 1).front();
  }
  // So that clients work from their first moment on, however long the elections take.
  void AwaitService() { transactions.Run(0, {Get(x), Get(y)}); }

  ShardCluster cluster;
  Transactions transactions;
  std::string x;
  std::string y;
};

LAB_TEST(Shard4C, TwoGroups, 1, "One transaction writes to two groups, and another reads") {
  Two two(world, 1);
  const std::string text = two.cluster.NewText();
  two.transactions.Run(0, {Append(two.x, text), Append(two.y, text), Get(two.x)});
  two.transactions.Run(0, {Get(two.x), Get(two.y)});
  // A group alone needs no other one. A client may hear a decision before the groups do, so the
  // first write waits until the key is free.
  two.transactions.Run(0, {Append(two.x, two.cluster.NewText())});
  two.cluster.CrashGroup(1);
  two.transactions.Run(0, {Get(two.x), Append(two.x, two.cluster.NewText())});
  two.cluster.RestartGroup(1);
  two.transactions.CheckAll(0);

  // The first group could do its step, but the check at the second group does not hold.
  const std::string refused = two.cluster.NewText();
  const Steps steps = {Put(two.x, refused), Check(two.y, two.cluster.NewText())};
  const bool is_refused = two.transactions.Run(0, steps).refused_by.has_value();
  const bool is_half_done =
      is_refused && two.transactions.Run(0, {Get(two.x)}).seen == std::vector{refused};
  if (is_refused) sim::CountOccasion(shardkv_rules::kCommitsAtomically, /*is_done=*/!is_half_done);
  if (is_half_done) {
    two.transactions.Fail(
        shardkv_rules::kCommitsAtomically, "the test saw no atomic commit across two groups",
        {.advice = "Group 101 rejected a transaction, but group 100 executed its Put."});
  }
  two.transactions.CheckHistory();
}

LAB_TEST(Shard4C, AllOrNothing, 2, "No client sees a partial transaction") {
  Two two(world, 3);
  two.AwaitService();
  two.transactions.Begin(1, 2, [&](int client) {
    if (client == 2) return (void)two.transactions.Try(client, {Get(two.x), Get(two.y)});
    two.transactions.Try(
        client, {Append(two.x, two.cluster.NewText()), Append(two.y, two.cluster.NewText())});
  });
  SleepMillis(kWorkMillis);
  two.transactions.End(shardkv_rules::kTransactionsEnd, "all servers are up and connected");
  two.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, WriteSkew, 2, "Two clients read each other's key") {
  Two two(world, 3);
  for (int i = 0; i < 10; ++i) {
    two.transactions.Start(1, {Get(two.x), Append(two.y, two.cluster.NewText())});
    two.transactions.Start(2, {Get(two.y), Append(two.x, two.cluster.NewText())});
    for (const int client : {1, 2}) {
      two.transactions.AwaitClient(client, "all servers are up and connected");
    }
  }
  two.transactions.CheckAll(0);
}

// Client 1 only looks at x, and writes y. The test holds up its step on y. Meanwhile client 2 writes
// x and looks at y: in one transaction, or in two plain operations. One must see the other's write.
// The bits of `round` choose the kinds of the steps.
void RunSkew(Two& two, GroupMail& mail, int round) {
  const bool checks = (round & 1) != 0;
  const bool keys_exist = (round & 2) != 0;
  const bool is_plain = round >= 4;
  const bool puts = round >= 8;
  const std::string x = absl::StrCat(two.x, round);
  const std::string y = absl::StrCat(two.y, round);
  const std::string old = keys_exist ? two.cluster.NewText() : "";
  if (keys_exist) two.transactions.Run(0, {Append(x, old), Append(y, old)});
  const auto look = [&](const std::string& key) { return checks ? Check(key, old) : Get(key); };
  const shardkv::Step write_x = (puts ? Put : Append)(x, two.cluster.NewText());
  mail.Hold([](const labrpc::Call&) { return true; });
  two.transactions.Start(1, {look(x), Append(y, two.cluster.NewText())});
  if (is_plain) {
    SleepMillis(10);
    two.transactions.StartOperations(2, {write_x, Get(y)});
  } else {
    two.transactions.Start(2, {look(y), write_x});
  }
  SleepMillis(15);
  mail.StopHolding();
  mail.Deliver();
  for (const int client : {1, 2}) {
    two.transactions.AwaitClient(client, "all servers are up and connected");
  }
}

LAB_TEST(Shard4C, UnwrittenKeys, 2, "Keys that are only read or checked, even missing ones") {
  Two two(world, 3);
  GroupMail mail(two.cluster, GroupMail::Senders::kGroupsAndClerks);
  for (const int client : {1, 2}) two.transactions.Run(client, {Get(two.x), Get(two.y)});
  // Only a search decides a history with a plain Put, so such a history must be short.
  const bool puts = two.cluster.chance().Chance(1, 3, "plain-put");
  const int first =
      puts ? 8 + 2 * static_cast<int>(two.cluster.chance().Choose(2, "keys-exist")) : 0;
  for (int round = first; round < first + (puts ? 2 : 8); ++round) RunSkew(two, mail, round);
  two.transactions.CheckHistory();
}

using Table = std::map<std::string, std::string>;

// Draws `count` steps on these keys. Most transactions are not refused. Changes the table as the transaction must.
Steps AnySteps(ShardCluster& cluster, const std::vector<std::string>& keys, uint64_t count,
               Table& table) {
  sim::Choices& chance = cluster.chance();
  Steps steps;
  Table after = table;
  bool is_refused = false;
  for (uint64_t left = count; left > 0; --left) {
    const std::string& key = keys[chance.Choose(keys.size(), "key")];
    const auto kind = static_cast<shardkv::Step::Kind>(chance.Choose(4, "kind"));
    std::string text = chance.Chance(1, 4, "empty") ? "" : cluster.NewText();
    if (chance.Chance(1, 8, "any-bytes")) text += kUnusualBytes;
    if (kind == shardkv::Step::Kind::kGet) text = "";
    if (kind == shardkv::Step::Kind::kPut) after[key] = text;
    if (kind == shardkv::Step::Kind::kAppend) after[key] += text;
    if (kind == shardkv::Step::Kind::kCheck) {
      if (!chance.Chance(1, 2 + count / 2, "fails")) text = after[key];
      is_refused |= text != after[key];
    }
    steps.push_back({kind, key, text});
  }
  if (!is_refused) table = after;
  return steps;
}

LAB_TEST(Shard4C, AnySteps, 2, "One client: random steps, empty values and missing keys") {
  Two two(world, 1);
  Table table;
  for (int i = 0; i < 15; ++i) {
    // New keys come again and again. Two of them share a shard, and differ only behind a zero byte.
    const std::string age = absl::StrCat(i / 5);
    std::vector<std::string> keys = {two.x + age, absl::StrCat(two.x, age).append(kUnusualBytes),
                                     two.y + age};
    const bool is_large = i % 5 == 3;
    for (int key = 0; is_large && key < 2 * kKeys; ++key) keys.push_back(KeyOf(key) + "w");
    const uint64_t count = is_large ? 20 + two.cluster.chance().Choose(60, "steps")
                                    : 1 + two.cluster.chance().Choose(8, "steps");
    two.transactions.RunAlone(0, AnySteps(two.cluster, keys, count, table));
    if (i % 5 == 4) two.transactions.RunAlone(0, {Get(keys[0]), Get(keys[1]), Get(keys[2])});
  }
  two.cluster.RestartOnSomeSeeds();
  for (const auto& [key, value] : table) two.transactions.RunAlone(0, {Get(key)});
}

LAB_TEST(Shard4C, Refused, 2, "A failed check rejects the transaction") {
  Two two(world, 1);
  const std::string before = two.cluster.NewText();
  two.transactions.Run(0, {Check(two.y, ""), Put(two.y, before)});
  for (int i = 0; i < 10; ++i) {
    const std::string text = two.cluster.NewText();
    const shardkv::Outcome outcome =
        two.transactions.Run(0, {Append(two.x, text), Get(two.y), Check(two.y, text)});
    if (outcome.refused_by == 2) continue;
    two.transactions.Fail(shardkv_rules::kOutcome,
                          absl::StrFormat("a transaction checks that key %s is %s, but it is %s",
                                          two.y, text, before),
                          {.advice = "The third step must reject the transaction."});
  }
  two.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, PlainOperations, 2, "Plain operations between transactions") {
  Two two(world, 9);
  two.AwaitService();
  two.transactions.Begin(1, 8, [&](int client) {
    const std::string& key = client % 4 < 2 ? two.x : two.y;
    if (client > 4) {
      two.transactions.Operate(client,
                               client % 2 == 0 ? Get(key) : Append(key, two.cluster.NewText()));
    } else {
      two.transactions.Try(client, {Get(two.x), Append(two.y, two.cluster.NewText()),
                                    Append(two.x, two.cluster.NewText())});
    }
    SleepUpTo(two.cluster, 20);
  });
  SleepMillis(kWorkMillis);
  two.transactions.End(shardkv_rules::kTransactionsEnd, "all servers are up and connected");
  two.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, HalfDone, 2, "One group has finished a transaction, and another one has not") {
  constexpr char kConnected[] = "the groups are connected again";
  Two two(world, 4);
  two.transactions.Begin(2, 2, [&](int client) {
    two.transactions.Operate(client, Get(client == 2 ? two.x : two.y));
    two.transactions.Operate(client, Get(client == 2 ? two.y : two.x));
  });
  for (int i = 0; i < 12; ++i) {
    two.transactions.Start(
        1, {Append(two.x, two.cluster.NewText()), Append(two.y, two.cluster.NewText())});
    sim::SleepFor(
        absl::Microseconds(static_cast<int64_t>(two.cluster.chance().Choose(4000, "moment"))));
    two.cluster.SetLinks(0, 1, false);
    two.cluster.SetClientLinks(1, 1, false);  // the clerk may coordinate
    SleepMillis(20);
    two.cluster.SetLinks(0, 1, true);
    two.cluster.SetClientLinks(1, 1, true);
    two.transactions.AwaitClient(1, kConnected);
  }
  two.transactions.End(shardkv_rules::kTransactionsEnd, kConnected);
  two.transactions.CheckAll(0);
}

// Accounts hold an amount and a text that makes each value unique.
int64_t AmountOf(const std::string& value) {
  int64_t amount = 0;
  return absl::SimpleAtoi(value.substr(0, value.find(' ')), &amount) ? amount : 0;
}

LAB_TEST(Shard4C, Transfers, 2, "Transfers between accounts preserve the total") {
  Two two(world, 5);
  const auto value = [&](int64_t amount) {
    return absl::StrCat(amount, " ", two.cluster.NewText());
  };
  two.transactions.Run(
      0, {Check(two.x, ""), Check(two.y, ""), Put(two.x, value(100)), Put(two.y, value(100))});
  two.transactions.Begin(1, 4, [&](int client) {
    const auto read = two.transactions.Try(client, {Get(two.x), Get(two.y)});
    if (!read.has_value()) return;
    const int64_t amount = client;
    two.transactions.Try(client, {Check(two.x, read->seen[0]), Check(two.y, read->seen[1]),
                                  Put(two.x, value(AmountOf(read->seen[0]) - amount)),
                                  Put(two.y, value(AmountOf(read->seen[1]) + amount))});
    SleepUpTo(two.cluster, 20);
  });
  SleepMillis(kWorkMillis);
  two.transactions.End(shardkv_rules::kTransactionsEnd, "all servers are up and connected");
  two.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, CrossingLocks, 2, "Ten clients lock four keys in any order") {
  Two two(world, 11);
  two.AwaitService();
  const std::vector<std::string> keys = {KeysOf(two.cluster, 0)[0], KeysOf(two.cluster, 0)[1],
                                         KeysOf(two.cluster, 1)[0], KeysOf(two.cluster, 1)[1]};
  TransactionMix mix(two.cluster, two.transactions, keys);
  two.transactions.Begin(1, 10, [&](int client) {
    mix.RunOne(client);
    SleepUpTo(two.cluster, 20);
  });
  SleepMillis(kWorkMillis);
  two.transactions.End(shardkv_rules::kTransactionsEnd, "no new transactions begin");
  two.transactions.CheckAll(0);
}

LAB_TEST(Shard4C, Windows, 1, "A message arrives while a lock is released") {
  Two two(world, 2);
  Cluster& servers = two.cluster.group(0);
  two.AwaitService();
  two.transactions.Run(1, {Get(two.x)});
  const auto begin = [&](int client, int server) {
    const std::string text = two.cluster.NewText();
    servers.ConnectClient(two.cluster.NodeOf(client), {server});
    two.transactions.Start(client, {Append(two.x, text), Append(two.y, text)});
  };
  const auto finish = [&] {
    for (const int client : {0, 1}) servers.ConnectClientToAll(two.cluster.NodeOf(client));
    for (const int client : {0, 1})
      two.transactions.AwaitClient(client, "all servers are up and connected");
  };
  SweepService(servers, {begin, finish}, 6);
  two.transactions.CheckAll(0);
}

}  // namespace
}  // namespace tests
