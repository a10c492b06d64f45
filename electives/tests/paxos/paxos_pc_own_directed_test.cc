// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: schedules in which a server's own log, disk or snapshot decides.

#include <algorithm>
#include <optional>
#include <vector>

#include "tests/harness/registry.h"
#include "tests/paxos/drive_log.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

// Only the calls of `leader` to `followers` travel. Returns false if it does not become the leader.
bool LetLeadWith(Cluster& cluster, Director& director, int leader,
                 const std::vector<int>& followers) {
  if (!Leads(cluster, leader)) GiveHeadStart(cluster, director, followers);
  director.SetRule([=](const Call& call) {
    const bool travels = call.from == leader && std::ranges::count(followers, call.to) > 0;
    return travels ? Fate::kDeliver : Fate::kLose;
  });
  return director.TryAwait([&] { return Leads(cluster, leader); }, kSomeBallots);
}

// Gives the leader a command, and waits until it has applied the command.
void ChooseAt(Cluster& cluster, Director& director, int leader) {
  const std::optional<Director::Taken> taken = director.Give(leader);
  if (!taken.has_value()) return;
  director.TryAwait([&] { return cluster.HasApplied(leader, taken->index); }, absl::Seconds(1));
}

// The old leader hears of the candidate's ballot, and restarts. Its proposals keep their ballots.
void PromiseAndRestart(Cluster& cluster, Director& director, int old_leader, int candidate) {
  director.SetRule([=](const Call& call) {
    const bool arrives = IsBetween(call, candidate, old_leader) && IsRequest(call, kPrepareLog);
    return arrives ? Fate::kDeliver : Fate::kLose;
  });
  director.TryAwait([&] { return !Leads(cluster, old_leader); }, kSomeBallots);
  cluster.RestartAndConnect(old_leader);
}

LAB_TEST(PaxosPC, HighestProposal, 4, "The highest ballot determines a slot's command") {
  sim::Enforce(paxos_rules::kHighestBallot);
  Cluster cluster(world, {.servers = 5});
  Director director(cluster);
  for (const bool is_in_own_log : {true, false}) {
    AgreeAgain(cluster, director);
    const int first = cluster.AwaitOneLeader();
    const int second = cluster.After(first);
    const int witness = cluster.After(first, 2);
    const int outsider = cluster.After(first, 4);
    director.LoseAll();
    director.Give(first);
    if (!LetLeadWith(cluster, director, second, {witness, cluster.After(first, 3)})) continue;
    ChooseAt(cluster, director, second);
    director.LoseAll();
    if (cluster.chance().Chance(1, 2, "restart")) cluster.RestartAndConnect(witness);
    // The first leader has an older command for the slot. Only the witness has the chosen one.
    const int third = is_in_own_log ? witness : outsider;
    if (cluster.chance().Chance(1, 2, "promise"))
      PromiseAndRestart(cluster, director, first, third);
    LetLeadWith(cluster, director, third, {first, is_in_own_log ? outsider : witness});
    ChooseAt(cluster, director, third);
  }
  AgreeAgain(cluster, director);
}

LAB_TEST(PaxosPC, LeaderSaves, 3, "A leader saves a command before counting itself") {
  sim::Enforce(paxos_rules::kSaveFirst);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  AgreeAgain(cluster, director);
  const int leader = cluster.AwaitOneLeader();
  const int other = cluster.After(leader, 2);
  LetLeadWith(cluster, director, leader, {cluster.After(leader)});
  ChooseAt(cluster, director, leader);
  cluster.RestartAndConnect(leader);
  // Only the disk of the old leader can tell this majority of the chosen command.
  if (LetLeadWith(cluster, director, other, {leader})) ChooseAt(cluster, director, other);
  AgreeAgain(cluster, director);
}

LAB_TEST(PaxosPC, NewerSnapshot, 3, "A follower has forgotten more slots than its leader") {
  Cluster cluster(world, {.servers = 3, .snapshots = true, .never_snapshots = 0});
  Director director(cluster);
  LetLeadWith(cluster, director, 0, {1, 2});
  for (int i = 0; i < 10; ++i) AgreeAgain(cluster, director);
  // One follower gets an old Accept again, and the other one boots from its snapshot.
  const Call* const old = director.LastSent(
      [](const Call& call) { return IsRequest(call) && call.to == 1 && IsAbout(call, 3); });
  if (old != nullptr) cluster.network().Repeat(*old);
  SleepMillis(5);
  AgreeAgain(cluster, director);
  cluster.RestartAndConnect(2);
  AgreeAgain(cluster, director);
}

}  // namespace
}  // namespace tests
