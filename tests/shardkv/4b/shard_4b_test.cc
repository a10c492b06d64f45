// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: the sharded key/value service. These are MIT's tests, with both challenges. At the end of
// each test the whole history must be linearizable.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "shardkv/config.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

LAB_TEST(Shard4B, StaticShards, 3, "Each group serves its shards, and no others") {
  ShardCluster cluster(world, {.clients = 1 + kKeys});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  keys.Check();
  cluster.CrashGroup(1);
  cluster.CheckLogSizes();
  std::vector<std::shared_ptr<const KvClients::Pending>> gets;
  for (int key = 0; key < kKeys; ++key) {
    gets.push_back(cluster.Begin(1 + key, OperationKind::kGet, KeyOf(key)));
  }
  const auto count = [&] {
    return std::ranges::count_if(gets, [](const auto& get) { return get->done; });
  };
  for (int64_t before = -1; count() != before;) {
    before = count();
    sim::SleepFor(shardkv_rules::kOwnShards.time(1));
  }
  if (count() != 5) {
    cluster.Fail(
        shardkv_rules::kOwnShards,
        absl::StrFormat("%d of 10 reads returned while one of two groups was down", count()),
        {.advice = "Expected 5, since each group has half of the shards and serves no others."});
  }
  cluster.RestartGroup(1);
  for (const auto& get : gets) {
    cluster.AwaitDone(*get, kvraft_rules::kProgressSoon, "all groups are up again");
  }
  keys.Check();
}

LAB_TEST(Shard4B, JoinLeave, 5, "Shards move with their keys") {
  ShardCluster cluster(world, {});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  keys.Check();
  cluster.Join({1});
  keys.CheckAndAppend();
  cluster.Leave({0});
  keys.CheckAndAppend();
  SleepUntilMoved();
  cluster.CheckLogSizes();
  cluster.CrashGroup(0);
  keys.Check();
}

