// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: checks of the page's steps. They give no points, and need none of the later steps. None of them
// reads a message between groups, so a group may send its shards or fetch them.

#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/clerk_steps.h"
#include "tests/shardkv/guesses.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

// Long enough for each permitted leader to hear of a configuration, and to move a shard.
void SleepUntilAdopted() { SleepMillis(2000); }

// Groups 0 and 1 join. Returns a key of group 0.
std::string JoinTwo(ShardCluster& cluster) {
  cluster.Join({0, 1});
  return KeysOf(cluster, 0).front();
}

// Client 1 appends the text to a key of group 0, and retries because it hears no reply from that group.
std::shared_ptr<const KvClients::Pending> AppendUnheard(ShardCluster& cluster,
                                                        const std::string& key,
                                                        const std::string& text) {
  cluster.Get(1, key);
  cluster.SetHears(1, 0, false);
  auto append = cluster.Begin(1, OperationKind::kAppend, key, text);
  SleepMillis(1500);
  return append;
}

void AwaitHeard(ShardCluster& cluster, const KvClients::Pending& append) {
  cluster.SetHears(1, 0, true);
  cluster.AwaitDone(append, kvraft_rules::kProgress, "all replies can reach the client");
}

void RestartAllGroups(ShardCluster& cluster) {
  for (int group = 0; group < cluster.groups(); ++group) {
    cluster.CrashGroup(group);
    cluster.RestartGroup(group);
  }
}

LAB_TEST(Step4B, FindsGroup, 0, "The clerk tries every server of the newest owner, with pauses") {
  sim::Enforce(kvraft_rules::kClerkPauses);
  ShardCluster cluster(world, {.groups = 2, .controllers = 1});
  for (const int group : {0, 1}) PreventElections(cluster.group(group));
  const std::string key = JoinTwo(cluster);
  const auto get = cluster.Begin(kMain, OperationKind::kGet, key);
  for (const int owner : {0, 1}) {
    MoveKey(cluster, key, owner);
    const sim::Diagnosis of_no_call = {
        .seen = {absl::StrFormat("A newer configuration has given the key's shard to group %d.",
                                 ShardCluster::GidOf(owner))},
        .step = shardkv_guesses::kStaleClerk.Text(),
        .marks = {{cluster.NodeOf(kMain), sim::EventMark::On::kReply}}};
    CheckCallsEachServer(
        cluster.group(owner), cluster.NodeOf(kMain), kvraft_rules::kProgress,
        [&] { return get->done; }, owner > 0 ? of_no_call : sim::Diagnosis());
  }
  if (!get->done) return;
  cluster.FailForReturn(*get, "no group has a leader",
                        {.advice = "The servers must reject the request, and the clerk must retry "
                                   "until its operation succeeds."});
}

LAB_TEST(Step4B, AdoptsConfigurations, 0, "Each group adopts all configurations, in order") {
  constexpr int64_t kNewest = 3;
  ShardCluster cluster(world, {.groups = 2, .controllers = 1});
  const std::string key = JoinTwo(cluster);
  for (int64_t number = 2; number <= kNewest; ++number) MoveKey(cluster, key, 0);  // it stays there
  // A group that advances shard by shard reports no configuration. Then a result shows its progress.
  const auto get = cluster.Begin(kMain, OperationKind::kGet, key);
  const auto has_adopted = [&] { return get->done || cluster.LastAdopted(0) == kNewest; };
  if (cluster.AwaitProgress(kvraft_rules::kProgress.time(), has_adopted)) return;
  cluster.Fail(shardkv_rules::kAdoptInOrder,
               absl::StrFormat("the controller has had %d configurations for %s, but group %d has "
                               "called ReportAdopted() for only %d of them",
                               kNewest, kvraft_rules::kProgress.Shown(), ShardCluster::GidOf(0),
                               cluster.LastAdopted(0)));
}

LAB_TEST(Step4B, ServesOwnShards, 0, "A group serves its own shards, and rejects the others") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .misled = 1, .controllers = 1});
  JoinTwo(cluster);
  cluster.Join({0}, cluster.MisledControl());
  Keys keys(cluster, kKeys);
  keys.CheckAndAppend();
  keys.Check();
  const auto get = cluster.Begin(1, OperationKind::kGet, KeysOf(cluster, 1).front());
  SleepUntilAdopted();
  if (!get->done) return;
  cluster.FailForReturn(
      *get, "this client asks only group 100, which does not own the key",
      shardkv_rules::kOwnShards,
      {.advice = "The group must reply with kWrongGroup, and the clerk must then retry."});
}

LAB_TEST(Step4B, ExecutesOnce, 0, "A write whose replies are lost takes effect once") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .controllers = 1});
  const std::string key = JoinTwo(cluster);
  const std::string before = cluster.NewText();
  cluster.Put(kMain, key, before);
  const std::string text = cluster.NewText();
  AwaitHeard(cluster, *AppendUnheard(cluster, key, text));
  cluster.CheckValue(kMain, key, before + text);
}

LAB_TEST(Step4B, BootsFromSnapshot, 0, "A restarted group has its values and sequence numbers") {
  sim::Enforce(raft_rules::kServiceCompacts);
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .controllers = 1, .max_raft_state = 500});
  const std::string key = JoinTwo(cluster);
  const std::string text = cluster.NewText();
  const auto append = AppendUnheard(cluster, key, text);
  const std::string other = KeysOf(cluster, 0).back();
  for (int i = 0; i < 60; ++i) cluster.Put(kMain, other, cluster.NewText());
  cluster.CheckLogSizes();
  RestartAllGroups(cluster);
  AwaitHeard(cluster, *append);
  cluster.CheckValue(kMain, key, text);
}

