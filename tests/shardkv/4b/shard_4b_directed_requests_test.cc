// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: the demands of lab 3 on requests and values hold for groups, too, and across moves.

#include <string>

#include "absl/strings/str_cat.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/key_requests.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/support/services/client_links.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

LAB_TEST(Shard4B, ManyClients, 1, "A late duplicate after writes by many other clients") {
  ShardCluster cluster(world, {.groups = 1, .clients = kManyClients, .controllers = 1});
  cluster.Join({0});
  KeyRequests requests(cluster);
  OverlapSimilarRequests(cluster.group(0), requests);
  RunManyClients(cluster, cluster.network());
  cluster.RestartAndReadOnSomeSeeds(kMain);
}

// The shard returns to its first group, which has seen its older values.
LAB_TEST(Shard4B, AnyValues, 1, "Empty, repeated and binary values") {
  ShardCluster cluster(world, {.groups = 2, .clients = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  const std::string key = std::string("a").append(kUnusualBytes).append("b");
  const std::string text = cluster.NewText().append(kUnusualBytes);
  const int group = OwnerOf(cluster, key);
  cluster.Put(0, key, text);
  RunAnyValues(cluster);
  MoveKey(cluster, key, 1 - group);
  SleepMillis(500);
  cluster.ReadAllKeys(1);
  cluster.Put(0, key, "");
  MoveKey(cluster, key, group);
  SleepMillis(500);
  cluster.ReadAllKeys(1);
  cluster.RestartAndReadOnSomeSeeds(1);
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, ManyKeys, 1, "A shard with many keys moves") {
  ShardCluster cluster(world, {.groups = 2, .sizes = {1, 1}, .max_raft_state = 4000});
  cluster.Join({0});
  const uint64_t count = 101 + cluster.chance().Choose(200, "keys");
  for (uint64_t key = 0; key < count; ++key)
    cluster.Put(kMain, absl::StrCat("k", key), cluster.NewText());
  cluster.Join({1});
  cluster.Leave({0});
  SleepMillis(700);
  cluster.ReadAllKeys(kMain);
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// A group of one server leads again after its restart, so it takes every old request.
LAB_TEST(Shard4B, RepeatedAfterRestart, 1, "Old requests arrive after moves and restarts") {
  ShardCluster cluster(
      world, {.groups = 2, .sizes = {1, 1}, .clients = 3, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1});
  const std::string key = KeyOf(0);
  int group = OwnerOf(cluster, key);
  for (int round = 0; round < 3; ++round) {
    // Client 2 writes only before the first move, so its record must travel twice.
    cluster.Append(round == 0 ? 2 : 1, key, cluster.NewText());
    cluster.Append(1, key, cluster.NewText());
    group = 1 - group;
    MoveKey(cluster, key, group);
    SleepMillis(500);
    cluster.Append(kMain, key, cluster.NewText());
    cluster.RestartAndRepeatRequests(cluster.group(round == 0 ? 1 - group : group));
    cluster.Get(kMain, key);
  }
  CheckShardsMove(cluster);
}

// The deposed leader first learns of the other log entry by entry, and at the end from a snapshot.
LAB_TEST(Shard4B, DeposedLeader, 1, "A deposed leader serves no stale Get and loses no write") {
  constexpr int64_t kLimit = 30'000;  // only the two large values fill the log
  ShardCluster cluster(world, {.groups = 1,
                               .clients = ChosenRequests::kClients,
                               .controllers = 1,
                               .max_raft_state = kLimit});
  cluster.Join({0});
  KeyRequests requests(cluster);
  ReplaceWaitingEntries(cluster.group(0), requests);

  const std::string key = KeyOf(0);
  for (const int client : {1, 2}) cluster.Append(client, key, cluster.NewText());
  cluster.IsolateLeader(0, {1, 2});
  for (int i = 0; i < 2; ++i) cluster.Put(kMain, KeyOf(1), cluster.NewText(kLimit / 2));
  cluster.Append(kMain, key, cluster.NewText());  // the snapshot lacks this write
  SleepMillis(1);  // operations that meet in one moment count as concurrent
  const auto get = cluster.Begin(1, OperationKind::kGet, key);
  const auto append = cluster.Begin(2, OperationKind::kAppend, key, cluster.NewText());
  SleepMillis(20);
  cluster.group(0).Partition({});
  SleepMillis(400);
  cluster.ConnectGroup(0);
  for (const auto& operation : {get, append})
    cluster.AwaitDone(*operation, kvraft_rules::kProgress, "all servers are connected again");
  cluster.Get(kMain, key);
  cluster.RestartAndReadOnSomeSeeds(kMain);
}

LAB_TEST(Shard4B, ClientLinks, 2, "Clients reach different sides of a partitioned group") {
  ShardCluster cluster(world, {.groups = 1,
                               .sizes = {kServersOfLinkedClients},
                               .clients = kLinkedClients,
                               .controllers = 1,
                               .max_raft_state = SomeLimit(world)});
  cluster.Join({0});
  VaryLinksOnKey(cluster, cluster.group(0));
}

LAB_TEST(Shard4B, LongOutage, 1, "A key's group is down for half a minute") {
  ShardCluster cluster(
      world, {.groups = 1, .clients = 2, .controllers = 1, .max_raft_state = SomeLimit(world)});
  cluster.Join({0});
  cluster.Put(1, KeyOf(0), cluster.NewText());
  cluster.CrashGroup(0);
  const auto append = cluster.Begin(1, OperationKind::kAppend, KeyOf(0), cluster.NewText());
  SleepMillis(30'000);
  EndOutage(cluster.group(0));
  cluster.AwaitDone(*append, kvraft_rules::kProgressSoon, "all servers are up and connected");
  cluster.Get(kMain, KeyOf(0));
}

}  // namespace
}  // namespace tests