// When one group is alone at the end, it has received shards from seven others in one change. Most
// groups have a single server, which keeps the run cheap.
LAB_TEST(Shard4B, ManyGroups, 2, "Shards move among eight groups") {
  constexpr int kGroups = 8;
  ShardCluster cluster(world, {.groups = kGroups,
                               .sizes = {3, 1, 1, 1, 1, 1, 1, 1},
                               .controllers = 1,
                               .reliable = VariantOfSeed(world, 2) == 1,
                               .max_raft_state = SomeLimit(world)});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  for (const std::vector<int>& joining : {std::vector{1, 2, 3, 4, 5}, {6}, {7}}) {
    cluster.Join(joining);
    keys.CheckAndAppend();
  }
  const int last = static_cast<int>(cluster.chance().Choose(kGroups, "last-group"));
  std::vector<int> leaving;
  for (int steps = 1; steps < kGroups; ++steps) leaving.push_back((last + steps) % kGroups);
  cluster.Leave(leaving);
  keys.CheckAndAppend();
  keys.Check();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Snapshot, 5, "Groups restart from snapshots, with their shards") {
  ShardCluster cluster(world, {.max_raft_state = 1000});
  cluster.Join({0});
  Keys keys(cluster, 3 * kKeys);
  keys.Check();
  cluster.Join({1});
  cluster.Join({2});
  cluster.Leave({0});
  keys.CheckAndAppend();
  cluster.Leave({1});
  cluster.Join({0});
  keys.CheckAndAppend();
  SleepMillis(1000);
  keys.Check();
  SleepMillis(1000);
  cluster.CheckLogSizes();
  for (int group = 0; group < 3; ++group) cluster.CrashGroup(group);
  for (int group = 0; group < 3; ++group) cluster.RestartGroup(group);
  keys.Check();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, MissChange, 5, "Servers miss several configuration changes") {
  ShardCluster cluster(world, {.max_raft_state = 1000});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  keys.Check();
  const auto crash = [&](int server) {
    for (int group = 0; group < 3; ++group) cluster.group(group).Crash(server);
  };
  const auto restart = [&](int server) {
    for (int group = 0; group < 3; ++group) cluster.group(group).RestartAndConnect(server);
  };
  cluster.Join({1});
  crash(0);
  cluster.Join({2});
  cluster.Leave({1});
  cluster.Leave({0});
  keys.CheckAndAppend();
  cluster.Join({1});
  keys.CheckAndAppend();
  restart(0);
  keys.CheckAndAppend();
  SleepMillis(2000);
  crash(1);
  cluster.Join({0});
  cluster.Leave({2});
  keys.CheckAndAppend();
  restart(1);
  keys.Check();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Concurrent1, 5, "Clients write while shards move and groups crash") {
  ShardCluster cluster(world, {.clients = 1 + kKeys, .max_raft_state = 100});
  cluster.Join({0});
  Workers workers(cluster, {.pause = absl::Milliseconds(60)});
  auto trouble = std::make_optional<ControllerTrouble>(cluster);
  SleepMillis(150);
  cluster.Join({1});
  SleepMillis(500);
  cluster.Join({2});
  SleepMillis(500);
  cluster.Leave({0});
  cluster.CrashGroup(0);
  SleepMillis(100);
  cluster.CrashGroup(1);
  SleepMillis(100);
  cluster.CrashGroup(2);
  cluster.Leave({2});
  SleepMillis(100);
  for (int group = 0; group < 3; ++group) cluster.RestartGroup(group);
  SleepMillis(100);
  cluster.Join({0});
  cluster.Leave({1});
  SleepMillis(500);
  cluster.Join({1});
  SleepMillis(1000);
  trouble.reset();
  workers.Stop();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Concurrent2, 5, "All shards move repeatedly") {
  ShardCluster cluster(world, {.clients = 1 + kKeys});
  cluster.Join({1});
  cluster.Join({0});
  cluster.Join({2});
  Workers workers(cluster, {.pause = absl::Milliseconds(300)});
  auto trouble = std::make_optional<ControllerTrouble>(cluster);
  cluster.Leave({0});
  cluster.Leave({2});
  SleepMillis(3000);
  cluster.Join({0});
  cluster.Join({2});
  cluster.Leave({1});
  SleepMillis(3000);
  cluster.Join({1});
  cluster.Leave({0});
  cluster.Leave({2});
  SleepMillis(3000);
  cluster.CrashGroup(1);
  cluster.CrashGroup(2);
  SleepMillis(1000);
  cluster.RestartGroup(1);
  cluster.RestartGroup(2);
  SleepMillis(2000);
  trouble.reset();
  workers.Stop();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Concurrent3, 5, "All groups crash while configurations change") {
  ShardCluster cluster(world, {.clients = 1 + kKeys, .max_raft_state = 300});
  cluster.Join({0});
  Workers workers(cluster, {.pause = absl::Milliseconds(170)});
  auto trouble = std::make_optional<ControllerTrouble>(cluster);
  const auto pause = [&] {
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(900, "between-changes")));
  };
  const absl::Time end = sim::Now() + absl::Seconds(8);
  while (sim::Now() < end) {
    cluster.Join({2});
    cluster.Join({1});
    pause();
    for (int group = 0; group < 3; ++group) cluster.CrashGroup(group);
    for (int group = 0; group < 3; ++group) cluster.RestartGroup(group);
    pause();
    cluster.Leave({1});
    cluster.Leave({2});
    pause();
  }
  SleepMillis(2000);
  trouble.reset();
  workers.Stop();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Unreliable1, 4, "Shards move on an unreliable network") {
  ShardCluster cluster(world, {.reliable = false, .max_raft_state = 100});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  cluster.Join({1});
  cluster.Join({2});
  cluster.Leave({0});
  for (int round = 0; round < 2; ++round) keys.CheckAndAppend();
  cluster.Join({0});
  cluster.Leave({1});
  for (int round = 0; round < 2; ++round) keys.Check();
  CheckShardsMove(cluster);
}

// The body of Unreliable2 and Unreliable3.
void RunUnreliable(sim::World& world, bool shared_keys) {
  ShardCluster cluster(world, {.clients = 1 + kKeys, .reliable = false, .max_raft_state = 100});
  cluster.Join({0});
  Workers workers(cluster, {.pause = absl::Milliseconds(80), .shared_keys = shared_keys});
  auto trouble = std::make_optional<ControllerTrouble>(cluster);
  SleepMillis(150);
  cluster.Join({1});
  SleepMillis(500);
  cluster.Join({2});
  SleepMillis(500);
  cluster.Leave({0});
  SleepMillis(500);
  cluster.Leave({1});
  SleepMillis(500);
  cluster.Join({1});
  cluster.Join({0});
  SleepMillis(2000);
  cluster.network().SetReliable(true);
  trouble.reset();
  workers.Stop();
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Unreliable2, 5, "Clients write while messages are lost") {
  RunUnreliable(world, false);
}

LAB_TEST(Shard4B, Unreliable3, 5, "Clients write shared keys while messages are lost") {
  RunUnreliable(world, true);
}

