// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5D: observers. Their answers must be right, as in 5A.

#include <cstdint>

#include "absl/strings/str_format.h"
#include "tests/cluster/weather.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/coord/tree_workload.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

using coord::Create;
using coord::Get;
using coord::Set;
using coord::Sync;

LAB_TEST(Coord5D, Observers, 8, "Observers serve reads and forward writes") {
  constexpr int kClients = 4;
  constexpr int kReads = 300;
  CoordCluster cluster(world, {.servers = 3, .observers = 2, .clients = kClients + 1});
  for (int client = 0; client < kClients; ++client) {
    cluster.ConnectClient(client, {3 + client % 2});
  }
  Workload workload(cluster, {.has_sessions = true, .has_watches = true});
  workload.Begin(kClients, 150);
  SleepMillis(2000);
  cluster.EndWork();
  cluster.ConnectClient(kClients, {3});
  cluster.Do(kClients, Create("/read", cluster.NewText()));
  const auto calls_of_servers = [&cluster] {
    int64_t calls = 0;
    for (int server = 0; server < 5; ++server) calls += cluster.servers().network().sent(server);
    return calls;
  };
  const int64_t before = calls_of_servers();
  for (int i = 0; i < kReads; ++i) cluster.Do(kClients, Get("/read"));
  const int64_t calls = calls_of_servers() - before;
  if (calls < kReads / coord_rules::kLocalReads.count()) return;
  cluster.Fail(coord_rules::kLocalReads,
               absl::StrFormat(
                   "during %d reads at an observer, it and the servers called each other %d times",
                   kReads, calls),
               {.advice = "An observer answers reads from its own copy."});
}

LAB_TEST(Coord5D, ObserverKeeps, 3, "An observer's idle client keeps its session and its watch") {
  constexpr absl::Duration kTimeout = absl::Seconds(3);
  CoordCluster cluster(world,
                       {.servers = 3, .observers = 1, .clients = 2, .session_timeout = kTimeout});
  cluster.ConnectClient(0, {3});
  MoveIn(cluster, 0);
  cluster.Do(0, coord::Watched(Get("/")));
  sim::SleepFor(1.5 * kTimeout);
  cluster.Do(1, Set("/", cluster.NewText()));
  AwaitEvent(cluster, 0, "/", "its text was replaced",
             {.advice = "The client reaches only an observer."});
  CheckLives(cluster, 0, coord_rules::kSessionLives, "it could reach an observer all the time");
}

LAB_TEST(Coord5D, NoVotes, 6, "Observers do not count toward a majority") {
  CoordCluster cluster(world, {.servers = 3, .observers = 3, .clients = 3});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (int client = 0; client < 3; ++client) cluster.ConnectClient(client, {3, 4, 5});
  cluster.servers().Crash(cluster.servers().AwaitOneLeader());
  const int second = static_cast<int>(cluster.chance().Choose(3, "second"));
  cluster.servers().Crash(cluster.servers().up(second) ? second : cluster.servers().After(second));
  cluster.Begin(0, {Set("/a", cluster.NewText())});
  cluster.Begin(1, {Sync()});
  cluster.Begin(2, {Get("/a")});
  SleepMillis(2000);
}

LAB_TEST(Coord5D, CatchesUp, 8, "An observer catches up on everything it missed") {
  CoordCluster cluster(
      world, {.servers = 3, .observers = 1, .clients = 2, .max_raft_state = kSmallRaftState});
  cluster.ConnectClient(0, {3});
  const int long_round = static_cast<int>(cluster.chance().Choose(4, "long round"));
  for (int round = 0; round < 4; ++round) {
    cluster.ConnectObserver(3, {});
    if (cluster.chance().Chance(1, 3, "restart")) cluster.RestartObserver(3);
    cluster.ConnectClient(1, {cluster.servers().AwaitOneLeader()});
    const uint64_t writes = round == long_round ? 160 : 10;
    for (uint64_t i = 0; i < writes; ++i) cluster.Do(1, RandomOperation(cluster));
    OldRequests requests(cluster);
    cluster.Do(1, Set("/", cluster.NewText()));
    requests.Stop();
    // It must find another server than before.
    const int down = static_cast<int>(cluster.chance().Choose(3, "down"));
    if (cluster.chance().Chance(1, 3, "only a snapshot")) {
      // First it reaches a server that has just booted, and has applied no entry since.
      cluster.servers().Restart(down);
      cluster.ConnectObserver(3, {down});
      SleepMillis(400);
    }
    cluster.servers().Crash(down);
    cluster.ConnectObserver(3, {0, 1, 2});
    cluster.Do(0, {Sync(), Get("/a"), Get("/b"), coord::Children("/")});
    cluster.servers().RestartAndConnect(down);
    if (round != long_round) continue;
    // A missed write arrives again. The observer may know it only from a snapshot.
    requests.Repeat();
    cluster.Do(0, {Sync(), Get("/")});
  }
  // Its last server still answers, but is cut off from the other servers and has no news.
  const int lonely = cluster.servers().After(cluster.servers().AwaitOneLeader());
  cluster.ConnectObserver(3, {lonely});
  SleepMillis(1500);
  if (cluster.servers().AwaitOneLeader() == lonely) return;  // it would still take writes
  cluster.servers().Partition({lonely});
  cluster.ConnectObserver(3, {0, 1, 2});
  cluster.Do(0, {Set("/", cluster.NewText()), Get("/")});
}

LAB_TEST(Coord5D, ObserverSwarm, 6, "Observers under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast =
      DrawForecast(world, {.crashes = true, .slow_disks = true, .stream = "observers"});
  CoordCluster cluster(world, {.servers = 3,
                               .observers = 2,
                               .clients = kClients,
                               .max_raft_state = kSmallRaftState,
                               .slowest_save = forecast.slowest_save,
                               .other_timeouts = DrawTimeouts(world)});
  Weather weather(cluster.servers(), forecast);
  Workload workload(cluster, {.has_sessions = true, .has_watches = true, .name = "observers"});
  workload.Begin(kClients, 200);
  for (int i = 0; i < 10; ++i) {
    const int observer = 3 + i % 2;
    // It may keep one server that is cut off from the others.
    cluster.ConnectObserver(observer, {static_cast<int>(cluster.chance().Choose(3, "server"))});
    SleepMillis(RandomMillis(cluster, 1500));
    if (cluster.chance().Chance(1, 3, "restart")) cluster.RestartObserver(observer);
    cluster.ConnectObserver(observer, {0, 1, 2});
  }
  weather.End();
  cluster.EndWork();
}

}  // namespace
}  // namespace tests
