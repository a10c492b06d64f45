// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/administrator.h"

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/world/occasions.h"
#include "tests/cluster/calls.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/elective_calls.h"

namespace tests {
namespace {

// If the leaders have refused every change of this kind, the work of its stage is missing.
const sim::Rule& RuleOfLateChange(Cluster& cluster, bool replaces) {
  if (replaces && !ElectiveCalls(cluster).has_begun_replacement())
    return raft_rules::kBeginsJointPhases;
  if (!replaces && !ElectiveCalls(cluster).has_begun_change()) return raft_rules::kBeginsChanges;
  return raft_rules::kChangeEnds;
}

}  // namespace

using raft::Change;

Reign Administrator::AwaitCalm() {
  for (int tries = 0; tries < 5; ++tries) {
    AwaitAgreement();
    leader_ = cluster_.AwaitOneLeader();
    const auto before = cluster_.GetState(leader_);
    SleepMillis(1000);
    const auto after = cluster_.GetState(leader_);
    if (!before.has_value() || !after.has_value() || !after->is_leader) continue;
    if (before->term == after->term) return {.leader = leader_, .term = after->term};
  }
  cluster_.Fail(raft_rules::kLeaderStays,
                "nothing failed, but in 5 tries no leader kept its term for 1 s",
                {.advice = "Servers that are not members must not start elections, and the rules "
                           "of stage 2E still apply."});
}

void Administrator::AwaitAgreement(std::optional<int> servers) {
  const int expected = servers.value_or(static_cast<int>(voters().size()));
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = expected, .retry = true});
}

bool Administrator::AskAnyone(const Question& question) {
  for (int steps = 0; steps < cluster_.size(); ++steps) {
    const int asked = cluster_.After(leader_, steps);
    if (!cluster_.connected(asked)) continue;
    const auto reply = question(asked);
    if (!reply.has_value() || !reply->is_leader) continue;
    leader_ = asked;
    refusals_ = reply->index > 0 ? 0 : refusals_ + 1;
    if (reply->index > 0) return true;
    // The leader may need a command, because it first commits an entry of its own term.
    // But a steady stream of commands can keep learners behind for ever, so the stream gets thin.
    if (refusals_ < 100 || refusals_ % 20 == 0) cluster_.Start(asked, cluster_.NewCommand());
    return false;
  }
  return false;
}

void Administrator::Insist(const std::function<bool()>& ask, const std::function<bool()>& is_done,
                           const std::string& what, bool replaces) {
  const absl::Time end = sim::Now() + raft_rules::kChangeEnds.time();
  bool has_asked = false;
  while (!is_done()) {
    if (sim::Now() > end) {
      const sim::Rule& rule = RuleOfLateChange(cluster_, replaces);
      sim::CountOccasion(rule, /*is_done=*/false);
      cluster_.Fail(rule, absl::StrFormat(
                              "the test tried for %s to %s, but the committed members are still %s",
                              raft_rules::kChangeEnds.Shown(), what,
                              raft::ToString(ElectiveCalls(cluster_).CommittedMembers())));
    }
    ask();
    has_asked = true;
    SleepMillis(30);
  }
  const sim::Rule& task = replaces ? raft_rules::kBeginsJointPhases : raft_rules::kBeginsChanges;
  if (has_asked) sim::CountOccasion(task, /*is_done=*/true);
}

raft::StartReply Administrator::Begin(int leader, const Question& question,
                                      const std::function<void()>& insist) {
  for (int tries = 0; tries < 10; ++tries) {
    const auto reply = question(leader);
    if (reply.has_value() && reply->is_leader && reply->index > 0) return *reply;
    SleepMillis(10);
  }
  cluster_.network().Hold({});
  cluster_.HealAll();
  insist();
  Skip(
      absl::StrFormat("the test needs a situation in which a membership change has begun and is "
                      "not committed. This step did not happen: n%d began the change when asked",
                      leader));
}

// ---- One server. ----

raft::StartReply Administrator::BeginAt(int leader, Change change, int server) {
  return Begin(
      leader,
      [&](int asked) { return ElectiveCalls(cluster_).ChangeMembers(asked, change, server); },
      [&] { Await(change, server); });
}

