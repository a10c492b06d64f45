// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5C: watches. At the end of each test, all answers must be right, as in 5A. And each client must have
// heard of the changes that it watched, in time, and of nothing else (watch_history.h).

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/world/occasions.h"
#include "tests/cluster/weather.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/steps.h"
#include "tests/coord/tree_workload.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

using coord::Children;
using coord::Create;
using coord::Delete;
using coord::Ephemeral;
using coord::Exists;
using coord::Get;
using coord::Operation;
using coord::Set;
using coord::Sync;
using coord::Watched;

LAB_TEST(Coord5C, Events, 20, "Which change causes which event") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2});
  cluster.Do(0, {Watched(Exists("/first")), Watched(Children("/"))});
  cluster.Do(1, Create("/first", cluster.NewText()));
  cluster.Do(0, Sync());
  const auto has_heard = [&] { return cluster.HasHeard(0, "/first") || cluster.HasHeard(0, "/"); };
  // An event that is only late breaks another rule.
  const absl::Time end = sim::Now() + 2 * coord_rules::kEventSoon.time();
  while (!has_heard() && sim::Now() < end) SleepMillis(100);
  const bool has_event = has_heard();
  sim::CountOccasion(coord_rules::kSendsEvents, /*is_done=*/has_event);
  if (!has_event) {
    cluster.FailWithDiagnosis(
        coord_rules::kSendsEvents, "the test saw no event", coord_diagnosis::OfClients({0}),
        {.advice = "Client 0 watches \"/first\" and the children of \"/\". Client 1 has "
                   "made that node, and client 0's Sync has returned since."});
  }
  for (const Operation& read : {Get("/a"), Exists("/a"), Children("/a")}) {
    // The first ones meet no node.
    const std::vector<Operation> writes = {Create("/a", cluster.NewText()),
                                           Set("/a", cluster.NewText(), 7),
                                           Set("/a", cluster.NewText()),
                                           Create("/a/b", cluster.NewText()),
                                           Set("/a/b", cluster.NewText()),
                                           Delete("/a"),
                                           Delete("/a/b"),
                                           Delete("/a"),
                                           Create("/b", cluster.NewText()),
                                           Delete("/b")};
    for (const Operation& write : writes) {
      cluster.Do(0, {Sync(), Watched(read), Watched(Children("/"))});
      cluster.Do(1, write);
      cluster.Do(0, Sync());
    }
  }
}

LAB_TEST(Coord5C, NoGap, 15, "No gap between a read and its watch") {
  CoordCluster cluster(world, {.clients = 4});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (const int client : {1, 2}) {
    cluster.BeginWork(client, [&cluster, client] {
      cluster.Do(client, Set("/a", cluster.NewText()));
      SleepMillis(static_cast<int64_t>(cluster.chance().Choose(100, "pause")));
    });
  }
  for (const int client : {0, 3}) {
    cluster.BeginWork(client, [&cluster, client] {
      cluster.Do(client, Watched(Get("/a")));
      SleepMillis(static_cast<int64_t>(cluster.chance().Choose(30, "pause")));
      cluster.Do(client, Get("/"));
    });
  }
  SleepMillis(1500);
}

LAB_TEST(Coord5C, Silent, 15, "An idle client is notified of changes") {
  CoordCluster cluster(world, {.clients = 2});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (int round = 0; round < 3; ++round) {
    cluster.Do(0, {Sync(), Watched(Get("/a")), Watched(Exists("/b"))});
    cluster.Do(1, Set("/a", cluster.NewText()));
    AwaitEvent(cluster, 0, "/a", "the text of its node was replaced");
  }
  cluster.Do(1, Create("/b", cluster.NewText()));
  AwaitEvent(cluster, 0, "/b", "the node that it is waiting for was created");
  cluster.Do(0, {Watched(Get("/b")), Set("/b", cluster.NewText())});
  AwaitEvent(cluster, 0, "/b", "a later operation in the same call changed the value");
  cluster.Do(0, Watched(Get("/a")));
  CheckQuiet(cluster, 0);
}

LAB_TEST(Coord5C, OtherServer, 20, "Watches survive a server crash") {
  constexpr int kRounds = 4;
  CoordCluster cluster(world, {.clients = 2});
  Cluster& servers = cluster.servers();
  cluster.Do(0, {Create("/a", cluster.NewText()), Create("/b", cluster.NewText())});
  // This watch never ends. A server that has just restarted does not know its node yet.
  cluster.Do(0, {Create("/c", cluster.NewText()), Watched(Get("/c"))});
  for (int round = 0; round < kRounds; ++round) {
    const int server = static_cast<int>(cluster.chance().Choose(5, "server"));
    cluster.ConnectClient(0, {server});
    cluster.Do(0, {Watched(Get("/a")), Watched(Children("/b"))});
    servers.Crash(server);
    cluster.Do(1, {Set("/a", cluster.NewText()), Create(absl::StrCat("/b/", round), "")});
    cluster.ConnectClient(0, {servers.After(server), servers.After(server, 2)});
    AwaitEvent(cluster, 0, "/a", "its text was replaced",
               {.advice = "The client's first server has crashed."});
    if (round == kRounds - 1) {
      // Right after the event, the client reaches only a server that knows nothing.
      servers.Restart(server);
      cluster.ConnectClient(0, {server});
      SleepMillis(600);
      cluster.HearsEvent(0);
      cluster.ConnectClient(0, {servers.After(server)});
    }
    cluster.Do(0, Sync());  // the next watches must not end by this round's changes
    servers.RestartAndConnect(server);
  }
}

LAB_TEST(Coord5C, SessionEnds, 15, "Ending a session triggers watches") {
  CoordCluster cluster(world, {.clients = 3, .session_timeout = absl::Seconds(1)});
  const std::string path = cluster.NewPath(0);
  cluster.Do(0, {Create(CoordCluster::HomeOf(0), cluster.NewText()),
                 Ephemeral(Create(path, cluster.NewText()))});
  cluster.Do(1, {Sync(), Watched(Get(path)), Watched(Children(CoordCluster::HomeOf(0)))});
  cluster.Crash(0);
  SleepMillis(1000);
  AwaitEmptyHome(cluster, 2, 0, /*timeout=*/absl::Seconds(1));
  AwaitEvent(cluster, 1, path, "the node was deleted when client 0's session ended");
}

LAB_TEST(Coord5C, Swarm, 15, "Watches under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast =
      DrawForecast(world, {.crashes = true, .slow_disks = true, .stream = "watches"});
  CoordCluster cluster(world, {.clients = kClients,
                               .max_raft_state = kSmallRaftState,
                               .slowest_save = forecast.slowest_save,
                               .other_timeouts = DrawTimeouts(world)});
  Weather weather(cluster.servers(), forecast);
  Workload workload(cluster, {.has_sessions = true, .has_watches = true});
  workload.Begin(kClients, 200);
  SleepMillis(10'000);
  weather.End();
  cluster.EndWork();
}

LAB_TEST(Coord5C, Windows, 3, "A message arrives while a lock is released") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2});
  cluster.Do(0, Create("/a", cluster.NewText()));
  SweepWork(cluster, [&](int client) {
    cluster.DoSometime(client, {Set("/a", cluster.NewText()), Watched(Get("/a"))});
  });
}

}  // namespace
}  // namespace tests
