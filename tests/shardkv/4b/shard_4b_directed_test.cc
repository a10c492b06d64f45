// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: shards that move while groups are down, restart, or cannot reach each other.

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

// After a restart, a group has a leader but gets no requests from clients. The leader must still
// continue the moves, with an entry of its own (section 8).
LAB_TEST(Shard4B, IdleClients, 2, "Moves finish while clients are idle") {
  ShardCluster cluster(world, {.groups = 2, .controllers = 1, .max_raft_state = SomeLimit(world)});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  cluster.CrashGroup(0);
  cluster.RestartGroup(0);
  cluster.Join({1});
  SleepUntilMoved();
  for (int group = 0; group < 2; ++group) {
    cluster.CrashGroup(group);
    cluster.RestartGroup(group);
  }
  cluster.Leave({0});
  SleepUntilMoved();
  cluster.CrashGroup(0);
  keys.CheckAndAppend();
  cluster.RestartGroup(0);
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
}

// The groups cannot reach each other, so the move has begun on both sides and cannot end. This
// state must be on the disks, in the log or in a snapshot.
LAB_TEST(Shard4B, RestartInTheMiddle, 2, "Both groups restart in the middle of a move") {
  ShardCluster cluster(world, {.groups = 2, .clients = 4, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  for (int round = 0; round < 2; ++round) {
    const std::string key = KeyOf(0);
    const int owner = OwnerOf(cluster, key);
    for (int client = 1; client < cluster.clients(); ++client) cluster.Get(client, key);
    cluster.SetLinks(0, 1, false);
    MoveKey(cluster, key, 1 - owner);
    SleepUpTo(cluster, 600);
    const bool both = cluster.chance().Chance(1, 2, "both");
    for (int group = 0; group < 2; ++group) {
      if (!both && group != owner) continue;
      cluster.CrashGroup(group);
      cluster.RestartGroup(group);
    }
    // Clients know only the old owner, which no longer serves the shard.
    std::vector<std::shared_ptr<const KvClients::Pending>> reads;
    for (int client = 1; client < cluster.clients(); ++client) {
      reads.push_back(cluster.Begin(client, OperationKind::kGet, key));
    }
    SleepUpTo(cluster, 1500);
    cluster.SetLinks(0, 1, true);
    keys.Append(key);
    keys.Check(key);
    for (const auto& read : reads) {
      cluster.AwaitDone(*read, kvraft_rules::kProgress,
                        "all groups are up and can reach each other");
    }
  }
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// The old owner does not learn of the new configuration and serves the shard as before. This is
// correct, because the new owner cannot have the shard yet.
LAB_TEST(Shard4B, SlowOldOwner, 1, "Late writes to the old owner move, too") {
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  for (int round = 0; round < 3; ++round) {
    keys.Check(key);
    cluster.SetControllerLinks(owner, false);
    MoveKey(cluster, key, 1 - owner);
    SleepUpTo(cluster, 500);
    const std::string text = cluster.NewText();
    const auto append = cluster.Begin(kMain, OperationKind::kAppend, key, text);
    SleepMillis(500);
    cluster.SetControllerLinks(owner, true);
    cluster.AwaitDone(*append, kvraft_rules::kProgress,
                      "all groups are up and can reach the controller");
    keys.Appended(key, text);
    keys.Check(key);
    owner = 1 - owner;
  }
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// Shards move in both directions, and change faster than they can move.
LAB_TEST(Shard4B, BackAndForth, 1, "Two groups exchange shards") {
  ShardCluster cluster(world,
                       {.groups = 2, .clients = 1 + kKeys, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  Workers workers(cluster, {.pause = absl::Milliseconds(20), .shared_keys = true});
  std::vector<std::string> moving = {KeyOf(0), KeyOf(1), KeyOf(2)};
  std::vector<int> owners;
  for (const std::string& key : moving) owners.push_back(OwnerOf(cluster, key));
  for (int change = 0; change < 18; ++change) {
    const size_t which = static_cast<size_t>(change) % moving.size();
    owners[which] = 1 - owners[which];
    MoveKey(cluster, moving[which], owners[which]);
    if (cluster.chance().Chance(1, 2, "wait")) SleepUpTo(cluster, 300);
  }
  workers.Stop(shardkv_rules::kCatchUp);
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// A group is down while several changes give it shards and take them away again. The other groups
// wait for it where they must.
LAB_TEST(Shard4B, AwayForLong, 1, "A group is down for several configurations") {
  ShardCluster cluster(world, {.clients = 1 + kKeys, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1, 2});
  Keys keys(cluster, 2 * kKeys);
  const int away = static_cast<int>(cluster.chance().Choose(3, "away"));
  const int other = (away + 1) % 3;
  const int third = (away + 2) % 3;
  SleepUpTo(cluster, 1000);
  cluster.CrashGroup(away);
  // One of its shards moves away and comes back. A shard of another group passes through it. All
  // other shards move back and forth.
  const std::string own = KeysOf(cluster, away).back();
  const std::string foreign = KeysOf(cluster, other).back();
  MoveKey(cluster, own, other);
  MoveKey(cluster, foreign, away);
  SleepUpTo(cluster, 500);
  MoveKey(cluster, own, away);
  MoveKey(cluster, foreign, third);
  SleepUpTo(cluster, 500);
  cluster.Leave({other});
  cluster.Join({other});
  cluster.Leave({away});
  SleepUpTo(cluster, 1000);
  cluster.Join({away});
  MoveKey(cluster, own, third);
  SleepMillis(1000);
  cluster.RestartGroup(away);
  keys.CheckAndAppend();
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// Groups of one, three and five servers.
LAB_TEST(Shard4B, AnySize, 1, "Groups of any size") {
  ShardCluster cluster(world, {.sizes = {1, 3, 5}, .max_raft_state = SomeLimit(world)});
  cluster.Join({0});
  Keys keys(cluster, 2 * kKeys);
  cluster.Join({2});
  cluster.group(2).Crash(static_cast<int>(cluster.chance().Choose(5, "minority")));
  cluster.group(2).Crash(static_cast<int>(cluster.chance().Choose(5, "minority")));
  cluster.Join({1});
  keys.CheckAndAppend();
  cluster.Leave({1});
  cluster.CrashGroup(0);
  SleepMillis(300);
  cluster.RestartGroup(0);
  keys.CheckAndAppend();
  cluster.Leave({0});
  cluster.RestartGroup(2);
  keys.CheckAndAppend();
  cluster.Join({0});
  cluster.Leave({2});
  keys.CheckAndAppend();
  // The single server leads again after its restart, so it takes every old request.
  cluster.RestartAndRepeatRequests(cluster.group(0));
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// ---- Shards without an owner. ----

// After the last group has left, no group may answer. The shards stay at their last owner.
LAB_TEST(Shard4B, NobodysShards, 1, "All groups leave, and one joins") {
  ShardCluster cluster(world, {.clients = 2, .controllers = 1, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  cluster.Leave({1});
  keys.CheckAndAppend();
  int last = 0;
  for (int round = 0; round < 2; ++round) {
    cluster.Leave({last});
    sim::SleepFor(shardkv_rules::kOwnShards.time());  // until the group knows
    const sim::Nanos began = world.now();
    const auto get = cluster.Begin(1, OperationKind::kGet, KeyOf(round));
    SleepMillis(1000);
    if (get->done) {
      cluster.Fail(
          shardkv_rules::kOwnShards,
          absl::StrFormat("client 1's Get(\"%s\") returned, although all groups left more than %s "
                          "ago: a group must not serve shards that it no longer owns",
                          KeyOf(round), shardkv_rules::kOwnShards.Shown()),
          cluster.DiagnoseResults(
              {{"the operation", cluster.NodeOf(1), began, world.now(), KeyOf(round)}}));
    }
    if (cluster.chance().Chance(1, 2, "restart")) {
      cluster.CrashGroup(last);
      cluster.RestartGroup(last);
    }
    last = (last + static_cast<int>(cluster.chance().Choose(3, "next"))) % 3;
    cluster.Join({last});
    cluster.AwaitDone(*get, kvraft_rules::kProgress, "a group has joined again");
    keys.CheckAndAppend();
  }
  // Now all shards are without an owner, but only for a moment.
  cluster.Leave({last});
  cluster.Join({0, 1, 2});
  keys.CheckAndAppend();
  cluster.Leave({0, 1, 2});
  cluster.Join({1});
  keys.CheckAndAppend();
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// ---- Misled clients. ----

// From MIT's labs of 2024. Another controller claims that group 0 has all shards. The misled clients
// need not get any result: a request may carry facts of that controller, such as the number of a
// configuration, which the group finds wrong.
LAB_TEST(Shard4B, Rejection, 1, "A group rejects keys that it does not own") {
  ShardCluster cluster(world, {.groups = 2,
                               .clients = 1 + 2 * kKeys,
                               .misled = 2 * kKeys,
                               .controllers = 1,
                               .max_raft_state = 4000});
  cluster.Join({0, 1});
  cluster.Join({0}, cluster.MisledControl());
  Keys keys(cluster, kKeys);
  const Config config = cluster.Query();
  std::vector<std::shared_ptr<const KvClients::Pending>> asked;
  for (int key = 0; key < kKeys; ++key) {
    asked.push_back(cluster.Begin(1 + key, OperationKind::kGet, KeyOf(key)));
    // Other keys on the same shards.
    asked.push_back(
        cluster.Begin(1 + kKeys + key, OperationKind::kPut, KeyOf(kKeys + key), cluster.NewText()));
  }
  const auto count = [&] {
    return std::ranges::count_if(asked, [](const auto& one) { return one->done; });
  };
  for (int64_t before = -1; count() != before;) {
    before = count();
    sim::SleepFor(shardkv_rules::kOwnShards.time(1));
  }
  for (size_t i = 0; i < asked.size(); ++i) {
    const int key = static_cast<int>(i / 2);
    const bool is_there =
        config.shards[static_cast<size_t>(ShardOf(KeyOf(key)))] == ShardCluster::GidOf(0);
    if (is_there || !asked[i]->done) continue;
    cluster.Fail(shardkv_rules::kOwnShards,
                 absl::StrFormat("a client that believes group 100 owns all shards got a result "
                                 "for the key \"%s\" in shard %d",
                                 KeyOf(key), ShardOf(KeyOf(key))),
                 cluster.DiagnoseResults(
                     {{"that operation", cluster.NodeOf(1 + key + (i % 2 == 0 ? 0 : kKeys)), 0,
                       sim::kNever, KeyOf(key)}}),
                 {.advice = "Group 100 must reject requests for shards that the controller does "
                            "not assign to it."});
  }
  keys.CheckAndAppend();
  // Both controllers now have the same configuration, with the same number. Most clerks then get their
  // results, and the history shows whether a write that was rejected before takes effect.
  cluster.Leave({1});
  cluster.Move(0, ShardCluster::GidOf(0), cluster.MisledControl());
  cluster.AwaitProgress(absl::Seconds(5), [&] { return count() == std::ssize(asked); });
  for (int client = 1; client < cluster.clients(); ++client) cluster.NewClerk(client);
  cluster.ReadAllKeys(kMain);
  cluster.RestartAndReadOnSomeSeeds(kMain);
}

}  // namespace
}  // namespace tests
