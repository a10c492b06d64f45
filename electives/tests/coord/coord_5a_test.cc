// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5A: a tree of nodes on several servers. These tests only make the clients work, mostly during
// faults. At the end of each test, all answers must be right (coord_cluster.h).

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/cluster/shown.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/coord/tree_workload.h"
#include "tests/harness/registry.h"
#include "tests/raft/support/services/second_term.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Children;
using coord::Code;
using coord::Create;
using coord::Delete;
using coord::Exists;
using coord::Get;
using coord::Numbered;
using coord::Operation;
using coord::Set;
using coord::Sync;

// Clients that never pause would make thousands of calls.
void Pause(CoordCluster& cluster) { SleepMillis(RandomMillis(cluster, 200)); }

LAB_TEST(Coord5A, Basic, 6, "Two clients share a tree") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2});
  cluster.Do(0, Create("/jobs", cluster.NewText()));
  cluster.Do(0, {Create("/jobs/a", cluster.NewText()), Create("/jobs/b", cluster.NewText())});
  cluster.Do(1, {Sync(), Get("/jobs/a"), Children("/jobs")});
  cluster.Do(1, {Set("/jobs/a", cluster.NewText()), Delete("/jobs/b")});
  cluster.Do(0, {Sync(), Get("/jobs/a"), Exists("/jobs/b"), Children("/jobs")});
}

LAB_TEST(Coord5A, OneClient, 6, "One client makes many calls") {
  CoordCluster cluster(world, {.servers = 3});
  // Elsewhere, each write would take a heartbeat.
  cluster.ConnectClient(0, {cluster.servers().AwaitOneLeader()});
  cluster.Do(0, Create("/first", cluster.NewText()));
  Workload workload(cluster, {});
  for (int i = 0; i < 100; ++i) workload.Work(0, 1);
  constexpr int kWrites = 10;
  const absl::Time began = sim::Now();
  for (int i = 0; i < kWrites; ++i) cluster.Do(0, Set("/", cluster.NewText()));
  const absl::Duration mean = absl::Trunc((sim::Now() - began) / kWrites, absl::Milliseconds(1));
  if (mean <= coord_rules::kQuickWrites.time()) return;
  cluster.FailWithDiagnosis(
      coord_rules::kQuickWrites,
      absl::StrFormat("a write at the leader takes %s on average, without any fault",
                      shown::Duration(mean)),
      coord_diagnosis::OfMessageAlone(),
      {.advice = "Wake the waiting request as soon as its entry is executed."});
}

LAB_TEST(Coord5A, Counter, 6, "Many clients update the same node") {
  constexpr int kClients = 10;
  CoordCluster cluster(world, {.clients = kClients});
  cluster.Do(0, Create("/count", cluster.NewText()));
  for (int client = 0; client < kClients; ++client) {
    cluster.BeginWork(client, [&cluster, client] {
      const Answer old = cluster.Do(client, Get("/count"));
      cluster.Do(client, Set("/count", cluster.NewText(), old.stat.version));
      Pause(cluster);
    });
  }
  SleepMillis(1200);
}

LAB_TEST(Coord5A, Names, 6, "Sequence numbers are never reused") {
  constexpr int kClients = 10;
  CoordCluster cluster(world, {.clients = kClients, .max_raft_state = kSmallRaftState});
  cluster.Do(0, Create("/q", cluster.NewText()));
  for (int client = 0; client < kClients; ++client) {
    cluster.BeginWork(client, [&cluster, client] {
      const Answer made = cluster.Do(client, Numbered(Create("/q/n", cluster.NewText())));
      if (cluster.chance().Chance(3, 4, "delete")) cluster.Do(client, Delete(made.path));
      Pause(cluster);
    });
  }
  SleepMillis(1000);
  for (int server = 0; server < 5; ++server) cluster.servers().Crash(server);
}

LAB_TEST(Coord5A, OnceOnly, 7, "A write whose reply is lost takes effect once") {
  const bool has_snapshots = world.choices("test").Chance(2, 3, "snapshots");
  CoordCluster cluster(world,
                       {.servers = 3, .max_raft_state = has_snapshots ? kSmallRaftState : 0});
  cluster.Do(0, Create("/a", cluster.NewText()));
  const std::vector<Operation> writes = {
      Create("/b", cluster.NewText()), Numbered(Create("/a/n", cluster.NewText())),
      Set("/a", cluster.NewText()), Set("/a", cluster.NewText(), 1), Delete("/b")};
  for (const Operation& write : writes) {
    cluster.Deafen(0);
    cluster.Begin(0, {write});
    SleepMillis(200 + RandomMillis(cluster, 600));
    if (cluster.chance().Chance(1, 5, "restart")) cluster.RestartServers();
    cluster.EndWork();
  }
}

