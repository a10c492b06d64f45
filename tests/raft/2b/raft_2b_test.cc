// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: log replication. Sections 5.3 and 5.4.
//
// Unlike MIT's tests, these expect no particular indices. A Raft may put its own entries between
// commands (a no-op at the start of a term), if it delivers them as such.

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/mutex.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/faults/rush.h"
#include "tests/raft/support/faults/swarm.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

// Gives the leader a command, which it must accept. Returns its reply.
raft::StartReply MustStart(Cluster& cluster, int leader, const std::string& command) {
  const auto reply = cluster.Start(leader, command);
  if (!reply.has_value() || !reply->is_leader) {
    if (!cluster.Leads(leader)) Skip("the leader was deposed just before its command arrived");
    cluster.Accuse(
        leader, raft_rules::kStartAppends,
        absl::StrFormat("n%d claims to be leader, but rejected Start(\"%s\")", leader, command),
        {.advice = "A leader must accept commands even if it cannot reach the others."});
  }
  return *reply;
}

LAB_TEST(Raft2B, BasicAgree, 4, "Agreement without failures") {
  Cluster cluster(world, {.servers = 3});
  for (const char* command : {"100", "200", "300"}) {
    cluster.AwaitAgreement(command, {.expected = 3});
  }
}

LAB_TEST(Raft2B, FollowerFailure, 4, "Progressive failure of followers") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("101", {.expected = 3});

  const int leader1 = cluster.AwaitOneLeader();
  cluster.Disconnect(cluster.After(leader1));
  cluster.AwaitAgreement("102", {.expected = 2});
  SleepMillis(1000);
  cluster.AwaitAgreement("103", {.expected = 2});

  const int leader2 = cluster.AwaitOneLeader();
  cluster.Disconnect(cluster.After(leader2));
  cluster.Disconnect(cluster.After(leader2, 2));
  const int64_t index = MustStart(cluster, leader2, "104").index;
  SleepMillis(2000);
  cluster.CheckNothingAppliedFrom(index, "only the leader has that entry (section 5.3)");
}

LAB_TEST(Raft2B, LeaderFailure, 4, "Failure of leaders") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("101", {.expected = 3});

  cluster.Disconnect(cluster.AwaitOneLeader());
  cluster.AwaitAgreement("102", {.expected = 2});
  SleepMillis(1000);
  cluster.AwaitAgreement("103", {.expected = 2});

  cluster.Disconnect(cluster.AwaitOneLeader());
  SleepMillis(100);  // a reply on its way may still commit an entry of the leader
  const int64_t last = cluster.last_committed();
  for (int server = 0; server < cluster.size(); ++server) cluster.Start(server, "104");
  SleepMillis(2000);
  cluster.CheckNothingAppliedFrom(last + 1, "no two servers can reach each other");
}

LAB_TEST(Raft2B, FailAgree, 4, "Agreement after a follower reconnects") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("101", {.expected = 3});

  const int follower = cluster.After(cluster.AwaitOneLeader());
  cluster.Disconnect(follower);
  cluster.AwaitAgreement("102", {.expected = 2});
  cluster.AwaitAgreement("103", {.expected = 2});
  SleepMillis(1000);
  cluster.AwaitAgreement("104", {.expected = 2});
  cluster.AwaitAgreement("105", {.expected = 2});

  cluster.Connect(follower);
  cluster.AwaitAgreement("106", {.expected = 3, .retry = true});
  SleepMillis(1000);
  cluster.AwaitAgreement("107", {.expected = 3, .retry = true});
}

LAB_TEST(Raft2B, FailNoAgree, 4, "No agreement without a quorum") {
  Cluster cluster(world, {.servers = 5});
  const int64_t first = cluster.AwaitAgreement("10", {.expected = 5});

  const int leader = cluster.AwaitOneLeader();
  for (int steps = 1; steps <= 3; ++steps) cluster.Disconnect(cluster.After(leader, steps));
  const int64_t index = MustStart(cluster, leader, "20").index;
  if (index <= first) {
    cluster.Fail(raft_rules::kStartIndex,
                 absl::StrFormat("the next command after index %d got index %d", first, index));
  }
  SleepMillis(2000);
  cluster.CheckNothingAppliedFrom(index, "only two of five servers can have that entry");

  for (int steps = 1; steps <= 3; ++steps) cluster.Connect(cluster.After(leader, steps));
  // The majority that was cut off may have elected its own leader, and that log lacks "20".
  const int leader2 = cluster.AwaitOneLeader();
  const int64_t index2 = MustStart(cluster, leader2, "30").index;
  if (index2 <= first) {
    cluster.Fail(raft_rules::kStartIndex,
                 absl::StrFormat("Start() returned the committed index %d again", index2));
  }
  cluster.AwaitAgreement("1000", {.expected = 5, .retry = true});
}

