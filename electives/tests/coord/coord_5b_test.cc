// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5B: sessions, and nodes that end with them. At the end of each test, all answers must be right, as
// in 5A.

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/cluster/weather.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/homes.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/coord/tree_workload.h"
#include "tests/harness/registry.h"
#include "tests/raft/support/faults/crossings.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Code;
using coord::Create;
using coord::Delete;
using coord::Ephemeral;
using coord::Get;
using coord::Set;
using coord::Sync;

LAB_TEST(Coord5B, Ephemeral, 8, "Operations on ephemeral nodes") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2});
  cluster.Do(0, Ephemeral(Create("/e", cluster.NewText())));
  cluster.Do(1, {Sync(), Get("/e"), Create("/e/a", cluster.NewText()),
                 Ephemeral(Create("/e/b", cluster.NewText())), Set("/e", cluster.NewText())});
  cluster.Do(1, {Numbered(Ephemeral(Create("/n", cluster.NewText()))), Delete("/e")});
}

LAB_TEST(Coord5B, Alive, 12, "A connected client keeps its session") {
  CoordCluster cluster(world, {.clients = 4, .session_timeout = absl::Seconds(2)});
  for (int client = 0; client < 4; ++client) MoveIn(cluster, client);
  // Client 1 only reads, at a single server. Client 2 changes the server. Client 3 is silent.
  cluster.ConnectClient(1, {3});
  for (int second = 0; second < 8; ++second) {
    cluster.ConnectClient(2, {second % 5});
    cluster.Do(2, Get("/"));
    for (int i = 0; i < 6; ++i) {
      cluster.Do(1, Get("/"));
      SleepMillis(150);
    }
  }
  CheckQuiet(cluster, 3);
  for (int client = 0; client < 4; ++client) {
    CheckLives(cluster, client, coord_rules::kSessionLives, "it could reach a server all the time");
  }
}

LAB_TEST(Coord5B, NewLeader, 12, "A new leader gives each client its full timeout") {
  CoordCluster cluster(world, {.clients = 3, .session_timeout = absl::Seconds(4)});
  for (int client = 0; client < 3; ++client) MoveIn(cluster, client);
  for (int round = 0; round < 2; ++round) {
    // Without a majority, there is no leader for longer than the timeout.
    const int crashed = round == 0 ? 1 : 3;
    const int leader = cluster.servers().AwaitOneLeader();
    for (int i = 0; i < crashed; ++i) {
      cluster.servers().Crash(cluster.servers().After(leader, i));
    }
    SleepMillis(4500);
    for (int i = 0; i < crashed; ++i) {
      cluster.servers().RestartAndConnect(cluster.servers().After(leader, i));
    }
    for (int client = 0; client < 3; ++client) cluster.Do(client, Get("/"));
  }
  for (int client = 0; client < 3; ++client) {
    CheckLives(cluster, client, coord_rules::kSessionLives, "it could reach each new leader");
  }
}

LAB_TEST(Coord5B, Gone, 14, "A lost client's nodes are deleted together") {
  constexpr absl::Duration kTimeout = absl::Milliseconds(2900);  // no whole number of seconds
  CoordCluster cluster(world, {.clients = 2, .session_timeout = kTimeout});
  MoveIn(cluster, 0, 10);
  const absl::Time heard = sim::Now();
  cluster.Do(0, Set(CoordCluster::HomeOf(0), cluster.NewText()));
  cluster.Crash(0);
  AwaitEmptyHome(cluster, 1, 0, kTimeout, /*has_no_faults=*/true);
  if (sim::Now() - heard > kTimeout) return;
  cluster.FailWithDiagnosis(
      coord_rules::kSessionTimeout,
      absl::StrFormat("client 0's ephemeral nodes were gone %s after its last write",
                      shown::Duration(sim::Now() - heard)),
      coord_diagnosis::OfClients({0}),
      {.advice =
           absl::StrFormat("Its session has a timeout of %s.", absl::FormatDuration(kTimeout))});
}