LAB_TEST(Shard4B, Challenge1Delete, 5, "The old owner deletes a moved shard") {
  ShardCluster cluster(world, {.max_raft_state = 1});
  cluster.Join({0});
  Keys keys(cluster, static_cast<int>(shardkv_rules::kDeleteMoved.count(1)),
            static_cast<size_t>(shardkv_rules::kDeleteMoved.count(2)));
  keys.Check(3);
  for (int round = 0; round < 2; ++round) {
    cluster.Join({1});
    cluster.Leave({0});
    cluster.Join({2});
    SleepMillis(3000);
    keys.Check(3);
    cluster.Leave({1});
    cluster.Join({0});
    cluster.Leave({2});
    SleepMillis(3000);
    keys.Check(3);
  }
  cluster.Join({1});
  cluster.Join({2});
  for (int round = 0; round < 3; ++round) {
    SleepMillis(1000);
    keys.Check(3);
  }
  const int64_t allowed = shardkv_rules::kDeleteMoved.count();
  // The last moves may take as long as any move, and their deletions as long as any deletion.
  const absl::Time end =
      sim::Now() + shardkv_rules::kMoveEnds.time() + shardkv_rules::kDeleteEverywhere.time();
  for (; cluster.StoredBytes() > allowed && sim::Now() < end; SleepMillis(2000)) keys.Check(kKeys);
  const int64_t stored = cluster.StoredBytes();
  if (stored > allowed) {
    cluster.Fail(shardkv_rules::kDeleteMoved,
                 absl::StrFormat("the nine servers store %d bytes on disk", stored),
                 {.advice = absl::StrFormat("Expected at most %d.", allowed)});
  }
  keys.Check();
  CheckShardsMove(cluster);
}

// Reads and writes each key that the group has in this configuration.
void UseKeysOf(ShardCluster& cluster, const Config& config, int group) {
  for (int key = 0; key < kKeys; ++key) {
    if (config.shards[shardkv::ShardOf(KeyOf(key), 10)] != ShardCluster::GidOf(group)) continue;
    cluster.Get(kMain, KeyOf(key));
    const std::string text = cluster.NewText();
    cluster.Put(kMain, KeyOf(key), text);
    cluster.CheckValue(kMain, KeyOf(key), text);
  }
}

LAB_TEST(Shard4B, Challenge2Unaffected, 4, "Shards that do not move stay available") {
  ShardCluster cluster(world, {.reliable = false, .max_raft_state = 100});
  cluster.Join({0});
  Keys keys(cluster, kKeys);
  cluster.Join({1});
  const Config config = cluster.Query();
  SleepUntilMoved();
  cluster.CrashGroup(0);
  cluster.Leave({0});
  SleepMillis(1000);
  UseKeysOf(cluster, config, 1);
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Challenge2Partial, 4, "A shard is served as soon as it arrives") {
  ShardCluster cluster(world, {.reliable = false, .max_raft_state = 100});
  cluster.Join({0, 1, 2});
  SleepMillis(1000);
  Keys keys(cluster, kKeys);
  const Config config = cluster.Query();
  // A group that fetches shards in order may begin with the shards that do not come.
  const int down = cluster.chance().Chance(1, 2, "first-is-down") ? 0 : 2;
  cluster.CrashGroup(down);
  cluster.Leave({0, 2});
  SleepMillis(1000);
  UseKeysOf(cluster, config, 2 - down);
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Windows, 2, "A message arrives while a lock is released") {
  ShardCluster cluster(world, {.groups = 2, .sizes = {3, 1}, .clients = 2, .controllers = 1});
  cluster.Join({0});
  SweepKey(cluster, cluster.group(0), 12);
  cluster.Join({1});
  cluster.Leave({0});
  cluster.Get(0, "k");
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, LeadsAgain, 1, "A leader is re-elected after its entries are overwritten") {
  ShardCluster cluster(world, {.groups = 2, .sizes = {3, 1}, .clients = 3, .controllers = 1});
  cluster.Join({0});
  OverwriteRequestsOnKey(cluster, cluster.group(0));
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, ResultAtTimeout, 1, "A result arrives just as its request times out") {
  ShardCluster cluster(world, {.groups = 2, .sizes = {3, 1}, .clients = 2, .controllers = 1});
  cluster.Join({0});
  DelayResultsOnKey(cluster, cluster.group(0));
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, Crossings, 1, "Badly timed messages, and duplicates of old ones") {
  ShardCluster cluster(
      world, {.groups = 2, .sizes = {1, 1}, .clients = 2, .controllers = 1, .max_raft_state = 1});
  cluster.Join({0});
  CrossOnKey(cluster, cluster.group(0), /*text_size=*/1, /*plays=*/24);
  cluster.Join({1});
  cluster.Leave({0});
  cluster.Get(0, "k");
  CheckShardsMove(cluster);
}

}  // namespace
}  // namespace tests