// Gives one leader several commands at the same moment. Returns false if its term ends meanwhile.
bool StartsAtOnceAreCommitted(Cluster& cluster) {
  constexpr int kStarts = 5;
  const int leader = cluster.AwaitOneLeader();
  const auto first = cluster.Start(leader, "1");
  if (!first.has_value() || !first->is_leader) return false;

  std::vector<int64_t> indices;
  int running = kStarts;
  bool same_term = true;
  sim::WaitQueue ended;
  for (int i = 0; i < kStarts; ++i) {
    sim::Go(absl::StrCat("client ", i), [&, i] {
      const auto reply = cluster.Start(leader, absl::StrCat(100 + i));
      if (reply.has_value() && reply->is_leader && reply->term == first->term) {
        indices.push_back(reply->index);
      } else {
        same_term = false;
      }
      --running;
      ended.WakeAll();
    });
  }
  while (running > 0) ended.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
  if (!same_term) return false;

  std::vector<std::string> commands;
  for (const int64_t index : indices) {
    const auto command = cluster.AwaitApplied(index, cluster.size(), first->term);
    if (!command.has_value()) return false;
    commands.push_back(*command);
  }
  for (int i = 0; i < kStarts; ++i) {
    const std::string wanted = absl::StrCat(100 + i);
    if (std::find(commands.begin(), commands.end(), wanted) == commands.end()) {
      cluster.Fail(raft_rules::kStartIndex,
                   absl::StrFormat("the leader accepted \"%s\" and still leads that term, but the "
                                   "command is at none of the indices that Start() returned",
                                   wanted));
    }
  }
  return true;
}

LAB_TEST(Raft2B, ConcurrentStarts, 3, "Concurrent calls to Start") {
  Cluster cluster(world, {.servers = 3});
  for (int tries = 0; tries < 5; ++tries) {
    if (tries > 0) SleepMillis(3000);  // let the cluster settle
    if (StartsAtOnceAreCommitted(cluster)) return;
  }
  cluster.Fail(
      raft_rules::kLeaderStays,
      "in 5 tries on a reliable network, no leader kept its term and accepted all 5 commands");
}

LAB_TEST(Raft2B, Bursts, 2, "Bursts of commands") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  for (int burst = 0; burst < 25; ++burst) {
    const int leader = cluster.AwaitOneLeader();
    for (size_t more = cluster.chance().Choose(4, "burst"); more > 0; --more) {
      cluster.Start(leader, cluster.NewCommand());
      sim::SleepFor(absl::Microseconds(static_cast<int64_t>(cluster.chance().Choose(3000, "gap"))));
    }
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = false});
  }
}

LAB_TEST(Raft2B, CatchUp, 2, "A follower catches up with hundreds of commands") {
  constexpr int kMany = 400;
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int rounds = VariantOfSeed(world, 4) == 0 ? 3 : 1;  // long logs are expensive
  for (int round = 0; round < rounds; ++round) {
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    cluster.Disconnect(follower);
    for (int i = 0; i < kMany; ++i) cluster.Start(leader, cluster.NewCommand());
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
    cluster.Connect(follower);
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }
}

LAB_TEST(Raft2B, Rejoin, 5, "A partitioned leader rejoins") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("101", {.expected = 3, .retry = true});

  const int leader1 = cluster.AwaitOneLeader();
  cluster.Disconnect(leader1);
  for (const char* command : {"102", "103", "104"}) cluster.Start(leader1, command);
  cluster.AwaitAgreement("103b", {.expected = 2, .retry = true});

  const int leader2 = cluster.AwaitOneLeader();
  cluster.Disconnect(leader2);
  cluster.Connect(leader1);
  cluster.AwaitAgreement("104b", {.expected = 2, .retry = true});
  cluster.Connect(leader2);
  cluster.AwaitAgreement("105", {.expected = 3, .retry = true});
}