LAB_TEST(Coord5B, Close, 8, "A closed session ends at once") {
  CoordCluster cluster(world, {.servers = 3, .clients = 3, .session_timeout = absl::Seconds(60)});
  for (int client = 0; client < 2; ++client) MoveIn(cluster, client, 2);
  cluster.Close(0);
  cluster.Do(0, Get("/"));
  cluster.Do(0, Create("/late", cluster.NewText()));
  // This client has never called anything.
  cluster.Close(2);
  cluster.Do(2, Create("/late", cluster.NewText()));
  // This client's first tries fail.
  const uint64_t fault = cluster.chance().Choose(3, "fault");
  if (fault == 0) cluster.ConnectClient(1, {});
  if (fault == 1) cluster.Deafen(1);
  if (fault == 2) {
    for (int server = 0; server < 3; ++server) cluster.servers().Disconnect(server);
  }
  cluster.BeginOnce(1, [&cluster] { cluster.Close(1, kLongerThanAnyRun); });
  SleepMillis(500 + RandomMillis(cluster, 3000));
}

// Fails the run if the client's call was not refused.
void CheckRefused(CoordCluster& cluster, int client, const coord::Operation& operation) {
  if (cluster.Do(client, operation).code == Code::kSessionEnded) return;
  cluster.FailWithDiagnosis(
      coord_rules::kToldOfEnd,
      absl::StrFormat("client %d came back after its session had ended, and its call did "
                      "not return kSessionEnded",
                      client),
      coord_diagnosis::OfCall(cluster.LastPlace(client).call),
      {.advice = "A client must learn that its nodes are gone."});
}

LAB_TEST(Coord5B, ComesBack, 12, "A client learns that its session has ended") {
  constexpr absl::Duration kTimeout = coord_rules::kSessionLives.time();
  CoordCluster cluster(world, {.clients = 2,
                               .max_raft_state = kSmallRaftState,
                               .session_timeout = kTimeout,
                               .other_timeouts = {{1, kLongerThanAnyRun}}});
  OldRequests requests(cluster);
  MoveIn(cluster, 0);
  requests.Stop();
  cluster.MayEnd(0);
  cluster.ConnectClient(0, {});
  AwaitEmptyHome(cluster, 1, 0, kTimeout);
  if (cluster.chance().Chance(1, 2, "restart")) {
    // Only the snapshots know of the end.
    FillLog(cluster, 1);
    cluster.RestartServers();
    cluster.Do(1, Sync());
  }
  cluster.ConnectClient(0, {0, 1, 2, 3, 4});
  if (cluster.chance().Chance(1, 2, "repeat")) requests.Repeat();
  SleepMillis(500);
  CheckRefused(cluster, 0, Create("/a", cluster.NewText()));
  CheckRefused(cluster, 0, Sync());
  CheckRefused(cluster, 0, Create("/b", cluster.NewText()));
}

LAB_TEST(Coord5B, LateCreate, 12, "A request arrives after its session has ended") {
  CoordCluster cluster(world, {.clients = 2, .session_timeout = absl::Seconds(1)});
  MoveIn(cluster, 0);
  cluster.MayEnd(0);
  labrpc::Network& network = cluster.servers().network();
  // The request waits on its way to a server, or between that server and the leader.
  // Its retries wait, too: they might count as signs of life.
  bool reaches_server = cluster.chance().Chance(1, 2, "reaches");
  const std::string text = cluster.NewText();
  network.Hold([&cluster, &reaches_server, text](const labrpc::Call& call) {
    if (call.state != labrpc::Call::State::kRequestSent) return false;
    const bool is_create = call.args.find(text) != call.args.npos;
    if (call.from == cluster.NodeOf(0)) return !is_create || !std::exchange(reaches_server, false);
    return is_create && IsOfService(call);
  });
  cluster.Begin(0, {Ephemeral(Create(cluster.NewPath(0), text))});
  AwaitEmptyHome(cluster, 1, 0, /*timeout=*/absl::Seconds(1));
  network.Hold({});
  for (const labrpc::Call& call : network.Held()) network.Release(call.id);
  SleepMillis(500);
}

