// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: a crash at every moment of a move.

#include <string>

#include "tests/harness/registry.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/group_mail.h"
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
  // Idle outputs must not hide the later ones.
  sim::Choices& jumps = world.choices("jumps");
  if (jumps.Chance(1, 8, "far")) k += static_cast<int>(jumps.Choose(200, "jump"));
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

// The leader waits in vain for its entry with the next configuration, and proposes it again. In the
// end all these entries are committed.
LAB_TEST(Shard4B, StalledLog, 1,
         "A group adopts a configuration once, though it was proposed twice") {
  ShardCluster cluster(world, {.groups = 1, .controllers = 1, .max_raft_state = SomeLimit(world)});
  Cluster& servers = cluster.group(0);
  cluster.Join({0});
  cluster.Append(kMain, KeyOf(0), cluster.NewText());
  const int leader = cluster.AwaitLeaderOf(0);
  for (const int steps : {1, 2}) servers.Pause(servers.After(leader, steps));
  MoveKey(cluster, KeyOf(0), 0);
  SleepMillis(1500);
  servers.HealAll();  // a clerk without a timeout would wait for a paused server
  cluster.Get(kMain, KeyOf(0));
}

// A leader loses its followers, but still talks to the other group. So it must confirm no step of the
// move: its entries get lost. This happens before the first message, or when the shard has arrived.
LAB_TEST(Shard4B, DeposedInMove, 2, "A leader is deposed in the middle of a move") {
  ShardCluster cluster(world, {.groups = 2, .controllers = 1, .max_raft_state = SomeLimit(world)});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  for (int round = 0; round < 4; ++round) {
    const std::string text = cluster.NewText();
    cluster.Append(kMain, key, text);
    SleepMillis(200);  // until the last move has ended
    const bool after_arrival = round < 2;
    const int group = round % 2 == 0 ? owner : 1 - owner;
    const int leader = cluster.AwaitLeaderOf(group);
    owner = 1 - owner;
    if (!after_arrival) mail.HoldAfter(0);
    MoveKey(cluster, key, owner);
    const auto is_time = [&] {
      return after_arrival ? cluster.group(owner).IndexOf(text) > 0 : !mail.held().empty();
    };
    for (int looks = 0; looks < 1000 && !is_time(); ++looks) SleepMillis(1);
    cluster.group(group).Disconnect(leader);
    mail.StopHolding();
    mail.Deliver();
    SleepMillis(250);
    cluster.group(group).Crash(leader);
    cluster.AwaitLeaderOf(group);
    cluster.group(group).RestartAndConnect(leader);
  }
  cluster.Get(kMain, key);
  MoveKey(cluster, key, 1 - owner);
  SleepMillis(300);
  cluster.Get(kMain, key);
}

}  // namespace
}  // namespace tests
