// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3B: situations that rarely arise by chance.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/support/faults/crossings.h"

namespace tests {
namespace {

// Notices a text that leaves Raft's saved state and is not in the snapshot. A correct snapshot may
// have another form for it. So this only chooses the moment of a crash, and decides no verdict.
class DiskWatch {
 public:
  void Expect(const std::string& text) { sent_.insert(text); }

  bool MissesAText(const sim::Disk& disk) {
    for (const std::string& text : sent_) {
      if (absl::StrContains(disk.state, text)) logged_.insert(text);
    }
    bool misses = false;
    std::erase_if(logged_, [&](const std::string& text) {
      sent_.erase(text);
      if (absl::StrContains(disk.state, text)) return false;
      misses |= !absl::StrContains(disk.snapshot, text);
      return true;
    });
    return misses;
  }

 private:
  std::set<std::string> sent_;    // not saved yet
  std::set<std::string> logged_;  // in the saved state
};

// The next snapshot repairs a wrong one, so only a crash between the two shows the mistake. The slow
// disk makes the service's fibers wait for each other, so entries are applied during a snapshot.
LAB_TEST(Kv3B, CrashAfterSnapshot, 3, "A busy server crashes right after a snapshot") {
  constexpr int kClients = 4;
  constexpr int kAppends = 40;
  constexpr int kMostCrashes = 2;
  KvCluster cluster(world, {.servers = 1,
                            .clients = kClients,
                            .max_raft_state = 200,
                            .slowest_save = absl::Milliseconds(8)});
  Cluster& servers = cluster.servers();
  DiskWatch watch;
  int crashes = 0;
  cluster.SetSaved([&](int server) {
    if (!watch.MissesAText(world.disk(server)) || ++crashes > kMostCrashes) return;
    servers.CrashAfter(server, Cluster::CrashPoint::kSave, 1);
  });
  int working = kClients;
  for (int client = 0; client < kClients; ++client) {
    sim::Go(absl::StrCat("client ", client), [&, client] {
      for (int i = 0; i < kAppends; ++i) {
        const std::string text = cluster.NewText();
        watch.Expect(text);
        cluster.Append(client, "k", text);
      }
      --working;
    });
  }
  while (working > 0) {
    SleepMillis(20);
    for (int server = 0; server < servers.size(); ++server) {
      if (!servers.up(server)) servers.RestartAndConnect(server);
    }
  }
  cluster.SetSaved({});
  for (int server = 0; server < servers.size(); ++server) servers.RestartAndConnect(server);
  cluster.Get(0, "k");
  cluster.CheckHistory();
  cluster.CheckMakesSnapshots();
}

constexpr int64_t kLimit = 1000;

// Client 0 writes until each connected server has made a snapshot.
void FillLog(KvCluster& cluster) {
  for (int i = 0; i < 25; ++i) cluster.Put(0, "filler", cluster.NewText(100));
  cluster.AwaitSnapshots();
}

// Only these servers reach each other, and the clients reach only them.
void UseOnly(KvCluster& cluster, const std::vector<int>& servers) {
  cluster.servers().Partition(servers);
  for (int client = 0; client < cluster.clients(); ++client) cluster.ConnectClient(client, servers);
}

LAB_TEST(Kv3B, RepeatedAfterRestart, 3, "Old requests arrive after a restart from a snapshot") {
  RunRepeatedAfterRestart(world, kLimit / 2);
}

// n2 misses some writes, and gets a snapshot in their place. Then it must lead.
LAB_TEST(Kv3B, AnyValues, 3, "Empty and binary values survive InstallSnapshot") {
  KvCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kLimit});
  cluster.Put(0, "emptied", cluster.NewText());
  SleepMillis(300);  // until all servers have applied it
  UseOnly(cluster, {0, 1});
  RunAnyValues(cluster);
  cluster.Put(0, "emptied", "");
  cluster.Put(0, std::string("b").append(kUnusualBytes), cluster.NewText().append(kUnusualBytes));
  FillLog(cluster);
  UseOnly(cluster, {0, 2});
  cluster.Put(0, "filler", cluster.NewText());
  UseOnly(cluster, {1, 2});
  cluster.ReadAllKeys(1);
  cluster.CheckMakesSnapshots();
  cluster.RestartAndReadOnSomeSeeds();
}