LAB_TEST(Coord5A, OldRequests, 3, "Duplicates of old requests arrive after a restart") {
  const bool has_snapshots = world.choices("test").Chance(2, 3, "snapshots");
  CoordCluster cluster(world,
                       {.servers = 3, .max_raft_state = has_snapshots ? kSmallRaftState : 0});
  OldRequests requests(cluster);
  cluster.Do(0, Create("/a", cluster.NewText()));
  cluster.Do(0, Numbered(Create("/a/n", cluster.NewText())));
  cluster.Do(0, Set("/a", cluster.NewText()));
  requests.Stop();
  std::string large = cluster.NewText();
  large.resize(static_cast<size_t>(coord_rules::kAnswers.count()), 'z');
  cluster.Do(0, Set("/a", large));
  cluster.RestartServers();
  cluster.Do(0, Sync());
  requests.Repeat();
}

// Client 0 sees the change: in a Sync, in its own write, or only in reads.
void ShowChange(CoordCluster& cluster, const Operation& change, uint64_t way) {
  if (way == 1) {
    cluster.Do(0, {Get("/a"), change});  // only the last answer has the new zxid
    return;
  }
  const int64_t zxid = cluster.Do(1, change).zxid;
  if (way == 0) cluster.Do(0, {Sync(), Get("/a")});
  if (way != 2) return;
  for (int i = 0; i < 20 && cluster.Do(0, Get("/a")).zxid < zxid; ++i) SleepMillis(50);
}

LAB_TEST(Coord5A, NeverBack, 7, "A client that switches servers never sees older state") {
  CoordCluster cluster(world, {.clients = 2});
  cluster.Do(1, Create("/a", cluster.NewText()));
  const std::vector<Operation> changes = {Set("/a", cluster.NewText()), Delete("/a"),
                                          Create("/a", cluster.NewText()),
                                          Set("/a", cluster.NewText())};
  const std::vector<Operation> reads = {Get("/a"), Exists("/a"), Children("/a")};
  for (size_t round = 0; round < changes.size(); ++round) {
    std::vector<int> majority;
    const std::vector<int> minority = cluster.servers().CutOffLeader(&majority);
    cluster.ConnectClient(0, majority);
    cluster.ConnectClient(1, majority);
    ShowChange(cluster, changes[round], round == 0 ? 0 : cluster.chance().Choose(3, "way"));
    cluster.ConnectClient(0, minority);
    cluster.Begin(0, {reads[round == 0 ? 0 : cluster.chance().Choose(reads.size(), "read")]});
    SleepMillis(700);
    cluster.EndWork();
  }
}

LAB_TEST(Coord5A, NoLeader, 2, "Clerks and servers pause while there is no leader") {
  CoordCluster cluster(world, {.servers = 3});
  labrpc::Network& network = cluster.servers().network();
  // All calls of the service get their answers at once, but no election ends.
  network.Hold([](const labrpc::Call& call) { return !IsOfService(call); });
  cluster.Begin(0, {Create("/a", cluster.NewText())});
  cluster.CheckPauses();
  network.Hold({});
  for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
}

// No copy is as new as the client until the new leader commits an entry (section 8 of the Raft paper).
LAB_TEST(Coord5A, OnlyReads, 2, "All servers restart, and then clients only read") {
  CoordCluster cluster(world, {.clients = 1});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (const int server : cluster.servers().Shuffled()) cluster.servers().RestartAndConnect(server);
  cluster.Do(0, Get("/a"));
}

LAB_TEST(Coord5A, Minority, 6, "A minority cannot complete a write") {
  CoordCluster cluster(world, {.clients = 4});
  cluster.Do(0, Create("/a", cluster.NewText()));
  std::vector<int> majority;
  const std::vector<int> minority = cluster.servers().CutOffLeader(&majority);
  for (const int client : {0, 1, 2}) cluster.ConnectClient(client, minority);
  cluster.ConnectClient(3, majority);
  cluster.Begin(0, {Set("/a", cluster.NewText())});
  cluster.Do(3, Set("/a", cluster.NewText()));
  cluster.Begin(1, {Sync()});
  cluster.Begin(2, {Get("/a")});
  SleepMillis(2000);
  cluster.Do(3, Get("/a"));
}

