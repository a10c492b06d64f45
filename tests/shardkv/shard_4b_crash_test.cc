// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: a crash at every moment of a move.

#include <string>

#include "tests/harness/registry.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

using enum Cluster::CrashPoint;

// A shard moves back and forth. During each move a leader crashes right after its k-th message or
// save. Each seed begins with another k.
void SweepMoves(sim::World& world, bool old_owner_crashes) {
  constexpr int kMoves = 12;
  constexpr uint64_t kLastBegin = 20;
  ShardCluster cluster(
      world, {.groups = 2, .clients = 2, .controllers = 1, .max_raft_state = SomeLimit(world)});
  sim::Choices& chance = cluster.chance();
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  const Cluster::CrashPoint point = chance.Chance(1, 2, "at-save") ? kSave : kMessage;
  int k = 1 + static_cast<int>(chance.Choose(kLastBegin, "first-k"));
  for (int move = 0; move < kMoves; ++move, ++k) {
    const int group = old_owner_crashes ? owner : 1 - owner;
    Cluster& servers = cluster.group(group);
    const int victim = cluster.AwaitLeaderOf(group);
    sim::Log(sim::Topic::kTest, "n%d of group %d crashes after %s %d", servers.NodeOf(victim),
             ShardCluster::GidOf(group), point == kSave ? "save" : "message", k);
    servers.CrashAfter(victim, point, k);
    // A client writes to the shard that moves.
    const std::string text = cluster.NewText();
    const auto append = cluster.Begin(1, OperationKind::kAppend, key, text);
    owner = 1 - owner;
    MoveKey(cluster, key, owner);
    for (int looks = 0; looks < 60 && servers.up(victim); ++looks) SleepMillis(10);
    servers.CancelCrash();
    // The leader had fewer than k outputs and did not crash. The sweep begins again.
    if (servers.up(victim)) k = 0;
    if (chance.Chance(1, 2, "later")) SleepUpTo(cluster, 1000);
    if (!servers.up(victim)) servers.RestartAndConnect(victim);
    cluster.AwaitDone(*append, kvraft_rules::kProgress, "all servers are up and connected");
    keys.Appended(key, text);
    keys.Check(key);
    keys.Append(key);
  }
  keys.CheckAndAppend();
  keys.Check();
}

LAB_TEST(Shard4B, CrashSweepOldOwner, 2, "The leader that gives a shard crashes") {
  SweepMoves(world, true);
}

LAB_TEST(Shard4B, CrashSweepNewOwner, 2, "The leader that gets a shard crashes") {
  SweepMoves(world, false);
}

}  // namespace
}  // namespace tests
