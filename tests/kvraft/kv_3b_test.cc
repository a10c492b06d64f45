// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3B: the key/value service with snapshots. All tests but Swarm are MIT's. At the end of each
// test, the whole history must be linearizable.

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

constexpr int64_t kMaxRaftState = 1000;

LAB_TEST(Kv3B, SnapshotRPC, 12, "A partitioned server catches up from a snapshot") {
  sim::Enforce(raft_rules::kServiceCompacts);
  KvCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kMaxRaftState});
  Cluster& servers = cluster.servers();
  std::vector<std::string> texts;
  const auto put = [&](const std::string& key) {
    texts.push_back(cluster.NewText());
    cluster.Put(0, key, texts.back());
    return texts.back();
  };
  const std::string a = put("a");
  cluster.CheckValue(1, "a", a);

  // n2 falls behind.
  servers.Partition({0, 1});
  for (const int client : {0, 1}) cluster.ConnectClient(client, {0, 1});
  std::vector<std::string> numbers;
  for (int i = 0; i < 50; ++i) numbers.push_back(put(absl::StrCat(i)));
  SleepMillis(1000);
  const std::string b = put("b");
  cluster.CheckLogSizes();
  cluster.CheckMakesSnapshots();  // a log of short commands is still within the limit

  // Now n0 and n2 are the majority, so n2 must catch up.
  servers.Partition({0, 2});
  for (const int client : {0, 1}) cluster.ConnectClient(client, {0, 2});
  const std::string c = put("c");
  const std::string d = put("d");
  cluster.CheckValue(1, "a", a);
  cluster.CheckValue(1, "b", b);
  cluster.CheckValue(1, "1", numbers[1]);
  cluster.CheckValue(1, "49", numbers[49]);

  // n1 lacks the last writes. So n2 must lead, and answer from the snapshot that it has got.
  servers.Partition({1, 2});
  for (const int client : {0, 1}) cluster.ConnectClient(client, {1, 2});
  cluster.CheckValue(1, "1", numbers[1]);
  cluster.CheckValue(1, "25", numbers[25]);

  servers.HealAll();
  for (const int client : {0, 1}) cluster.ConnectClientToAll(client);
  const std::string e = put("e");
  cluster.CheckValue(1, "c", c);
  cluster.CheckValue(1, "e", e);
  cluster.CheckValue(1, "1", numbers[1]);
  cluster.CheckValue(1, "d", d);
}

int64_t LargestSnapshot(Cluster& servers) {
  int64_t largest = 0;
  for (int server = 0; server < servers.size(); ++server) {
    largest = std::max<int64_t>(largest, std::ssize(servers.world().disk(server).snapshot));
  }
  return largest;
}

// Tells two causes of a large snapshot apart. A table that grows by a few bytes for each operation
// is a small mistake. A snapshot with all old values has compacted nothing. Short values follow the
// large ones, so that a snapshot with only some recent values does not count.
void CheckDropsOldValues(KvCluster& cluster) {
  constexpr int64_t kWrites = 20;
  constexpr int64_t kValueBytes = 5000;
  constexpr int kShortWrites = 100;
  const int64_t before = LargestSnapshot(cluster.servers());
  for (int i = 0; i < kWrites; ++i) cluster.Put(0, "x", cluster.NewText(kValueBytes));
  for (int i = 0; i < kShortWrites; ++i) cluster.Put(0, "x", cluster.NewText());
  sim::SleepFor(raft_rules::kServiceCompacts.time(1));
  const int64_t growth = LargestSnapshot(cluster.servers()) - before;
  const bool drops_them = growth < kWrites * kValueBytes;
  sim::CountOccasion(kvraft_rules::kDropsHistory, /*is_done=*/drops_them);
  if (drops_them) return;
  cluster.servers().Fail(
      kvraft_rules::kDropsHistory, "the test saw no compaction of the service's history",
      {.advice = absl::StrFormat("It wrote %d values of %d bytes to one key and overwrote them "
                                 "all, but the snapshot grew by %d bytes.",
                                 kWrites, kValueBytes, growth)});
}