LAB_TEST(Coord5B, MadeAgain, 8, "A node recreated by another client survives") {
  CoordCluster cluster(world, {.clients = 3, .session_timeout = absl::Seconds(2)});
  MoveIn(cluster, 0);
  cluster.Do(0, Ephemeral(Create("/x", cluster.NewText())));
  cluster.Do(1, {Sync(), Delete("/x"), Ephemeral(Create("/x", cluster.NewText()))});
  cluster.Crash(0);
  AwaitEmptyHome(cluster, 1, 0, /*timeout=*/absl::Seconds(2));
}

LAB_TEST(Coord5B, Restarts, 8, "Sessions survive power cuts and snapshots") {
  CoordCluster cluster(
      world,
      {.clients = 3, .max_raft_state = kSmallRaftState, .session_timeout = absl::Seconds(3)});
  for (int client = 0; client < 3; ++client) MoveIn(cluster, client, 4);
  for (int round = 0; round < 2; ++round) {
    if (round == 1) {
      // Only the snapshots know client 0 when the power is back.
      cluster.Crash(0);
      for (int i = 0; i < 10; ++i) cluster.Do(1, Set("/", cluster.NewText()));
    }
    for (int server = 0; server < 5; ++server) cluster.servers().Crash(server);
    SleepMillis(500);
    for (int server = 0; server < 5; ++server) cluster.servers().RestartAndConnect(server);
    cluster.Do(1, Set("/", cluster.NewText()));
    SleepMillis(2000);
  }
  AwaitEmptyHome(cluster, 1, 0, /*timeout=*/absl::Seconds(3));
}

LAB_TEST(Coord5B, Swarm, 6, "Sessions under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast =
      DrawForecast(world, {.crashes = true, .slow_disks = true, .stream = "sessions"});
  CoordCluster cluster(world, {.clients = kClients,
                               .max_raft_state = kSmallRaftState,
                               .slowest_save = forecast.slowest_save,
                               .session_timeout = absl::Seconds(1)});
  for (int client = 0; client < kClients; ++client) MoveIn(cluster, client);
  Weather weather(cluster.servers(), forecast);
  Workload workload(cluster, {});
  for (int client = 0; client < kClients; ++client) {
    cluster.MayEnd(client);
    cluster.BeginWork(client, [&cluster, &workload, client] {
      cluster.DoSometime(client, {NewEphemeral(cluster, client)});
      if (client == 0) workload.MayClose(0);
      workload.Work(client, 650);
    });
  }
  SleepMillis(8000);
  weather.End();
  cluster.EndWork();
}

LAB_TEST(Coord5B, Windows, 3, "A message arrives while a lock is released") {
  CoordCluster cluster(world, {.servers = 3, .clients = 3});
  MoveIn(cluster, 2);
  SweepWork(cluster, [&](int client) {
    cluster.DoSometime(client, {Ephemeral(Create("/e", cluster.NewText())), Delete("/e")});
  });
  cluster.Close(2);
}

LAB_TEST(Coord5B, LostProposal, 3, "A leader's expiry entry is lost before re-election") {
  // The other leaders are gone before their own timeout for the session.
  constexpr absl::Duration kTimeout = absl::Seconds(5);
  CoordCluster cluster(world, {.servers = 3,
                               .clients = 2,
                               .session_timeout = kTimeout,
                               .other_timeouts = {{1, kLongerThanAnyRun}}});
  MoveIn(cluster, 0);
  cluster.Crash(0);
  sim::SleepFor(kTimeout - absl::Seconds(1));
  const auto propose = [](int /*leader*/) { SleepMillis(1500); };
  LoseProposal(cluster.servers(), propose, [&cluster](const std::vector<int>& majority) {
    cluster.ConnectClient(1, majority);
    cluster.Do(1, Set("/", cluster.NewText()));
  });
  AwaitEmptyHome(cluster, 1, 0, kTimeout);
}

}  // namespace
}  // namespace tests