bool Administrator::Ask(Change change, int server) {
  return AskAnyone(
      [&](int asked) { return ElectiveCalls(cluster_).ChangeMembers(asked, change, server); });
}

bool Administrator::IsDone(Change change, int server) const {
  const raft::Members members = ElectiveCalls(cluster_).CommittedMembers();
  if (!members.old_voters.empty()) return false;
  const bool is_voter = members.voters.contains(server);
  const bool is_learner = members.learners.contains(server);
  if (change == Change::kRemove) return !is_voter && !is_learner;
  return is_voter || (change == Change::kAddLearner && is_learner);
}

void Administrator::Await(Change change, int server) {
  const std::string name = absl::StrFormat("n%d", server);
  const std::string what[] = {"make " + name + " a learner", "make " + name + " a voter",
                              "remove " + name};
  Insist([&] { return Ask(change, server); }, [&] { return IsDone(change, server); },
         what[static_cast<size_t>(change)]);
}

void Administrator::Add(int server) {
  Await(Change::kAddLearner, server);
  Await(Change::kPromote, server);
}

void Administrator::RemoveVoter(int voter) {
  const std::set<int> learners = ElectiveCalls(cluster_).CommittedMembers().learners;
  const std::string change = absl::StrFormat("remove n%d", voter);
  Insist([&] { return Ask(Change::kRemove, voter); }, [&] { return !voters().contains(voter); },
         change);
  CheckLearners(learners, change);
}

void Administrator::CheckLearners(const std::set<int>& learners, const std::string& change) const {
  const raft::Members members = ElectiveCalls(cluster_).CommittedMembers();
  if (members.learners == learners) return;
  cluster_.Fail(raft_rules::kOnlyTheChange, absl::StrFormat("the test asked to %s", change),
                {.advice = absl::StrFormat(
                     "Now the committed members are %s, but the learners should be {%s}.",
                     raft::ToString(members), absl::StrJoin(learners, " "))});
}

// ---- All voters at once. ----

bool Administrator::AskToReplace(const std::set<int>& voters) {
  return AskAnyone([&](int asked) { return ElectiveCalls(cluster_).ReplaceVoters(asked, voters); });
}

bool Administrator::AreAlone(const std::set<int>& voters) const {
  const raft::Members members = ElectiveCalls(cluster_).CommittedMembers();
  return members.voters == voters && members.old_voters.empty();
}

raft::StartReply Administrator::BeginReplacingAt(int leader, const std::set<int>& voters) {
  return Begin(
      leader, [&](int asked) { return ElectiveCalls(cluster_).ReplaceVoters(asked, voters); },
      [&] { Replace(voters); });
}

void Administrator::Replace(const std::set<int>& voters) {
  Insist([&] { return AskToReplace(voters); }, [&] { return AreAlone(voters); },
         absl::StrFormat("replace all voters with {%s}", absl::StrJoin(voters, " ")),
         /*replaces=*/true);
}

void Administrator::AwaitVoters(const std::set<int>& voters) {
  for (int look = 0; look < raft_rules::kJointPhaseEnds.time() / absl::Milliseconds(100); ++look) {
    if (AreAlone(voters)) return;
    SleepMillis(100);
  }
  cluster_.Fail(
      raft_rules::kJointPhaseEnds,
      "a joint phase began, and majorities of the old and of the new voters are connected",
      {.advice = absl::StrFormat("But %s later the committed members are %s.",
                                 raft_rules::kJointPhaseEnds.Shown(),
                                 raft::ToString(ElectiveCalls(cluster_).CommittedMembers())),
       .citation = "A leader that finds a joint phase in its log must end it without being asked "
                   "(section 4.3 of the dissertation)."});
}

// ---- Majorities. ----

std::vector<int> Administrator::LeaveVoters(int count, int leader) {
  std::vector<int> away;
  std::set<int> left = voters();
  while (static_cast<int>(left.size()) > count) {
    const auto steps = cluster_.chance().Choose(left.size(), "away");
    const int server = *std::next(left.begin(), static_cast<ptrdiff_t>(steps));
    if (server == leader && left.size() > 1) continue;
    left.erase(server);
    away.push_back(server);
    cluster_.Disconnect(server);
  }
  return away;
}

