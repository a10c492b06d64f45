// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2F: servers join and leave a running cluster. Chapter 4 of Ongaro's dissertation.

#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "tests/harness/prerequisite.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/administrator.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/requests.h"
#include "tests/raft/support/faults/weather.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using enum raft::Change;

bool Maybe(sim::World& world, const char* site) { return world.choices("test").Chance(1, 2, site); }

// Checks that (n - 1) / 2 of n voters may be away, and no more.
void CheckSize(Cluster& cluster, Administrator& administrator) {
  const int leader = administrator.AwaitCalm().leader;
  const int size = static_cast<int>(administrator.voters().size());
  const int majority = size / 2 + 1;
  administrator.LeaveVoters(majority, leader);
  administrator.AwaitAgreement(majority);
  if (size == 1) return;
  SleepMillis(200);
  std::vector<int> connected;
  for (const int voter : administrator.voters()) {
    if (cluster.connected(voter) && voter != leader) connected.push_back(voter);
  }
  cluster.Disconnect(connected.front());
  SleepMillis(100);
  administrator.CheckNoProgress();
  for (const int voter : administrator.voters()) cluster.Connect(voter);
}

const sim::Rule* TryOneSteadyRaft() {
  if (TryOneRaft(/*steady=*/true) == nullptr) return nullptr;
  const sim::Rule* const of_plain_raft = TryOneRaft(/*steady=*/false);
  return of_plain_raft != nullptr ? of_plain_raft : &raft_rules::kPreVotesAlone;
}

[[maybe_unused]] const bool kNeedOneVoter =
    RegisterPrerequisite({"Raft2F", "Raft2G", "Raft2H"}, TryOneSteadyRaft);

