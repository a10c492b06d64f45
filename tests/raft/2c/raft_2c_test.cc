// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: persistence and unreliable networks. Figure 2, "Persistent state"; section 5.4.2.

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/faults/churn.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/faults/rush.h"
#include "tests/raft/support/faults/swarm.h"
#include "tests/raft/support/faults/workload.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, Persist1, 7, "Basic persistence") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("11", {.expected = 3, .retry = true});
  cluster.CheckSomethingIsSaved();

  for (int server = 0; server < 3; ++server) cluster.Restart(server);
  for (int server = 0; server < 3; ++server) cluster.Connect(server);
  cluster.AwaitAgreement("12", {.expected = 3, .retry = true});

  const int leader1 = cluster.AwaitOneLeader();
  cluster.RestartAndConnect(leader1);
  cluster.AwaitAgreement("13", {.expected = 3, .retry = true});

  const int leader2 = cluster.AwaitOneLeader();
  cluster.Disconnect(leader2);
  const int64_t index = cluster.AwaitAgreement("14", {.expected = 2, .retry = true});
  cluster.RestartAndConnect(leader2);
  cluster.AwaitApplied(index, 3);  // the old leader must catch up before it is needed

  const int follower = cluster.After(cluster.AwaitOneLeader());
  cluster.Disconnect(follower);
  cluster.AwaitAgreement("15", {.expected = 2, .retry = true});
  cluster.RestartAndConnect(follower);
  cluster.AwaitAgreement("16", {.expected = 3, .retry = true});
}

LAB_TEST(Raft2C, Persist2, 8, "More persistence") {
  Cluster cluster(world, {.servers = 5});
  int command = 10;
  const auto next = [&command] { return absl::StrCat(++command); };
  for (int round = 0; round < 3; ++round) {
    cluster.AwaitAgreement(next(), {.expected = 5, .retry = true});

    const int leader = cluster.AwaitOneLeader();
    const auto other = [&](int steps) { return cluster.After(leader, steps); };
    cluster.Disconnect(other(1));
    cluster.Disconnect(other(2));
    cluster.AwaitAgreement(next(), {.expected = 3, .retry = true});

    cluster.Disconnect(leader);
    cluster.Disconnect(other(3));
    cluster.Disconnect(other(4));
    cluster.RestartAndConnect(other(1));
    cluster.RestartAndConnect(other(2));
    SleepMillis(1000);
    cluster.RestartAndConnect(other(3));
    cluster.AwaitAgreement(next(), {.expected = 3, .retry = true});

    cluster.Connect(other(4));
    cluster.Connect(leader);
  }
  cluster.AwaitAgreement("1000", {.expected = 5, .retry = true});
}

// The leader commits commands with one follower, and both crash. Then the leader and the third server
// go on, so the commands can come only from the leader's disk. They arrive at once, so their saves meet.
// `has_shrunk` tells whether the last save was smaller than the one before. That is the best time to crash.
void LeaveCommandsToLeader(Cluster& cluster, const std::function<bool(int server)>& has_shrunk) {
  constexpr int64_t kMostBytes = 60;
  const int leader = cluster.AwaitOneLeader();
  cluster.Disconnect(cluster.After(leader, 2));
  int64_t last = StartAtOnce(cluster, leader, kMostBytes);
  for (int burst = 0; burst < 20 && !has_shrunk(leader); ++burst) {
    last = StartAtOnce(cluster, leader, kMostBytes);
  }
  for (int look = 0; look < 50 && cluster.last_committed() < last; ++look) SleepMillis(10);
  cluster.Crash(cluster.After(leader));
  cluster.RestartAndConnect(leader);
  cluster.Connect(cluster.After(leader, 2));
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  cluster.RestartAndConnect(cluster.After(leader));
}

LAB_TEST(Raft2C, Persist3, 7, "A partitioned leader and a follower crash, the leader restarts") {
  std::map<int, std::pair<size_t, size_t>> sizes;  // of each server's last two saves
  const auto note_save = [&](int server, const std::string& event, const std::string&) {
    if (event == "save") sizes[server] = {sizes[server].second, world.disk(server).state.size()};
  };
  Cluster cluster(world, {.servers = 3, .service_event = note_save});
  cluster.AwaitAgreement("101", {.expected = 3, .retry = true});

  const int leader = cluster.AwaitOneLeader();
  cluster.Disconnect(cluster.After(leader, 2));
  cluster.AwaitAgreement("102", {.expected = 2, .retry = true});

  cluster.Crash(leader);
  cluster.Crash(cluster.After(leader));
  cluster.Connect(cluster.After(leader, 2));
  cluster.RestartAndConnect(leader);
  cluster.AwaitAgreement("103", {.expected = 2, .retry = true});

  cluster.RestartAndConnect(cluster.After(leader));
  cluster.AwaitAgreement("104", {.expected = 3, .retry = true});
  LeaveCommandsToLeader(cluster,
                        [&](int server) { return sizes[server].second < sizes[server].first; });
}

constexpr int kFigure8Rounds = 700;