LAB_TEST(Step4B, NobodyServesMovingShard, 0, "A shard is not served until its data has arrived") {
  ShardCluster cluster(
      world, {.groups = 2, .clients = 3, .misled = 1, .controllers = 1, .max_raft_state = 1});
  const std::string key = JoinTwo(cluster);
  cluster.Join({0}, cluster.MisledControl());
  cluster.Put(kMain, key, cluster.NewText());
  cluster.SetLinks(0, 1, false);
  MoveKey(cluster, key, 1);
  SleepUntilAdopted();
  RestartAllGroups(cluster);
  // Client 1 asks the new owner, and the misled client 2 asks the old one.
  for (const int client : {1, 2}) {
    const auto get = cluster.Begin(client, OperationKind::kGet, key);
    SleepUntilAdopted();
    if (get->done)
      cluster.FailForReturn(*get, "its shard is on the way between two groups",
                            shardkv_rules::kOneOwner);
  }
  cluster.Put(kMain, KeysOf(cluster, 0).front(), cluster.NewText());  // this shard stays
}

LAB_TEST(Step4B, MovesShard, 0, "A shard moves with its last write and its sequence numbers") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .controllers = 1});
  const std::string key = JoinTwo(cluster);
  const auto append = AppendUnheard(cluster, key, cluster.NewText());
  cluster.Get(kMain, key);  // this clerk may remember the old owner
  // The old owner hears of the change late, and executes one more write until then.
  cluster.SetControllerLinks(0, false);
  cluster.SetClientLinks(1, 1, false);
  MoveKey(cluster, key, 1);
  SleepUntilAdopted();
  const auto late_append = cluster.Begin(kMain, OperationKind::kAppend, key, cluster.NewText());
  SleepMillis(500);
  cluster.SetControllerLinks(0, true);
  SleepUntilAdopted();
  cluster.SetClientLinks(1, 1, true);
  cluster.AwaitDone(*late_append, kvraft_rules::kProgress, "all groups are connected");
  AwaitHeard(cluster, *append);
  // A clerk that needs a reply before it sends a write has appended last, so both orders are right.
  cluster.Get(kMain, key);
  cluster.CheckHistory();
}

LAB_TEST(Step4B, DeletesShard, 0, "Each server of the old owner deletes a moved shard") {
  constexpr size_t kLarge = 20'000;
  const sim::Rule& rule = shardkv_rules::kDeleteEverywhere;
  ShardCluster cluster(world, {.groups = 2, .controllers = 1, .max_raft_state = 1});
  const std::string key = JoinTwo(cluster);
  const std::string value = cluster.NewText(kLarge);
  cluster.Put(kMain, key, value);
  MoveKey(cluster, key, 1);
  cluster.CheckValue(kMain, key, value);
  const std::string stays = KeysOf(cluster, 0).front();
  const absl::Time end = sim::Now() + rule.time();
  for (int server = 0; server < cluster.group(0).size(); ++server) {
    const auto has_shard = [&] { return cluster.StoredBytes(0, server) > rule.count(1); };
    for (; has_shard() && sim::Now() < end; SleepMillis(300))
      cluster.Put(kMain, stays, cluster.NewText());  // a snapshot may wait for the next entry
    if (!has_shard()) continue;
    cluster.Fail(rule, absl::StrFormat("n%d still stores %d bytes on disk, %s after a shard of %d "
                                       "bytes left its group",
                                       cluster.group(0).NodeOf(server),
                                       cluster.StoredBytes(0, server), rule.Shown(), kLarge));
  }
}

LAB_TEST(Step4B, QuickChanges, 0, "A shard is reassigned before it has arrived") {
  ShardCluster cluster(world, {.controllers = 1});
  const std::string key = JoinTwo(cluster);
  const std::string value = cluster.NewText();
  cluster.Put(kMain, key, value);
  cluster.SetLinks(0, 1, false);
  MoveKey(cluster, key, 1);
  cluster.Join({2});
  MoveKey(cluster, key, 2);
  SleepUntilAdopted();
  cluster.SetLinks(0, 1, true);
  cluster.CheckValue(kMain, key, value);
}

// The successor has the leader's last entry, but cannot know that it is committed. No client supplies the
// entry of its own term that would commit it.
LAB_TEST(Step4B, IdleNewLeader, 0, "The old owner's leader crashes after an entry of a move") {
  ShardCluster cluster(world, {.groups = 2, .controllers = 1});
  JoinTwo(cluster);
  Keys keys(cluster, kKeys);
  Cluster& old_owner = cluster.group(0);
  for (int64_t entries = 1; entries <= 3; ++entries) {
    const int leader = cluster.AwaitLeaderOf(0);
    const int64_t last = old_owner.last_committed() + entries;
    MoveKey(cluster, KeysOf(cluster, 0).front(), 1);
    const auto is_committed = [&] { return old_owner.last_committed() >= last; };
    cluster.AwaitProgress(absl::Seconds(2), is_committed, /*pause_millis=*/1);
    SleepMillis(10);  // its reply arrives
    old_owner.Crash(leader);
    SleepUntilAdopted();
    old_owner.RestartAndConnect(leader);
  }
  cluster.Leave({0});
  SleepUntilMoved();
  cluster.CrashGroup(0);
  keys.Check();
}

}  // namespace
}  // namespace tests