LAB_TEST(Raft2F, GrowingCluster, 7, "A cluster grows from three servers to seven") {
  Cluster cluster(world, {.servers = 7, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  for (int server = 3; server < 7; ++server) {
    administrator.Add(server);
    CheckSize(cluster, administrator);
  }
}

LAB_TEST(Raft2F, ShrinkingCluster, 7, "A cluster shrinks from four servers to one") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  const int fewest = MayUseOneServer() ? 1 : 2;
  for (int server = 3; server >= fewest; --server) {
    administrator.RemoveVoter(server);
    CheckSize(cluster, administrator);
  }
  if (fewest > 1 || !administrator.Ask(kRemove, 0)) return;
  cluster.Fail(raft_rules::kOneVoter, "n0 is the only voter, but began to remove itself");
}

LAB_TEST(Raft2F, NewServerUnderLoad, 6, "A new server catches up while commands arrive") {
  Cluster cluster(world, {.servers = 4,
                          .snapshots = Maybe(world, "snapshots"),
                          .steady = true,
                          .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  BeginLoad(cluster);
  SleepMillis(6000);
  administrator.Add(3);
  administrator.AwaitAgreement(4);
  cluster.Crash(static_cast<int>(cluster.chance().Choose(4, "victim")));
  administrator.AwaitAgreement(3);
}

LAB_TEST(Raft2F, UnreachableLearner, 5, "A learner that is down does not become a voter") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  const Reign reign = administrator.AwaitCalm();
  administrator.AddDeadLearner(3);
  administrator.CheckStaysLearner(3, [&] { return administrator.Ask(kPromote, 3); });
  const int follower = (reign.leader + 1) % 3;
  cluster.Crash(follower);
  administrator.AwaitAgreement(2);  // the learner counts in no majority
  administrator.RemoveVoter(follower);
  administrator.Remove(3);
}

LAB_TEST(Raft2F, RemovedServer, 6, "A removed server does not disrupt the cluster") {
  const bool was_away = Maybe(world, "away");
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  const Reign reign = administrator.AwaitCalm();
  const int removed = cluster.After(reign.leader);
  if (was_away) cluster.Disconnect(removed);
  administrator.Remove(removed);
  if (was_away) cluster.Connect(removed);
  CheckStays(cluster, reign, absl::Seconds(10), 3,
             {.advice = absl::StrFormat("n%d was removed, and may not know it. It asks for votes, "
                                        "but all others hear from a leader.",
                                        removed)});
}

// The leader removes itself while the remaining voters lack one of their majority, so it must not count
// itself: neither as a leader, nor as a candidate.
void RemoveLeaderAtBoundary(Cluster& cluster, Administrator& administrator, Director& director) {
  const Reign reign = administrator.AwaitCalm();
  std::set<int> remaining = administrator.voters();
  remaining.erase(reign.leader);
  ShortQuorum quorum(cluster, director, reign, remaining);
  administrator.BeginAt(reign.leader, kRemove, reign.leader);
  quorum.CheckLeaderGivesUp(raft_rules::kVotersCommit);
  quorum.LetCampaign(reign.leader);
  quorum.LeaveBareMajority();
  administrator.Remove(reign.leader);
  cluster.Crash(reign.leader);
  for (const int voter : remaining) cluster.Connect(voter);
}

LAB_TEST(Raft2F, LeaderRemovesItself, 6, "A leader removes itself") {
  Cluster cluster(world, {.servers = 5, .steady = true, .founders = std::set{0, 1, 2, 3, 4}});
  Administrator administrator(cluster);
  Director director(cluster);
  RemoveLeaderAtBoundary(cluster, administrator, director);  // four voters remain
  RemoveLeaderAtBoundary(cluster, administrator, director);  // three remain
  const int old = administrator.AwaitCalm().leader;
  administrator.Remove(old);
  for (int look = 0; look < raft_rules::kRemovedLeader.time() / absl::Milliseconds(100); ++look) {
    SleepMillis(100);
    for (const int voter : administrator.voters()) {
      if (!cluster.Leads(voter)) continue;
      cluster.Crash(old);
      return administrator.AwaitAgreement(2);
    }
  }
  cluster.Fail(raft_rules::kRemovedLeader,
               absl::StrFormat("the leader n%d was removed, but %s later no voter leads", old,
                               raft_rules::kRemovedLeader.Shown()),
               {.citation = "A leader that is not a voter must step down when its removal is "
                            "committed (section 4.2.2 of the dissertation)."});
}

LAB_TEST(Raft2F, DownToOne, 5, "One of two servers fails, and the other continues") {
  const int left = MayUseOneServer() ? 1 : 2;
  const std::set<int> founders = left == 1 ? std::set{0, 1} : std::set{0, 1, 2};
  Cluster cluster(world, {.servers = left + 1, .steady = true, .founders = founders});
  Administrator administrator(cluster);
  const int failed = cluster.After(administrator.AwaitCalm().leader);
  cluster.Crash(failed);
  for (int tries = 0; tries < 5 && !administrator.Ask(kRemove, failed); ++tries) {
    SleepMillis(10);
  }
  administrator.AwaitAgreement(left);
  if (left > 1) administrator.Remove(failed);  // two of three also commit without the change
}

struct Nonsense {
  raft::Change change;
  int server;
  const char* what;
};

void CheckRefuses(Cluster& cluster, int leader, const Nonsense& asked) {
  const auto reply = ElectiveCalls(cluster).ChangeMembers(leader, asked.change, asked.server);
  if (!reply.has_value() || reply->index == 0) return;
  cluster.Accuse(
      leader, raft_rules::kSenselessChange,
      absl::StrFormat("n%d was asked to %s", leader,
                      absl::StrReplaceAll(asked.what, {{"%d", absl::StrCat(asked.server)}})),
      {.advice =
           absl::StrFormat("Its ChangeMembers() returned index %d; expected 0.", reply->index)});
}

// REQUIRES: n0 to n2 are voters, n3 is a learner, and n6 is no member.
void CheckRefusesNonsense(Cluster& cluster, int leader) {
  const int voter = (leader + 1) % 3;
  SleepMillis(500);  // the learner catches up
  for (const Nonsense& asked : {Nonsense{kAddLearner, voter, "add the voter n%d as a learner"},
                                {kAddLearner, 3, "add the learner n%d again"},
                                {kPromote, voter, "promote the voter n%d"},
                                {kPromote, 6, "promote n%d, which is not a member"},
                                {kRemove, 6, "remove n%d, which is not a member"}}) {
    CheckRefuses(cluster, leader, asked);
  }
  if (!ElectiveCalls(cluster).Transfer(leader, 3)) return;
  cluster.Fail(raft_rules::kSuccessorVotes,
               absl::StrFormat(
                   "n3 is only a learner, but TransferLeadership(3) on n%d returned true", leader));
}

LAB_TEST(Raft2F, PatientNewcomers, 5, "New servers wait, and do not count toward a majority") {
  Cluster cluster(world, {.servers = 7, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  const Reign reign = administrator.AwaitCalm();
  CheckStays(cluster, reign, absl::Seconds(6), 3,
             {.advice = "The four other servers are not members."});
  for (int server = 3; server < 7; ++server) {
    const auto state = cluster.GetState(server);
    if (!state.has_value() || !state->is_leader) continue;
    cluster.Accuse(
        server, raft_rules::kMajorityVote,
        absl::StrFormat("n%d claims to lead term %d, but it is not a member of any cluster", server,
                        state->term),
        {.advice = "An empty set of voters has no majority."});
  }
  // As learners, they count toward no majority, neither of three voters nor of four.
  const int learners = 1 + static_cast<int>(cluster.chance().Choose(3, "learners"));
  for (int learner = 3; learner < 3 + learners; ++learner)
    administrator.Await(kAddLearner, learner);
  CheckRefusesNonsense(cluster, reign.leader);
  Director director(cluster);
  CheckBoundary(cluster, director, reign, administrator.voters());
  administrator.Await(kPromote, 3);
  const Reign of_four = administrator.AwaitCalm();
  // A promoted server is no learner any more.
  CheckRefuses(cluster, of_four.leader, {kPromote, 3, "promote the new voter n%d again"});
  CheckBoundary(cluster, director, of_four, administrator.voters());
}

LAB_TEST(Raft2F, ReplaceAll, 7, "Three new servers replace the first three") {
  Cluster cluster(world, {.servers = 6,
                          .snapshots = Maybe(world, "snapshots"),
                          .steady = true,
                          .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  BeginLoad(cluster);
  for (int old = 0; old < 3; ++old) {
    administrator.Add(old + 3);
    administrator.Remove(old);
    cluster.Crash(old);
  }
  administrator.AwaitAgreement(3);
}

LAB_TEST(Raft2F, RestartAfterGrowth, 6, "A cluster restarts after growing from three to five") {
  Cluster cluster(world, {.servers = 5,
                          .snapshots = Maybe(world, "snapshots"),
                          .steady = true,
                          .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  administrator.Add(3);
  administrator.Add(4);
  for (int i = 0; i < 12; ++i) administrator.AwaitAgreement(5);
  for (int server = 0; server < 5; ++server) cluster.Crash(server);
  cluster.RestartAndConnect(0);
  cluster.RestartAndConnect(1);
  SleepMillis(3000);
  administrator.CheckNoProgress();
  cluster.RestartAndConnect(2 + static_cast<int>(cluster.chance().Choose(3, "third")));
  administrator.AwaitAgreement(3);
}

LAB_TEST(Raft2F, RestartAfterRemovals, 5, "Five servers restart after two were removed") {
  Cluster cluster(world, {.servers = 5,
                          .snapshots = Maybe(world, "snapshots"),
                          .steady = true,
                          .founders = std::set{0, 1, 2, 3, 4}});
  Administrator administrator(cluster);
  // n0 misses both changes, and may learn of them only from a snapshot. Then it must lead.
  cluster.Disconnect(0);
  administrator.Remove(1);
  administrator.Remove(2);
  for (int i = 0; i < 12; ++i) administrator.AwaitAgreement(2);
  cluster.Connect(0);
  for (const int removed : {1, 2}) cluster.Crash(removed);
  const Reign reign = administrator.AwaitCalm();
  if (reign.leader != 0) {
    cluster.Crash(reign.leader == 3 ? 4 : 3);
    AwaitTransfer(cluster, reign, 0);
  }
  for (int server = 0; server < 5; ++server) cluster.Crash(server);
  cluster.RestartAndConnect(0);
  cluster.RestartAndConnect(3 + static_cast<int>(cluster.chance().Choose(2, "second")));
  administrator.AwaitAgreement(2);
}

LAB_TEST(Raft2F, ComesBack, 5, "A removed server rejoins with its old disk") {
  Cluster cluster(world, {.servers = 3,
                          .snapshots = Maybe(world, "snapshots"),
                          .steady = true,
                          .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  administrator.Remove(2);
  for (int i = 0; i < 30; ++i) administrator.AwaitAgreement(2);
  administrator.Add(2);
  administrator.Remove(1);
  cluster.Crash(1);
  administrator.AwaitAgreement(2);
}

LAB_TEST(Raft2F, Unreliable, 5, "Changes on an unreliable network") {
  Cluster cluster(world,
                  {.servers = 5, .reliable = false, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  administrator.Add(3);
  administrator.Remove(0);
  administrator.Add(4);
  administrator.Remove(1);
  cluster.HealAll();
  administrator.AwaitAgreement(3);
}

LAB_TEST(Raft2F, Swarm, 8, "Random changes under changing faults") {
  const Forecast forecast = DrawForecast(
      world, {.crashes = true, .slow_disks = true, .pairs_apart = true, .stream = "2F"});
  Cluster cluster(world, {.servers = 6,
                          .snapshots = Maybe(world, "snapshots"),
                          .slowest_save = forecast.slowest_save,
                          .steady = true,
                          .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  Weather weather(cluster, forecast);
  Requests(cluster, weather, {.transfers = true, .changes = true}).MakeFor(absl::Seconds(20));
  weather.End();
  // A change may need the majorities of old and new members, so all servers come back.
  cluster.HealAll();
  administrator.AwaitAgreement(1);
  if (!administrator.voters().contains(5)) administrator.Add(5);
  const int leader = administrator.AwaitCalm().leader;
  const int majority = static_cast<int>(administrator.voters().size()) / 2 + 1;
  administrator.LeaveVoters(majority, leader);
  administrator.AwaitAgreement(majority);
}

LAB_TEST(Raft2F, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  SweepChangeTwice(
      cluster, [] {},
      [&](int leader) {
        return ElectiveCalls(cluster).ChangeMembers(leader, raft::Change::kAddLearner, 3);
      });
  Administrator(cluster).Add(3);
}

}  // namespace
}  // namespace tests