LAB_TEST(Kv3B, SnapshotSize, 10, "A snapshot does not grow with the number of operations") {
  sim::Enforce(kvraft_rules::kSnapshotSize);
  const int64_t allowed = kvraft_rules::kSnapshotSize.count();
  KvCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kMaxRaftState});
  // Slowness is the subject of Kv3B.Speed.
  const absl::Time end = sim::Now() + absl::Seconds(60);
  for (int i = 0; i < 400 && sim::Now() < end; ++i) {
    const std::string text = cluster.NewText();
    cluster.Put(0, "x", text);
    cluster.CheckValue(1, "x", text);
  }
  cluster.CheckLogSizes();
  if (LargestSnapshot(cluster.servers()) > allowed) CheckDropsOldValues(cluster);
  cluster.CheckSnapshotSizes(allowed);
}

// If reads go through the log, they fill it as writes do.
LAB_TEST(Kv3B, OnlyReads, 2, "The log stays small while clients only read") {
  sim::Enforce(raft_rules::kServiceCompacts);
  KvCluster cluster(world, {.servers = 3, .clients = 1, .max_raft_state = kMaxRaftState});
  const std::string key(100, 'k');
  cluster.Put(0, key, cluster.NewText());
  for (int i = 0; i < 200; ++i) cluster.Get(0, key);
  cluster.CheckLogSizes();
}

LAB_TEST(Kv3B, AnyLoad, 1, "The log stays small under any load, while a server is stale") {
  sim::Enforce(raft_rules::kServiceCompacts);
  RunKvStaleServers(world, /*has_snapshots=*/true);
}

LAB_TEST(Kv3B, Speed, 6, "Snapshots do not slow operations down") {
  RunKvSpeed(world, kMaxRaftState);
}

LAB_TEST(Kv3B, SnapshotRecover, 9, "All servers restart from snapshots; one client") {
  RunKvWorkload(world, {.clients = 1, .crashes = true, .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, SnapshotRecoverManyClients, 9, "All servers restart from snapshots; many clients") {
  RunKvWorkload(world, {.clients = 20, .crashes = true, .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, SnapshotUnreliable, 9, "Snapshots on an unreliable network") {
  RunKvWorkload(world, {.clients = 5, .unreliable = true, .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, SnapshotUnreliableRecover, 10, "Crashes and an unreliable network") {
  RunKvWorkload(
      world, {.clients = 5, .unreliable = true, .crashes = true, .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, SnapshotUnreliableRecoverConcurrentPartition, 11,
         "Crashes, partitions and an unreliable network") {
  RunKvWorkload(world, {.clients = 5,
                        .unreliable = true,
                        .crashes = true,
                        .partitions = true,
                        .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, SnapshotUnreliableRecoverConcurrentPartitionLinearizable, 12,
         "All faults together, on shared keys") {
  RunKvWorkload(world, {.clients = 15,
                        .servers = 7,
                        .unreliable = true,
                        .crashes = true,
                        .partitions = true,
                        .shared_keys = true,
                        .max_raft_state = kMaxRaftState});
}

LAB_TEST(Kv3B, Swarm, 12, "Snapshots under changing faults") { RunKvSwarm(world, kMaxRaftState); }

LAB_TEST(Kv3B, Windows, 3, "A message arrives while a lock is released") {
  KvCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kMaxRaftState});
  SweepKey(cluster, cluster.servers(), 12);
  cluster.CheckMakesSnapshots();
  cluster.CheckLogSizes();
  cluster.RestartAndReadOnSomeSeeds();
}

LAB_TEST(Kv3B, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  KvCluster cluster(world, {.servers = 1, .clients = 2, .max_raft_state = kMaxRaftState});
  CrossOnKey(cluster, cluster.servers(), /*text_size=*/kLongestWriteWithSnapshots, /*plays=*/16);
  cluster.CheckLogSizes();
}

}  // namespace
}  // namespace tests
