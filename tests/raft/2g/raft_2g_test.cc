// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2G: all voters are replaced at once, through a joint phase. Section 6 of the paper, and
// section 4.3 of Ongaro's dissertation.

#include <cstdint>
#include <set>
#include <span>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/administrator.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/crash_sweep.h"
#include "tests/raft/support/faults/requests.h"
#include "tests/raft/support/faults/weather.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using enum raft::Change;
using labrpc::Call;

void AddLearners(Administrator& administrator, int first, int end) {
  for (int server = first; server < end; ++server) administrator.Await(kAddLearner, server);
}

LAB_TEST(Raft2G, AllAtOnce, 7, "Three new servers replace the first three") {
  const bool snapshots = world.choices("test").Chance(1, 2, "snapshots");
  Cluster cluster(
      world, {.servers = 6, .snapshots = snapshots, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  BeginLoad(cluster);
  AddLearners(administrator, 3, 6);
  administrator.Replace({3, 4, 5});
  for (int old = 0; old < 3; ++old) cluster.Crash(old);
  administrator.AwaitAgreement(3);
}

// A joint phase in which one set lacks exactly one voter of its majority, while the other is complete.
struct JointBoundary {
  enum Set : uint8_t { kOld, kNew };

  int newcomers = 0;
  bool leader_stays = false;
  Set short_set = kOld;
};

// Makes learners of this many servers that are not voters, and returns them.
std::set<int> AddNewcomers(Administrator& administrator, int count) {
  std::set<int> newcomers;
  for (int server = 0; std::ssize(newcomers) < count; ++server) {
    if (administrator.voters().contains(server)) continue;
    administrator.Await(kAddLearner, server);
    newcomers.insert(server);
  }
  return newcomers;
}

void ReplaceAtBoundary(Cluster& cluster, Administrator& administrator, Director& director,
                       const JointBoundary& boundary) {
  const std::set<int> old_voters = administrator.voters();
  std::set<int> new_voters = AddNewcomers(administrator, boundary.newcomers);
  const int newcomer = *new_voters.begin();
  const Reign reign = administrator.AwaitCalm();
  if (boundary.leader_stays) new_voters.insert(reign.leader);
  const bool old_is_short = boundary.short_set == JointBoundary::kOld;

  ShortQuorum quorum(cluster, director, reign, old_is_short ? old_voters : new_voters);
  administrator.BeginReplacingAt(reign.leader, new_voters);
  quorum.CheckLeaderGivesUp(raft_rules::kJointPhase);
  quorum.LetCampaign(reign.leader);
  if (old_is_short) quorum.LetCampaign(newcomer);  // its own vote is not that of an old voter
  quorum.LeaveBareMajority();
  // A bare majority of the other set must be enough, too.
  const std::set<int>& other_set = old_is_short ? new_voters : old_voters;
  size_t surplus = (other_set.size() - 1) / 2;
  for (const int voter : other_set) {
    if (voter == reign.leader || surplus == 0) continue;
    cluster.Disconnect(voter);
    --surplus;
  }
  administrator.AwaitVoters(new_voters);
  cluster.HealAll();
}

LAB_TEST(Raft2G, BothMajorities, 8, "A majority of the old or of the new voters is not enough") {
  using enum JointBoundary::Set;
  // Each row leaves the number of voters that the next row needs.
  constexpr JointBoundary kBoundaries[] = {
      {.newcomers = 3, .leader_stays = true, .short_set = kOld},   // of three old voters
      {.newcomers = 3, .leader_stays = false, .short_set = kOld},  // of four old voters
      {.newcomers = 4, .leader_stays = false, .short_set = kNew},  // of four new voters
      {.newcomers = 2, .leader_stays = true, .short_set = kNew},   // of three new voters
  };
  // Every seed plays both rows with four voters, and the seeds take turns with the other two.
  const size_t first_row = VariantOfSeed(world, 2);
  const std::set<int> founders = first_row == 0 ? std::set{0, 1, 2} : std::set{0, 1, 2, 3};
  Cluster cluster(world, {.servers = 7, .steady = true, .founders = founders});
  Administrator administrator(cluster);
  Director director(cluster);
  for (const JointBoundary& boundary : std::span(kBoundaries).subspan(first_row, 3)) {
    if (director.HasTimeForRound()) ReplaceAtBoundary(cluster, administrator, director, boundary);
  }
  administrator.AwaitAgreement();
}

LAB_TEST(Raft2G, NotReady, 5, "A learner that is down cannot replace a voter") {
  Cluster cluster(world, {.servers = 5, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  const int leader = administrator.AwaitCalm().leader;
  for (const std::set<int>& voters : {std::set<int>(), std::set{0, 1, 4}}) {
    const auto reply = ElectiveCalls(cluster).ReplaceVoters(leader, voters);
    if (!reply.has_value() || reply->index == 0) continue;
    cluster.Fail(
        raft_rules::kSenselessVoters, "the members are {0 1 2}, without learners",
        {.advice = absl::StrFormat("ReplaceVoters({%s}) on n%d returned index %d; expected 0.",
                                   absl::StrJoin(voters, " "), leader, reply->index)});
  }
  administrator.AddDeadLearner(3);
  administrator.CheckStaysLearner(3, [&] { return administrator.AskToReplace({0, 1, 3}); });
  administrator.Replace({0, 1});
  administrator.CheckLearners({3}, "replace all voters with {0 1}");
  administrator.AwaitAgreement(2);
}

// Only one follower receives the joint phase, and then the leader fails for good.
LAB_TEST(Raft2G, NextLeaderEnds, 7, "A new leader finishes its predecessor's joint phase") {
  Cluster cluster(world, {.servers = 5, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  Director director(cluster, "a leader fails during a joint phase");
  AddLearners(administrator, 3, 5);
  const int leader = administrator.AwaitCalm().leader;
  const int next = (leader + 1) % 3;
  director.SetRule([=](const Call& call) {
    return call.to != next && IsRequest(call, kAppendEntries) &&
                   !ReadAppendRequest(call).entries.empty()
               ? Fate::kLose
               : Fate::kDeliver;
  });
  const std::set<int> voters = {next, 3, 4};
  const raft::StartReply reply = administrator.BeginReplacingAt(leader, voters);
  director.Await([&] { return director.HasAcknowledged(next, leader, reply.term, reply.index); },
                 "a follower acknowledged the joint phase");
  cluster.Crash(leader);
  director.SetRule({});
  administrator.AwaitVoters(voters);
  administrator.AwaitAgreement(3);
}

// n0 alone has the entry, so only n0 can win. It needs its own vote, as the old voter.
LAB_TEST(Raft2G, OneForOne, 6, "A new server replaces the only voter") {
  const int voters = MayUseOneServer() ? 1 : 2;
  const std::set<int> founders = voters == 1 ? std::set{0} : std::set{0, 1};
  const std::set<int> successors = voters == 1 ? std::set{1} : std::set{2, 3};
  Cluster cluster(world, {.servers = 2 * voters, .steady = true, .founders = founders});
  Administrator administrator(cluster);
  AddLearners(administrator, voters, 2 * voters);
  const int leader = administrator.AwaitCalm().leader;
  cluster.Disconnect(leader);
  administrator.BeginReplacingAt(leader, successors);
  SleepMillis(5000);
  cluster.Connect(leader);
  administrator.AwaitVoters(successors);
  cluster.Crash(leader);
  administrator.AwaitAgreement(voters);
}

// n0 leads. It stays, or it makes room for n3.
LAB_TEST(Raft2G, CrashSweep, 7, "Servers crash at each moment of a joint phase") {
  const std::set<int> voters =
      world.choices("test").Chance(1, 2, "n0 stays") ? std::set{0, 2, 3} : std::set{1, 2, 3};
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  CrashSweep sweep(cluster);
  const auto before = [&] {
    sweep.Elect();
    sweep.Commit(1);
    const auto has_learner = [&] {
      return ElectiveCalls(cluster).CommittedMembers().learners.contains(3);
    };
    sweep.Await(absl::Seconds(1),
                [&] { return administrator.Ask(kAddLearner, 3) || has_learner(); });
    sweep.Await(absl::Seconds(1), has_learner);
  };
  const auto scenario = [&] {
    const auto is_done = [&] { return ElectiveCalls(cluster).CommittedMembers().voters == voters; };
    sweep.Await(absl::Seconds(1), [&] { return administrator.AskToReplace(voters) || is_done(); });
    sweep.Await(absl::Seconds(1), [&] {
      return is_done() && ElectiveCalls(cluster).CommittedMembers().old_voters.empty();
    });
  };
  sweep.RunOnTwo("the leader of a joint phase", "a follower",
                 {.before = before, .scenario = scenario, .most = 12});
}

LAB_TEST(Raft2G, Swarm, 8, "Random voters replace the others under changing faults") {
  const Forecast forecast = DrawForecast(
      world, {.crashes = true, .slow_disks = true, .pairs_apart = true, .stream = "2G"});
  Cluster cluster(world, {.servers = 6,
                          .snapshots = world.choices("test").Chance(1, 2, "snapshots"),
                          .slowest_save = forecast.slowest_save,
                          .steady = true,
                          .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  AddLearners(administrator, 3, 6);
  Weather weather(cluster, forecast);
  Requests(cluster, weather, {.transfers = true, .changes = true, .replacements = true})
      .MakeFor(absl::Seconds(20));
  weather.End();
  cluster.HealAll();
  administrator.AwaitAgreement(1);
  for (int server = 0; server < cluster.size(); ++server) {
    if (!administrator.voters().contains(server)) administrator.Await(kAddLearner, server);
  }
  administrator.Replace({0, 2, 4, 5});
  administrator.AwaitAgreement(4);
}

LAB_TEST(Raft2G, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 5, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  const std::set<int> voters = {2, 3, 4};
  const auto add_learners = [&] { AddLearners(administrator, 3, 5); };
  SweepChangeTwice(cluster, add_learners, [&](int leader) {
    return ElectiveCalls(cluster).ReplaceVoters(leader, voters);
  });
  add_learners();
  administrator.Replace(voters);
}

}  // namespace
}  // namespace tests