LAB_TEST(Raft2B, Backup, 5, "Fast backup over incorrect follower logs") {
  constexpr int kMany = 50;
  Cluster cluster(world, {.servers = 5});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});

  // A leader and one follower collect many entries that cannot be committed.
  const int leader1 = cluster.AwaitOneLeader();
  for (int steps = 2; steps <= 4; ++steps) cluster.Disconnect(cluster.After(leader1, steps));
  for (int i = 0; i < kMany; ++i) cluster.Start(leader1, cluster.NewCommand());
  SleepMillis(500);

  // The other three servers commit many entries.
  cluster.Disconnect(leader1);
  cluster.Disconnect(cluster.After(leader1));
  for (int steps = 2; steps <= 4; ++steps) cluster.Connect(cluster.After(leader1, steps));
  for (int i = 0; i < kMany; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }

  // The leader of these three and one follower collect many more entries that cannot be committed.
  const int leader2 = cluster.AwaitOneLeader();
  int other = cluster.After(leader1, 2);
  if (other == leader2) other = cluster.After(leader2);
  cluster.Disconnect(other);
  for (int i = 0; i < kMany; ++i) cluster.Start(leader2, cluster.NewCommand());
  SleepMillis(500);

  // Connect the first pair and the server that was left out, which has the newest log of the three.
  for (int server = 0; server < cluster.size(); ++server) cluster.Disconnect(server);
  cluster.Connect(leader1);
  cluster.Connect(cluster.After(leader1));
  cluster.Connect(other);
  for (int i = 0; i < kMany; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }

  for (int server = 0; server < cluster.size(); ++server) cluster.Connect(server);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
}

// REQUIRES: exactly a majority of the servers is connected.
void CheckOneShortCommitsNothing(Cluster& cluster) {
  const int leader = cluster.AwaitOneLeader();
  int follower = cluster.After(leader);
  while (!cluster.connected(follower)) follower = cluster.After(follower);
  cluster.Disconnect(follower);
  const auto started = cluster.Start(leader, cluster.NewCommand());
  if (!started.has_value() || !started->is_leader) return;
  SleepMillis(500);
  cluster.CheckNothingAppliedFrom(started->index,
                                  absl::StrFormat("only %d of %d servers can have that entry",
                                                  cluster.size() / 2, cluster.size()));
}

LAB_TEST(Raft2B, AnySize, 2, "Agreement among one to seven servers") {
  const int servers = SupportedSize(1 + static_cast<int>(VariantOfSeed(world, 7)));
  Cluster cluster(world, {.servers = servers});
  cluster.AwaitAgreement("1", {.expected = servers});
  cluster.AwaitAgreement("2", {.expected = servers});

  const int minority = (servers - 1) / 2;
  const int leader = cluster.AwaitOneLeader();
  for (int steps = 0; steps < minority; ++steps) cluster.Disconnect(cluster.After(leader, steps));
  cluster.AwaitAgreement("3", {.expected = servers - minority, .retry = true});
  if (servers > 1) CheckOneShortCommitsNothing(cluster);
  cluster.HealAll();
  cluster.AwaitAgreement("4", {.expected = servers, .retry = true});
}

LAB_TEST(Raft2B, Swarm, 5, "Agreement under changing faults") {
  RunSwarm(world, {.climate = {.stream = "2B"}});
}

LAB_TEST(Raft2B, AllAtOnce, 4, "Messages and commands arrive at the same moment") {
  RunRush(world, {});
}

LAB_TEST(Raft2B, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 3});
  Scenarios scenarios(cluster, Commands(cluster), /*crashes=*/false);
  std::vector<Scenario> played = {scenarios.ReturningLeader(), scenarios.DeposedLeader()};
  // A deposed leader passes more preemption points than one sample has, and its plays are short.
  // `./lab search` tries all points, so it needs no second sample.
  if (world.options().variation.deviations.empty()) played.push_back(scenarios.DeposedLeader());
  Sweep(cluster).Run(played, 12);
}

LAB_TEST(Raft2B, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  Cluster cluster(world, {.servers = 3});
  Crossings(cluster, Commands(cluster), {}).Run(12);
}

}  // namespace
}  // namespace tests
