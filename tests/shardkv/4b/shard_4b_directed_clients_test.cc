// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: guarantees for clients while shards move. Each write is done once, a group needs no
// controller to serve, and shards that have moved take no space.

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/wire.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

// ---- Each write is done once, across moves. ----

// Waits until the main client reads the text that client 1 appends. That client does not hear `group`.
// But a clerk may need a reply before it sends a write. Such a clerk hears the group again.
void AwaitText(ShardCluster& cluster, const std::string& key, const std::string& text, int group,
               const ShardCluster::Pending& append) {
  for (const absl::Time end = sim::Now() + absl::Seconds(10); sim::Now() <= end; SleepMillis(20)) {
    if (cluster.Get(kMain, key).find(text) != std::string::npos) return;
  }
  cluster.SetHears(1, group, true);
  cluster.AwaitDone(append, kvraft_rules::kProgress,
                    "replies from the shard's owner can reach the client");
}

// A write is done, but its client gets no reply until the shard has moved, perhaps several times.
LAB_TEST(Shard4B, OnceAcrossMoves, 2, "A write takes effect once, even across moves") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  for (int round = 0; round < 4; ++round) {
    cluster.Get(1, key);
    cluster.SetHears(1, owner, false);
    const std::string text = cluster.NewText();
    const auto append = cluster.Begin(1, OperationKind::kAppend, key, text);
    AwaitText(cluster, key, text, owner, *append);
    keys.Appended(key, text);
    const int moves = 1 + static_cast<int>(cluster.chance().Choose(3, "moves"));
    for (int move = 1; move <= moves; ++move) {
      // Only the last owner can reach the client with a reply.
      cluster.SetHears(1, 1 - owner, move == moves);
      MoveKey(cluster, key, 1 - owner);
      owner = 1 - owner;
      SleepUpTo(cluster, 600);
      keys.Check(key);
      keys.Append(key);
    }
    cluster.SetHears(1, owner, true);
    cluster.AwaitDone(*append, kvraft_rules::kProgress,
                      "replies from the shard's owner can reach the client");
    cluster.SetHears(1, 1 - owner, true);
    keys.Check(key);
  }
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// A group remembers the latest writes of each client. When a shard moves in, it brings older
// records of the same client, which must not replace the newer ones.
LAB_TEST(Shard4B, OnceWhileOthersCome, 1, "An incoming shard does not erase newer client records") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string stays = KeysOf(cluster, 0).back();
  const std::string moves = KeysOf(cluster, 1).back();
  for (int round = 0; round < 3; ++round) {
    // First the client writes to the moving shard. Its write to the other shard then gets no reply.
    const std::string first = cluster.NewText();
    cluster.Append(1, moves, first);
    keys.Appended(moves, first);
    cluster.Get(1, stays);
    cluster.SetHears(1, 0, false);
    const std::string second = cluster.NewText();
    const auto append = cluster.Begin(1, OperationKind::kAppend, stays, second);
    AwaitText(cluster, stays, second, 0, *append);
    keys.Appended(stays, second);
    MoveKey(cluster, moves, 0);
    SleepMillis(500);
    keys.Check(moves);
    cluster.SetHears(1, 0, true);
    cluster.AwaitDone(*append, kvraft_rules::kProgress, "all groups are up and connected");
    keys.Check(stays);
    keys.Append(stays);
    keys.Check();
    MoveKey(cluster, moves, 1);
    keys.Check(moves);
  }
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// ---- The controller. ----

// A group needs no controller to serve its shards. (Clients can reach the controller all the time.)
LAB_TEST(Shard4B, WithoutController, 1, "Groups keep serving without the controller") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  for (int group = 0; group < 2; ++group) cluster.SetControllerLinks(group, false);
  for (int round = 0; round < 3; ++round) {
    SleepUpTo(cluster, 1000);
    keys.CheckAndAppend();
  }
  // Groups without a controller also serve their shards after a restart.
  for (int group = 0; group < 2; ++group) {
    cluster.CrashGroup(group);
    cluster.RestartGroup(group);
  }
  keys.CheckAndAppend();
  cluster.Leave({1});
  for (int group = 0; group < 2; ++group) cluster.SetControllerLinks(group, true);
  keys.CheckAndAppend();
  SleepUntilMoved();
  cluster.CrashGroup(1);
  keys.Check();
}