// The follower knows the client, but learns of its last write only from the snapshot.
LAB_TEST(Kv3B, RepeatedAfterInstall, 2, "An old request arrives after InstallSnapshot") {
  KvCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kLimit});
  Cluster& servers = cluster.servers();
  cluster.Append(1, "k", cluster.NewText());
  const int leader = servers.AwaitOneLeader();
  const int follower = servers.After(leader);
  const int third = servers.After(leader, 2);
  UseOnly(cluster, {leader, third});
  std::vector<labrpc::Call> requests;
  cluster.network().Hold([&](const labrpc::Call& call) {
    if (call.from == cluster.NodeOf(1) && IsRequest(call)) requests.push_back(call);
    return false;
  });
  cluster.Append(1, "k", cluster.NewText());
  cluster.network().Hold({});
  FillLog(cluster);
  cluster.CheckMakesSnapshots();

  UseOnly(cluster, {leader, follower});
  cluster.Put(0, "filler", cluster.NewText());
  for (const labrpc::Call& request : requests) {
    if (request.to == leader) cluster.network().Repeat(request);
  }
  SleepMillis(300);  // until the follower has applied the copies
  // The third server lacks the last entries, so the follower must lead.
  UseOnly(cluster, {follower, third});
  cluster.Get(0, "k");
}

// The snapshot covers the indices of the deposed leader's entries, but it has other commands.
LAB_TEST(Kv3B, SnapshotOverRequest, 3, "A server installs a snapshot while requests are pending") {
  KvCluster cluster(world, {.servers = 3, .clients = 3, .max_raft_state = kLimit});
  Cluster& servers = cluster.servers();
  for (const int client : {1, 2}) cluster.Append(client, "k", cluster.NewText());
  const int leader = servers.AwaitOneLeader();
  UseOnly(cluster, {servers.After(leader), servers.After(leader, 2)});
  cluster.Append(0, "k", cluster.NewText());
  FillLog(cluster);
  // The snapshot lacks this write, so the Get must not be answered from the snapshot either.
  cluster.Append(0, "k", cluster.NewText());
  SleepMillis(1);  // operations that meet in one moment count as concurrent
  for (const int client : {1, 2}) cluster.ConnectClient(client, {leader});
  const auto append = cluster.Begin(1, OperationKind::kAppend, "k", cluster.NewText());
  const auto get = cluster.Begin(2, OperationKind::kGet, "k");
  SleepMillis(10);
  servers.HealAll();
  SleepMillis(400);
  for (const int client : {1, 2}) cluster.ConnectClientToAll(client);
  cluster.AwaitDone(*append, kvraft_rules::kProgressSoon, "all servers are connected again");
  cluster.AwaitDone(*get, kvraft_rules::kProgressSoon, "all servers are connected again");
  cluster.Get(0, "k");
  cluster.CheckMakesSnapshots();
  // The deposed leader leads again, and must answer from the snapshot that it has got.
  ForceLeader(servers, leader, [&cluster](const std::vector<int>& majority) {
    cluster.ConnectClient(0, majority);
    cluster.Put(0, "filler", cluster.NewText());
  });
  cluster.Get(0, "k");
  cluster.RestartAndReadOnSomeSeeds();
}

void RestartFromEachSave(sim::World& world, int servers) {
  KvCluster cluster(world, {.servers = servers,
                            .clients = 6,
                            .max_raft_state = kLimit,
                            .slowest_save = absl::Milliseconds(4)});
  cluster.Put(0, "k", cluster.NewText());
  RestartAfterEachSave(cluster.servers(),
                       BurstsOfAppends(cluster, cluster.servers(), "k", "filler"));
  cluster.CheckMakesSnapshots();
}

LAB_TEST(Kv3B, EachSavedState, 2, "A server in each role restarts from every saved state") {
  RestartFromEachSave(world, 3);
}

LAB_TEST(Kv3B, EachSavedStateAlone, 2, "A single server restarts from every saved state") {
  RestartFromEachSave(world, 1);
}

}  // namespace
}  // namespace tests
