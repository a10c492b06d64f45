// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5B: schedules that aim at the moments in which sessions end, or must not end.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

constexpr absl::Duration kShortTimeout = coord_rules::kSessionLives.time();
// It leaves time for an election and a slow retry.
constexpr absl::Duration kLongTimeout = absl::Seconds(5);

LAB_TEST(Coord5B, CutOffServer, 4, "A clerk switches away from a partitioned server") {
  CoordCluster cluster(world, {.servers = 3, .session_timeout = kLongTimeout});
  Cluster& servers = cluster.servers();
  const int leader = servers.AwaitOneLeader();
  const int server = servers.After(leader, static_cast<int>(cluster.chance().Choose(2, "server")));
  cluster.ConnectClient(0, {server});
  MoveIn(cluster, 0);
  cluster.ConnectClient(0, {0, 1, 2});
  servers.Disconnect(server);
  // The server still answers reads, but they keep no session.
  for (const absl::Time end = sim::Now() + 1.5 * kLongTimeout; sim::Now() < end; SleepMillis(500)) {
    cluster.Do(0, coord::Get("/"));
  }
  servers.Connect(server);
  SleepMillis(500);
  CheckLives(cluster, 0, coord_rules::kSessionLives,
             "it could reach a working server all the time");
}

// Only this server can win the election, for a while. REQUIRES: three servers, of which one is down.
void LetLead(Cluster& servers, int server) {
  labrpc::Network& network = servers.network();
  network.Hold([server](const labrpc::Call& call) { return call.from != server; });
  for (int other = 0; other < servers.size(); ++other) {
    if (servers.up(other)) servers.Connect(other);
  }
  for (int look = 0; look < 100 && !servers.Leads(server); ++look) SleepMillis(50);
  network.Hold({});
  for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
}

LAB_TEST(Coord5B, LeadsAgain, 4, "A re-elected leader discards its old session deadlines") {
  CoordCluster cluster(world, {.servers = 3, .session_timeout = kLongTimeout});
  Cluster& servers = cluster.servers();
  MoveIn(cluster, 0);
  const int first = servers.AwaitOneLeader();
  const absl::Time heard = sim::Now();
  cluster.Do(0, coord::Set(CoordCluster::HomeOf(0), cluster.NewText()));
  cluster.ConnectClient(0, {});
  SleepMillis(250);  // the leader looks at the session

  // The leader hears of a newer term. Then nobody leads for longer than the timeout.
  servers.Disconnect(first);
  const int second = servers.AwaitOneLeader();
  servers.Connect(first);
  SleepMillis(300);
  servers.Crash(second);
  for (int server = 0; server < 3; ++server) servers.Disconnect(server);
  SleepMillis(10);  // a vote that is in flight still arrives, and may elect a leader
  const bool is_in_time = sim::Now() < heard + kLongTimeout && !servers.Leads(0) &&
                          !servers.Leads(1) && !servers.Leads(2);
  if (!is_in_time) return cluster.MayEnd(0);  // a leader may have ended the session rightly
  const int third = 3 - first - second;
  servers.Pause(third);  // its term stays low
  sim::SleepFor(kLongTimeout);
  servers.Resume(third);

  LetLead(servers, first);
  sim::SleepFor(kLongTimeout / 10);
  cluster.ConnectClient(0, {0, 1, 2});
  CheckLives(cluster, 0, coord_rules::kSessionTimeout,
             "it came back long before its timeout under the new leader");
}

// The client makes its home and this number of ephemeral nodes, with few calls.
void MoveInAtOnce(CoordCluster& cluster, int client, int nodes) {
  constexpr size_t kLongestList = 40;
  std::vector<coord::Operation> list = {coord::Create(CoordCluster::HomeOf(client), "")};
  for (int left = nodes; left > 0; --left) {
    list.push_back(NewEphemeral(cluster, client));
    if (left > 1 && list.size() < kLongestList) continue;
    cluster.Do(client, list);
    list.clear();
  }
}

void CheckQuietLog(CoordCluster& cluster) {
  const int64_t before = cluster.servers().last_committed();
  SleepMillis(1000);
  const int64_t entries = cluster.servers().last_committed() - before;
  if (entries <= coord_rules::kQuietLog.count()) return;
  cluster.FailWithDiagnosis(
      coord_rules::kQuietLog,
      absl::StrFormat("the log has grown by %d entries in a second, but no client calls "
                      "anything, and all silent sessions have ended",
                      entries),
      coord_diagnosis::OfMessageAlone());
}

LAB_TEST(Coord5B, ManyEnds, 4, "Each session expires after its own timeout") {
  constexpr int kLost = 4;
  constexpr int kPatient = kLost;
  constexpr int kReader = kLost + 1;
  CoordCluster cluster(
      world, {.servers = 3,
              .clients = kLost + 2,
              .session_timeout = kShortTimeout,
              .other_timeouts = {{kPatient, absl::Seconds(60)}, {kReader, kLongerThanAnyRun}}});
  const int many = cluster.chance().Chance(1, 2, "many nodes") ? 110 : 3;
  const int leader = cluster.servers().AwaitOneLeader();
  for (const int client : {0, 1, kPatient, 2, 3}) {
    if (client == 0) cluster.ConnectClient(0, {leader});  // elsewhere, each write takes a heartbeat
    MoveInAtOnce(cluster, client, client == 0 ? many : 1);
  }
  for (int client = 0; client < kLost; ++client) cluster.Crash(client);
  cluster.ConnectClient(kPatient, {});
  for (int client = 0; client < kLost; ++client) {
    AwaitEmptyHome(cluster, kReader, client, kShortTimeout);
  }
  CheckQuietLog(cluster);
  cluster.ConnectClient(kPatient, {0, 1, 2});
  if (cluster.Do(kPatient, coord::Sync()).code != coord::Code::kSessionEnded) return;
  cluster.FailWithDiagnosis(
      coord_rules::kSessionTimeout,
      absl::StrFormat(
          "client %d's session has ended after a short silence, but its timeout is 60 s", kPatient),
      coord_diagnosis::OfMessageAlone(), {.advice = "Other clients have shorter timeouts."});
}

LAB_TEST(Coord5B, InDoubt, 4, "A write is executed, but its session ends before the reply") {
  CoordCluster cluster(world, {.servers = 3,
                               .clients = 2,
                               .max_raft_state = kSmallRaftState,
                               .session_timeout = kShortTimeout,
                               .other_timeouts = {{1, kLongerThanAnyRun}}});
  MoveIn(cluster, 0);
  cluster.MayEnd(0);
  labrpc::Network& network = cluster.servers().network();
  const std::string text = cluster.NewText();
  network.Hold([&cluster, text](const labrpc::Call& call) {
    return IsReply(call) && call.from == cluster.NodeOf(0) && call.args.find(text) != text.npos;
  });
  cluster.Begin(0, {coord::Create("/a", text)});
  for (int look = 0; look < 200 && network.Held().empty(); ++look) SleepMillis(10);
  cluster.ConnectClient(0, {});
  network.Hold({});
  for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
  AwaitEmptyHome(cluster, 1, 0, kShortTimeout);
  if (cluster.chance().Chance(1, 2, "restart")) {
    FillLog(cluster, 1);
    cluster.RestartServers();
  }
  SleepMillis(1);
  cluster.EndWork();
  cluster.Close(0);
}

}  // namespace
}  // namespace tests