// These pauses are MIT's. One in ten is long enough for an election or a commit.
void PauseForFigure8(Cluster& cluster) {
  const bool is_long = cluster.chance().Chance(100, 1000, "long-pause");
  const uint64_t most = is_long ? 500 : 13;
  SleepMillis(static_cast<int64_t>(cluster.chance().Choose(most, "pause")));
}

LAB_TEST(Raft2C, Figure8, 10, "Figure 8: entries of earlier terms") {
  Cluster cluster(world, {.servers = 5});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});

  int running = 5;
  for (int round = 0; round < kFigure8Rounds; ++round) {
    int leader = -1;
    for (int server = 0; server < cluster.size(); ++server) {
      const auto reply = cluster.Offer(server, cluster.NewCommand());
      if (reply.has_value() && reply->is_leader) leader = server;
    }
    PauseForFigure8(cluster);
    if (leader != -1) {
      cluster.Crash(leader);
      --running;
    }
    if (running < 3) {
      const auto server = static_cast<int>(cluster.chance().Choose(5, "restart"));
      if (!cluster.up(server)) {
        cluster.RestartAndConnect(server);
        ++running;
      }
    }
  }
  for (int server = 0; server < cluster.size(); ++server) {
    if (!cluster.up(server)) cluster.RestartAndConnect(server);
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  cluster.AwaitProgressOfMajority();
}

LAB_TEST(Raft2C, UnreliableAgree, 5, "Agreement on an unreliable network") {
  Cluster cluster(world, {.servers = 5, .reliable = false});
  int running = 0;
  sim::WaitQueue ended;
  for (int round = 1; round < 50; ++round) {
    for (int client = 0; client < 4; ++client) {
      ++running;
      sim::Go(absl::StrFormat("client %d", client), [&cluster, &running, &ended, round, client] {
        cluster.AwaitAgreement(absl::StrCat(100 * round + client), {.expected = 1, .retry = true});
        --running;
        ended.WakeAll();
      });
    }
    cluster.AwaitAgreement(absl::StrCat("round ", round), {.expected = 1, .retry = true});
  }
  cluster.network().SetReliable(true);
  while (running > 0) ended.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
  cluster.AwaitAgreement("100", {.expected = 5, .retry = true});
}

// A leader that is cut off collects entries that may be replaced. They come in bursts,
// because the leader may call all others in vain after each command.
void FeedLostLeader(Cluster& cluster, int server, int commands) {
  const auto reply = cluster.Start(server, cluster.NewCommand());
  if (!reply.has_value() || !reply->is_leader) return;
  for (int given = 1; given < commands; ++given) {
    sim::Go("client", [&cluster, server] { cluster.Start(server, cluster.NewCommand()); });
  }
}

LAB_TEST(Raft2C, Figure8Unreliable, 10, "Figure 8 on an unreliable network") {
  Cluster cluster(world, {.servers = 5, .reliable = false});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});

  constexpr int kRoundsToBurst = 20;
  const int burst = cluster.chance().Chance(1, 2, "long-logs") ? 30 : 2;
  int connected = 5;
  for (int round = 0; round < kFigure8Rounds; ++round) {
    if (round == kFigure8Rounds / 5) cluster.network().SetLongReordering(true);
    int leader = -1;
    for (int server = 0; server < cluster.size(); ++server) {
      if (!cluster.connected(server)) {
        if (round % kRoundsToBurst == 0) FeedLostLeader(cluster, server, burst);
        continue;
      }
      const auto reply = cluster.Offer(server, cluster.NewCommand());
      if (reply.has_value() && reply->is_leader) leader = server;
    }
    PauseForFigure8(cluster);
    if (leader != -1 && cluster.chance().Chance(1, 2, "cut-leader")) {
      cluster.Disconnect(leader);
      --connected;
    }
    if (connected < 3) {
      const auto server = static_cast<int>(cluster.chance().Choose(5, "connect"));
      if (!cluster.connected(server)) {
        cluster.Connect(server);
        ++connected;
      }
    }
  }
  for (int server = 0; server < cluster.size(); ++server) {
    if (!cluster.connected(server)) cluster.Connect(server);
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  cluster.AwaitProgressOfMajority();
}

LAB_TEST(Raft2C, ReliableChurn, 7, "Churn on a reliable network") {
  Cluster cluster(world, {.servers = 5});
  RunChurn(cluster, /*long_log=*/2100);
}

LAB_TEST(Raft2C, UnreliableChurn, 7, "Churn on an unreliable network") {
  Cluster cluster(world, {.servers = 5, .reliable = false});
  RunChurn(cluster, /*long_log=*/600);
}

LAB_TEST(Raft2C, Swarm, 7, "Changing faults, with crashes and slow disks") {
  RunSwarm(world, {.climate = {.crashes = true, .slow_disks = true}});
}

LAB_TEST(Raft2C, AllAtOnce, 4, "Simultaneous messages and commands, with slow disks") {
  RunRush(world, {.slowest_save = absl::Milliseconds(8)});
}

LAB_TEST(Raft2C, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  Cluster cluster(world, {.servers = 3});
  Crossings(cluster, Commands(cluster), {.crashes = true}).Run(4);
}

}  // namespace
}  // namespace tests
