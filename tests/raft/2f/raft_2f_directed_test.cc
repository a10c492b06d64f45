// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2F: changes that meet an election, a conflict, or another change. Chapter 4 of Ongaro's
// dissertation.

#include <optional>
#include <set>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/administrator.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/crash_sweep.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using enum raft::Change;
using labrpc::Call;

// Asks one server for a change. True if it has begun the change.
bool Begins(Cluster& cluster, int leader, raft::Change change, int server) {
  const auto reply = ElectiveCalls(cluster).ChangeMembers(leader, change, server);
  return reply.has_value() && reply->is_leader && reply->index > 0;
}

// The bug that Ongaro published in 2015. Two leaders change the same four members. The first one
// removes `second`, which becomes the next leader, and would remove `first`.
//
//   first   {first, third, fourth}    needs 2 of 3: itself and `fourth`
//   second  {second, third, fourth}   needs 2 of 3: itself and `third`
//
// So both changes could be committed at the same index.
LAB_TEST(Raft2F, ChangeOfAnOldSet, 8, "Two leaders change the same configuration") {
  sim::Enforce(raft_rules::kOwnTermFirst);
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  Director director(cluster, "two leaders change the same configuration");
  const int first = administrator.AwaitCalm().leader;
  const int second = cluster.After(first, 1);
  const int third = cluster.After(first, 2);
  const int fourth = cluster.After(first, 3);
  director.LoseAll();
  administrator.BeginAt(first, kRemove, second);
  // Both give their votes, but entries reach only one. So no entry can be committed.
  director.Follow(second, {third, fourth}, [=](const Call& call) -> std::optional<Fate> {
    if (call.to == fourth && call.method == kAppendEntries) return Fate::kLose;
    return std::nullopt;
  });
  const auto leads = [&] { return cluster.Leads(second); };
  director.Await(leads, absl::StrFormat("n%d was elected", second));
  // To append an entry is not enough.
  if (cluster.chance().Chance(1, 2, "command")) cluster.Start(second, cluster.NewCommand());
  // The oracle judges the change when its entry leaves. Only a joint phase (2G) may begin here.
  for (int tries = 0; tries < 20 && !Begins(cluster, second, kRemove, first); ++tries) {
    SleepMillis(10);
  }
  SleepMillis(200);
  director.SetRule({});
  administrator.Remove(first);
  administrator.AwaitAgreement();  // `first` may have led again, and committed its change, too
  director.MaybeRestartAll();
}

LAB_TEST(Raft2F, OneAtATime, 6, "A second change is requested before the first is committed") {
  sim::Enforce(raft_rules::kOneChange);
  Cluster cluster(world, {.servers = 5, .steady = true, .founders = std::set{0, 1, 2, 3, 4}});
  Administrator administrator(cluster);
  Director director(cluster);
  const int leader = administrator.AwaitCalm().leader;
  const int one = cluster.After(leader, 1);
  const int other = cluster.After(leader, 2);
  director.LoseAll();
  administrator.BeginAt(leader, kRemove, one);
  for (int tries = 0; tries < 10; ++tries) {
    if (Begins(cluster, leader, kRemove, other)) {
      cluster.Accuse(leader, raft_rules::kOneChange,
                     absl::StrFormat("n%d began to remove n%d, but the removal of n%d is not "
                                     "committed: nobody else has received it",
                                     leader, other, one));
    }
    SleepMillis(10);
  }
  director.SetRule({});
  administrator.Remove(one);
  administrator.Remove(other);
  administrator.AwaitAgreement(3);
  director.MaybeRestartAll();
}