// Several clients change the configuration at once. Some of them restart meanwhile, and the
// controller's servers crash.
LAB_TEST(Shard4B, RivalMoves, 1, "Concurrent Moves send one shard to different groups") {
  constexpr int kControls = 4;
  ShardCluster cluster(
      world, {.clients = 1 + kKeys, .controls = 1 + kControls, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1, 2});
  Keys keys(cluster, kKeys);
  Workers workers(cluster, {.pause = absl::Milliseconds(50), .shared_keys = true});
  int working = kControls;
  int64_t begun = 0;
  int64_t returned = 0;
  for (int control = 1; control <= kControls; ++control) {
    sim::Go("control", [&, control] {
      for (int move = 0; move < 3; ++move) {
        ++begun;
        const auto done = cluster.TryMove(ShardOf(KeyOf(move)),
                                          ShardCluster::GidOf((control + move) % 3), control);
        returned += done.has_value();
        SleepUpTo(cluster, 400);
      }
      --working;
    });
  }
  for (int round = 0; round < 3; ++round) {
    SleepUpTo(cluster, 100);
    const int victim = cluster.controller().AwaitOneLeader();
    const int other = cluster.controller().After(victim);
    cluster.controller().Crash(victim);
    const bool no_majority = cluster.chance().Chance(1, 2, "no-majority");
    if (no_majority) cluster.controller().Crash(other);
    cluster.NewControl(1 + static_cast<int>(cluster.chance().Choose(kControls, "control")));
    SleepUpTo(cluster, 600);
    cluster.controller().RestartAndConnect(victim);
    if (no_majority) cluster.controller().RestartAndConnect(other);
  }
  for (int looks = 0;
       looks < shardkv_rules::kControlProgress.time() / absl::Milliseconds(50) && working > 0;
       ++looks)
    SleepMillis(50);
  if (working > 0) {
    cluster.FailForLateControl(shardkv_rules::kControlProgress,
                               "a Move did not return within " +
                                   shardkv_rules::kControlProgress.Shown() +
                                   ", though all of the controller's "
                                   "servers are up and connected");
  }
  const int64_t made = cluster.Query().number - 1;
  if (made < returned || made > begun) {
    cluster.Fail(
        shardkv_rules::kChangeOnce,
        absl::StrFormat("%d Moves began, %d of them returned, and there are %d new configurations",
                        begun, returned, made),
        {.advice = "A Move that returns creates exactly one, and any other Move at most one."});
  }
  workers.Stop(shardkv_rules::kCatchUp);
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// ---- Shards that have moved. ----

// Leaders crash while large shards move. Afterwards each server of the old owner must have
// little data on its disk.
LAB_TEST(Shard4B, DeletedEverywhere, 2, "Each server deletes moved shards") {
  constexpr size_t kLarge = 20'000;
  const int64_t allowed = shardkv_rules::kDeleteEverywhere.count(1);
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = 1});
  cluster.Join({0, 1});
  // One shard stays in each group, so that the group has something to do.
  std::vector<std::string> large = KeysOf(cluster, 0);
  const std::vector<std::string> stays = {large.back(), KeysOf(cluster, 1).back()};
  large.resize(std::min(large.size() - 1, size_t{3}));
  std::vector<std::string> values;
  for (const std::string& key : large) {
    values.push_back(cluster.NewText(kLarge));
    cluster.Put(kMain, key, values.back());
  }
  const auto check = [&] {
    for (size_t i = 0; i < large.size(); ++i) cluster.CheckValue(kMain, large[i], values[i]);
  };
  for (int round = 0; round < 4; ++round) {
    const int old_owner = round % 2;
    for (const std::string& key : large) {
      MoveKey(cluster, key, 1 - old_owner);
      SleepUpTo(cluster, 400);
      const int group = cluster.chance().Chance(1, 3, "new-owner") ? 1 - old_owner : old_owner;
      const int leader = cluster.LeaderOf(group);
      if (leader < 0) continue;
      cluster.group(group).Crash(leader);
      SleepUpTo(cluster, 400);
      cluster.group(group).RestartAndConnect(leader);
    }
    check();
    const auto largest = [&] {
      int64_t most = 0;
      for (int server = 0; server < 3; ++server) {
        most = std::max(most, cluster.StoredBytes(old_owner, server));
      }
      return most;
    };
    const absl::Time end = sim::Now() + shardkv_rules::kDeleteEverywhere.time();
    for (; largest() > allowed && sim::Now() < end; SleepMillis(300)) {
      cluster.Put(kMain, stays[static_cast<size_t>(old_owner)], cluster.NewText());
    }
    if (largest() <= allowed) continue;
    cluster.Fail(
        shardkv_rules::kDeleteEverywhere,
        absl::StrFormat("servers of group %d still store up to %d bytes on disk %s after %d shards "
                        "of %d bytes moved away",
                        ShardCluster::GidOf(old_owner), largest(),
                        shardkv_rules::kDeleteEverywhere.Shown(), large.size(), kLarge),
        {.advice = absl::StrFormat("Expected at most %d. Delete a moved shard through the log, so "
                                   "that every server of the old owner deletes it.",
                                   allowed)});
  }
  check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

}  // namespace
}  // namespace tests
