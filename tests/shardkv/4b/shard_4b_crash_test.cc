// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: a crash at every moment of a move.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/support/faults/crossings.h"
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
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, CrashSweepOldOwner, 2, "The old owner's leader crashes during a move") {
  SweepMoves(world, true);
}

LAB_TEST(Shard4B, CrashSweepNewOwner, 2, "The new owner's leader crashes during a move") {
  SweepMoves(world, false);
}

// The leader waits in vain for its entry with the next configuration, and proposes it again. In the
// end all these entries are committed.
LAB_TEST(Shard4B, StalledLog, 1, "A configuration that is proposed twice is adopted once") {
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

// The leader of `group` proposes its next step in the move of the key's shard, and loses the entry. The
// other servers of the group reach only the clients meanwhile, so no other leader takes that step.
// `begin` lets the step become due. Returns the server that is down afterwards.
int LoseStepOfMove(ShardCluster& cluster, int group, const std::string& staying_key,
                   const std::function<void(int leader)>& begin) {
  Cluster& servers = cluster.group(group);
  const auto propose = [&](int leader) {
    for (const int steps : {1, 2})
      cluster.SetOutsideLinks(group, servers.After(leader, steps), false);
    begin(leader);
    SleepMillis(500);
  };
  // A group need not serve during a move to pass this test, so the write may stay open.
  std::shared_ptr<const KvClients::Pending> append;
  const auto write = [&](const std::vector<int>& majority) {
    servers.ConnectClient(cluster.NodeOf(1), majority);
    if (append == nullptr || append->done) {
      append = cluster.Begin(1, OperationKind::kAppend, staying_key, cluster.NewText());
    }
    WaitForStep([&] { return append->done; }, 50);
  };
  const int down = LoseProposal(servers, propose, write);
  cluster.ConnectGroup(group);
  cluster.NewClerk(1);
  return down;
}

// Fails the run if the key's new owner does not serve it. A new clerk asks only that group.
void AwaitMove(ShardCluster& cluster, int group, const std::string& key) {
  const Config config = cluster.Query();
  cluster.NewClerk(kMain);
  const auto get = cluster.Begin(kMain, OperationKind::kGet, key);
  const absl::Time end = sim::Now() + kvraft_rules::kProgress.time();
  while (!get->done && sim::Now() < end) SleepMillis(20);
  if (get->done) return;
  sim::Explanation explanation = {
      .advice = "Its leader lost an entry in an earlier term, and must propose it again."};
  const int64_t adopted = cluster.LastAdopted(group);
  if (adopted > 0 && adopted < config.number) {
    explanation.Advise(
        absl::StrFormat("The group has stopped adopting configurations: its last one is %d, and "
                        "the controller has %d.",
                        adopted, config.number));
  }
  cluster.FailForOpen(absl::StrFormat("group %d has a majority", ShardCluster::GidOf(group)),
                      kvraft_rules::kProgress, std::move(explanation));
}

// The lost entry is the next configuration, then the arrival of a shard, and then its deletion.
LAB_TEST(Shard4B, LostProposal, 2, "A leader loses a move's entry and is re-elected") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .controllers = 1});
  cluster.Join({0, 1});
  const std::string key = KeysOf(cluster, 0).front();
  const std::string staying_key = KeysOf(cluster, 0).back();
  Cluster& servers = cluster.group(0);
  cluster.Append(kMain, key, cluster.NewText());
  cluster.Append(1, staying_key, cluster.NewText());

  int down = LoseStepOfMove(cluster, 0, staying_key, [&](int) { MoveKey(cluster, key, 1); });
  AwaitMove(cluster, 0, key);
  for (const int new_owner : {0, 1}) {
    servers.RestartAndConnect(down);
    SleepMillis(1000);  // until the last move has ended
    // Both groups adopt the configuration, but the move cannot begin.
    cluster.SetLinks(0, 1, false);
    MoveKey(cluster, key, new_owner);
    SleepMillis(500);
    down = LoseStepOfMove(cluster, 0, staying_key,
                          [&](int leader) { cluster.SetOutsideLinks(0, leader, true); });
    AwaitMove(cluster, 0, key);
  }
  // A deletion that is never done again shows only in the next move.
  MoveKey(cluster, key, 0);
  AwaitMove(cluster, 0, key);
  CheckShardsMove(cluster);
}

// During each burst of writes, another shard enters or leaves the group.
void RestartFromEachSave(sim::World& world, int servers) {
  ShardCluster cluster(world, {.groups = 2,
                               .sizes = {servers, 1},
                               .clients = 5,
                               .controllers = 1,
                               .max_raft_state = 1000,
                               .slowest_save = absl::Milliseconds(4)});
  cluster.Join({0, 1});
  const std::string moving = KeyOf(2);
  for (const int key : {0, 1, 2}) MoveKey(cluster, KeyOf(key), 0);
  cluster.Put(kMain, moving, cluster.NewText());
  BusyWork work = BurstsOfAppends(cluster, cluster.group(0), KeyOf(0), KeyOf(1));
  int owner = 0;
  work.begin = [&, append = work.begin](int server) {
    append(server);
    owner = 1 - owner;
    MoveKey(cluster, moving, owner);
  };
  work.check = [&, check = work.check] {
    cluster.Append(kMain, moving, cluster.NewText());
    cluster.Get(kMain, moving);
    check();
  };
  RestartAfterEachSave(cluster.group(0), work);
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, EachSavedState, 1, "A server in each role restarts from every saved state") {
  RestartFromEachSave(world, 3);
}

LAB_TEST(Shard4B, EachSavedStateAlone, 1, "A single server restarts from every saved state") {
  RestartFromEachSave(world, 1);
}

}  // namespace
}  // namespace tests