LAB_TEST(Raft2F, TakenBack, 7, "A conflict removes a change from the log") {
  const bool snapshots = world.choices("test").Chance(1, 2, "snapshots");
  const bool restarts = world.choices("test").Chance(1, 2, "restarts");
  Cluster cluster(
      world,
      {.servers = 4, .snapshots = snapshots, .steady = true, .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  const int old = administrator.AwaitCalm().leader;
  const int removed = cluster.After(old);
  cluster.Disconnect(old);
  administrator.BeginAt(old, kRemove, removed);
  SleepMillis(2000);
  for (int i = 0; i < 12; ++i) administrator.AwaitAgreement(3);
  if (restarts) cluster.Restart(old);
  cluster.Connect(old);
  administrator.AwaitAgreement(4);
  // With the old change, two of these three would be a majority.
  const int leader = cluster.AwaitOneLeader();
  cluster.Crash(removed);
  cluster.Crash(leader != old && leader != removed ? leader : cluster.After(old, 2));
  SleepMillis(3000);
  administrator.CheckNoProgress();
  cluster.CheckNoLeader();
}

// The leader's log is longer, so only the leader can win, though it has removed itself.
LAB_TEST(Raft2F, StillNeeded, 6, "A server that has removed itself must lead once more") {
  Cluster cluster(world, {.servers = 2, .steady = true, .founders = std::set{0, 1}});
  Administrator administrator(cluster);
  const int leader = administrator.AwaitCalm().leader;
  cluster.Disconnect(leader);
  administrator.BeginAt(leader, kRemove, leader);
  cluster.RestartAndConnect(leader);
  AwaitElected(cluster, {.advice = absl::StrFormat(
                             "Only n%d has the entry with its removal, so only n%d can win. It is "
                             "not a member any more, but it still stands for election, and the "
                             "vote of n%d is a majority (section 4.2.2 of the dissertation).",
                             leader, leader, 1 - leader)});
  administrator.Remove(leader);
  cluster.Crash(leader);
  if (MayUseOneServer()) administrator.AwaitAgreement(1);
}

LAB_TEST(Raft2F, LearnerVotes, 6, "A voter that believes it is a learner must vote") {
  Cluster cluster(world, {.servers = 3, .steady = true, .founders = std::set{0, 1}});
  Administrator administrator(cluster);
  Director director(cluster, "a voter does not know of its own promotion");
  administrator.Await(kAddLearner, 2);
  const int leader = administrator.AwaitCalm().leader;
  const int other = 1 - leader;
  director.SetRule([](const Call& call) {
    return call.to == 2 && IsRequest(call, kAppendEntries) &&
                   !ReadAppendRequest(call).entries.empty()
               ? Fate::kLose
               : Fate::kDeliver;
  });
  const raft::StartReply reply = administrator.BeginAt(leader, kPromote, 2);
  director.Await([&] { return director.HasAcknowledged(other, leader, reply.term, reply.index); },
                 "the other voter acknowledged the promotion");
  cluster.Crash(leader);
  director.SetRule({});
  AwaitElected(cluster,
               {.advice = absl::StrFormat("n2's promotion must make n%d and n2 two of three "
                                          "voters, but n2 has not received that entry.",
                                          other),
                .citation = "A server must vote even if it believes that it is a learner (section "
                            "4.1 of the dissertation)."});
  administrator.AwaitAgreement(2);
  director.MaybeRestartAll();
}

// n2 was away when n3 joined. Now n3 alone has the best log, and needs the vote of n2.
LAB_TEST(Raft2F, StrangerWins, 6, "A server votes for a candidate that it does not know") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  Director director(cluster, "only a new member can win an election");
  cluster.Disconnect(2);
  administrator.Add(3);
  administrator.AwaitAgreement(3);
  const int leader = cluster.AwaitOneLeader();
  if (leader == 3) director.GiveUp("an initial member led after n3 had joined");
  const int other = 1 - leader;
  director.SetRule([=](const Call& call) {
    return call.to == other && IsRequest(call, kAppendEntries) ? Fate::kLose : Fate::kDeliver;
  });
  const std::optional<Director::Taken> last = director.Give(leader);
  if (!last.has_value()) director.GiveUp("the leader kept its term");
  const auto has_last = [&] {
    return director.HasAcknowledged(3, leader, last->term, last->index);
  };
  director.Await(has_last, "n3 acknowledged the last entry");
  cluster.Crash(leader);
  director.SetRule({});
  cluster.Connect(2);
  AwaitElected(cluster, {.advice = "Only n3 has the longest log, and needs the vote of n2.",
                         .citation = "A server must vote even for candidates outside its own "
                                     "configuration (section 4.1 of the dissertation)."});
  administrator.AwaitAgreement(3);
  director.MaybeRestartAll();
}

// Figure 4.7 of the dissertation. The leader has removed a server, and nobody else has received the
// entry. So the logs do not tell the others to refuse their votes.
LAB_TEST(Raft2F, AsGoodALog, 5, "A removed server has an up-to-date log") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2, 3}});
  Administrator administrator(cluster);
  Director director(cluster, "a removed server's log is as up-to-date as the voters' logs");
  const Reign reign = administrator.AwaitCalm();
  const int removed = cluster.After(reign.leader);
  const auto is_heartbeat = [&](const Call& call) {
    return call.from == reign.leader && call.to != removed && IsRequest(call, kAppendEntries) &&
           ReadAppendRequest(call).entries.empty();
  };
  director.SetRule(
      [&](const Call& call) { return is_heartbeat(call) ? Fate::kHold : Fate::kDeliver; });
  const Call one = director.AwaitHeld(is_heartbeat, "the leader sent a heartbeat");
  const Call other =
      director.AwaitHeld([&](const Call& call) { return is_heartbeat(call) && call.to != one.to; },
                         "the leader sent a heartbeat to another server");
  director.SetRule([&](const Call& call) {
    return call.from == reign.leader && IsRequest(call, kAppendEntries) ? Fate::kLose
                                                                        : Fate::kDeliver;
  });
  administrator.BeginAt(reign.leader, kRemove, removed);
  for (int copy = 0; copy < 100; ++copy) {
    cluster.network().Repeat(one);
    cluster.network().Repeat(other);
    SleepMillis(30);
  }
  const auto state = cluster.GetState(one.to);
  if (state.has_value() && state->term > reign.term) {
    cluster.Accuse(
        one.to, raft_rules::kSteadyLeader,
        absl::StrFormat("n%d receives a heartbeat from its leader every 30 ms, but left "
                        "the leader's term %d for term %d",
                        one.to, reign.term, state->term),
        {.advice = absl::StrFormat(
             "The removed server n%d has an up-to-date log, but a server that hears from "
             "a leader must not support a candidate (section 4.2.3 of the dissertation).",
             removed)});
  }
  director.Heal();
  administrator.Remove(removed);
  administrator.AwaitAgreement(3);
  director.MaybeRestartAll();
}