LAB_TEST(Coord5A, LocalReads, 5, "Reads need no messages between servers") {
  constexpr int kReads = 400;
  CoordCluster cluster(world, {.servers = 3});
  cluster.Do(0, Create("/a", cluster.NewText()));
  const auto calls_of_servers = [&cluster] {
    int64_t calls = 0;
    for (int server = 0; server < 3; ++server) calls += cluster.servers().network().sent(server);
    return calls;
  };
  const int64_t before = calls_of_servers();
  for (int i = 0; i < kReads; ++i) cluster.Do(0, Get("/a"));
  const int64_t calls = calls_of_servers() - before;
  const bool are_local = calls < kReads / coord_rules::kLocalReads.count();
  sim::CountOccasion(coord_rules::kLocalReads, /*is_done=*/are_local);
  if (are_local) return;
  cluster.FailWithDiagnosis(
      coord_rules::kLocalReads,
      absl::StrFormat("during %d reads of one client, the servers called each other %d times",
                      kReads, calls),
      coord_diagnosis::OfMessageAlone(),
      {.advice = "A server answers a read from its own copy of the tree."});
}

LAB_TEST(Coord5A, Sync, 6, "A deposed leader cannot complete a Sync") {
  CoordCluster cluster(world, {.clients = 2});
  cluster.Do(0, Create("/a", cluster.NewText()));
  const int leader = cluster.servers().AwaitOneLeader();
  cluster.servers().Partition({leader});
  cluster.ConnectClient(0, {leader});
  std::vector<int> others;
  for (int step = 1; step < 5; ++step) others.push_back(cluster.servers().After(leader, step));
  cluster.ConnectClient(1, others);
  cluster.Do(1, Set("/a", cluster.NewText()));
  cluster.Begin(0, {Sync()});
  SleepMillis(1500);
}

LAB_TEST(Coord5A, Order, 7, "Operations take effect in list order") {
  CoordCluster cluster(world, {.reliable = false});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (int round = 0; round < 8; ++round) {
    std::vector<Operation> operations;
    for (int i = 0; i < 10; ++i) {
      operations.push_back(Set("/a", cluster.NewText()));
      operations.push_back(cluster.chance().Chance(1, 2, "read") ? Get("/a") : Sync());
    }
    cluster.Begin(0, operations);
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(30, "pause")));
    if (round % 2 == 0) cluster.servers().Crash(cluster.servers().AwaitOneLeader());
    cluster.EndWork();
  }
}

LAB_TEST(Coord5A, Unreliable, 6, "An unreliable network") {
  RunTreeWorkload(world, {.unreliable = true});
}

LAB_TEST(Coord5A, Partitions, 6, "Partitions") { RunTreeWorkload(world, {.partitions = true}); }

LAB_TEST(Coord5A, Restarts, 6, "Servers lose power") { RunTreeWorkload(world, {.crashes = true}); }

LAB_TEST(Coord5A, Snapshots, 6, "All faults together, with snapshots") {
  RunTreeWorkload(
      world,
      {.unreliable = true, .crashes = true, .partitions = true, .max_raft_state = kSmallRaftState});
}

LAB_TEST(Coord5A, Swarm, 4, "Operations under changing faults") { RunTreeSwarm(world, 0); }

LAB_TEST(Coord5A, SwarmSnapshots, 4, "Operations under changing faults, with snapshots") {
  RunTreeSwarm(world, kSmallRaftState);
}

LAB_TEST(Coord5A, Windows, 3, "A message arrives while a lock is released") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2});
  cluster.Do(0, Create("/a", cluster.NewText()));
  SweepWork(cluster, [&](int client) {
    cluster.DoSometime(client, {Set("/a", cluster.NewText()), Get("/a")});
  });
}

LAB_TEST(Coord5A, LeadsAgain, 2, "A pending entry is overwritten, and its server is re-elected") {
  CoordCluster cluster(world, {.servers = 3, .clients = 3});
  cluster.Do(0, Create("/a", cluster.NewText()));
  // All clients ask for the same write, so only its sender tells whose request an entry holds.
  const Operation write = Set("/a", cluster.NewText());
  const auto begin = [&](int client, int server) {
    cluster.ConnectClient(client, {server});
    cluster.Begin(client, {write});
  };
  OverwriteWaitingRequests(cluster.servers(), {begin, [&] { cluster.EndWork(); }});
}

}  // namespace
}  // namespace tests