void Administrator::AddDeadLearner(int server) {
  enum Death : uint8_t { kLongAgo, kAtOnce, kBeforeCommits };
  const uint64_t death = VariantOfSeed(cluster_.world(), 3);
  if (death == kAtOnce) cluster_.Crash(server);
  Await(Change::kAddLearner, server);
  if (death == kAtOnce) return;
  AwaitAgreement(static_cast<int>(voters().size()) + 1);
  cluster_.Crash(server);
  // Its last reply may still be on its way.
  if (death == kLongAgo) return sim::SleepFor(raft_rules::kLearnerFirst.time() + kPromptReply);
  for (int i = 0; i < 50; ++i) cluster_.Start(leader_, cluster_.NewCommand());
  AwaitAgreement(1);
}

void Administrator::CheckStaysLearner(int server, const std::function<bool()>& ask) {
  for (int tries = 0; tries < 20; ++tries) {
    if (ask()) {
      cluster_.Accuse(
          server, raft_rules::kLearnerFirst, absl::StrFormat("n%d is down", server),
          {.advice = absl::StrFormat("It lacks committed entries, or has not replied in the last "
                                     "%s. But a leader began to promote it to voter.",
                                     raft_rules::kLearnerFirst.Shown()),
           .citation = "A learner is ready only if it replies and has caught up (section 4.2.1 of "
                       "the dissertation)."});
    }
    SleepMillis(100);
  }
}

void Administrator::CheckNoProgress() {
  const int64_t last = cluster_.last_committed();
  const std::string members = raft::ToString(ElectiveCalls(cluster_).CommittedMembers());
  for (int look = 0; look < 4; ++look) {
    for (int server = 0; server < cluster_.size(); ++server) {
      if (cluster_.connected(server)) cluster_.Start(server, cluster_.NewCommand());
    }
    SleepMillis(500);
  }
  cluster_.CheckNothingAppliedFrom(
      last + 1,
      absl::StrFormat("at most half of the voters are connected; the members are %s", members),
      raft_rules::kVotersCommit);
}

void SweepChangeTwice(Cluster& cluster, const std::function<void()>& prepare,
                      const std::function<std::optional<raft::StartReply>(int server)>& ask) {
  std::set<int64_t> begun;
  int open = 0;
  const auto change = [&](int leader) {
    ++open;
    const auto reply = ask(leader);
    --open;
    if (reply.has_value() && reply->is_leader && reply->index > 0) begun.insert(reply->index);
    if (begun.size() < 2) return;
    // A stalled call may go on after a whole joint phase has ended, and may then begin another one
    // with the same voters. The oracles judge such changes, which have an entry between them.
    if (*begun.rbegin() > *begun.begin() + 1) return;
    cluster.Accuse(
        leader, raft_rules::kOneChange,
        absl::StrFormat("n%d was asked twice at the same moment for a membership change, "
                        "and accepted both, at indices %d and %d",
                        leader, *begun.begin(), *begun.rbegin()));
  };
  const auto agree = [&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  };
  Scenarios scenarios(cluster, {Commands(cluster).begin, agree}, /*crashes=*/true);
  Scenario scenario = scenarios.AtLeader("a leader is asked for a change twice", change);
  scenario.before = [&, find_leader = scenario.before] {
    cluster.StartOver();
    prepare();
    agree();
    begun.clear();
    find_leader();
  };
  scenario.supply = [&, give_command = scenario.supply](int server) {
    open == 1 && server == scenario.focus() ? change(server) : give_command(server);
  };
  Sweep(cluster).Run({scenario}, 12);
  cluster.StartOver();
}

void BeginLoad(Cluster& cluster) {
  sim::Go("load", [&cluster] {
    while (true) {
      for (int server = 0; server < cluster.size(); ++server) {
        const auto reply = cluster.Start(server, cluster.NewCommand());
        if (reply.has_value() && reply->is_leader) break;
      }
      SleepMillis(100);
    }
  });
}

}  // namespace tests