// n0, n1 and n2 were the voters, and n3 joins. The entries reach two of now four voters.
LAB_TEST(Raft2F, NewMajority, 7, "The new members commit their own entry") {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  Director director(cluster);
  administrator.Await(kAddLearner, 3);
  const int leader = administrator.AwaitCalm().leader;
  const int receives = (leader + 1) % 3;
  director.SetRule([=](const Call& call) {
    return call.to != receives && IsRequest(call, kAppendEntries) &&
                   !ReadAppendRequest(call).entries.empty()
               ? Fate::kLose
               : Fate::kDeliver;
  });
  const raft::StartReply reply = administrator.BeginAt(leader, kPromote, 3);
  SleepMillis(2000);
  cluster.CheckNothingAppliedFrom(
      reply.index,
      absl::StrFormat(
          "the promotion must make n3 a voter, and only n%d and n%d have its entry: two of "
          "four voters",
          leader, receives),
      raft_rules::kVotersCommit);
  director.SetRule({});
  administrator.Await(kPromote, 3);
  director.MaybeRestartAll();
}

// A server crashes at each moment of a change. n0 leads, and n3 joins or leaves.
void SweepChange(sim::World& world, bool joins) {
  Cluster cluster(world, {.servers = 4, .steady = true, .founders = std::set{0, 1, 2}});
  Administrator administrator(cluster);
  CrashSweep sweep(cluster);
  const auto change = [&](raft::Change step) {
    const auto is_done = [&] {
      const raft::Members members = ElectiveCalls(cluster).CommittedMembers();
      return step == kAddLearner ? members.learners.contains(3)
                                 : members.voters.contains(3) == (step == kPromote);
    };
    sweep.Await(absl::Seconds(1), [&] { return administrator.Ask(step, 3) || is_done(); });
    sweep.Await(absl::Seconds(1), is_done);
  };
  const auto elect = [&] {
    sweep.Elect();
    sweep.Commit(1);
  };
  const auto join = [&] {
    change(kAddLearner);
    change(kPromote);
  };
  std::vector<CrashSweep::Part> parts;
  for (const int victim : {0, 1}) {
    for (const auto point : {Cluster::CrashPoint::kMessage, Cluster::CrashPoint::kSave}) {
      CrashSweep::Part part{.about = victim == 0 ? "the leader of a change" : "a follower",
                            .victim = victim,
                            .point = point,
                            .before = elect,
                            .scenario = join,
                            .most = 12};
      if (!joins) {
        part.before = [=] {
          elect();
          join();
        };
        part.scenario = [=] { change(kRemove); };
      }
      parts.push_back(std::move(part));
    }
  }
  sweep.Run(parts);
}

LAB_TEST(Raft2F, CrashSweepAdd, 6, "Servers crash while another one joins") {
  SweepChange(world, /*joins=*/true);
}

LAB_TEST(Raft2F, CrashSweepRemove, 6, "Servers crash while another one leaves") {
  SweepChange(world, /*joins=*/false);
}

}  // namespace
}  // namespace tests
