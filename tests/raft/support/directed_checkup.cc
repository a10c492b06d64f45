// Part of Raftlab, under the MIT License (see LICENSE).
//
// The checkup of servers that did not reach the situation of a directed test. A schedule waits only
// for elections, for a leader that stays, and for entries that travel. So the checkup asks for each
// of these by the rule that demands it. Only servers that keep all these rules skip the run.

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/sim.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/load.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using labrpc::Call;

// A follower misses more entries than one snapshot covers. Then another server begins to lead, and
// gets no command.
void CheckNewLeaderRepairs(Cluster& cluster) {
  constexpr int kEntries = 12;
  const int first = cluster.AwaitOneLeader();
  const int behind = cluster.After(first);
  cluster.Disconnect(behind);
  for (int i = 1; i < kEntries; ++i) cluster.Start(first, cluster.NewCommand());
  const int64_t index =
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size() - 1, .retry = true});
  cluster.Disconnect(cluster.AwaitOneLeader());
  cluster.Connect(behind);
  AwaitElected(
      cluster,
      {.advice = "The previous leader is disconnected, and all other servers are connected."});
  const absl::Time end = sim::Now() + raft_rules::kAgreement.time();
  while (!cluster.HasApplied(behind, index) && sim::Now() < end) SleepMillis(20);
  if (cluster.HasApplied(behind, index)) return cluster.HealAll();
  cluster.Accuse(
      behind, raft_rules::kAgreement,
      absl::StrFormat("n%d has not applied the committed command at index %d, %s after a new "
                      "leader was elected",
                      behind, index, raft_rules::kAgreement.Shown()),
      {.citation = "Even without a new command, a new leader must find out which entries a "
                   "follower lacks, with a request at nextIndex, and send them (section 5.3)."});
}

void CheckLeaderStays(Cluster& cluster) {
  cluster.AwaitOneLeader();
  SleepMillis(3000);  // a late candidate may still disturb the first election
  const int leader = cluster.AwaitOneLeader();
  const int64_t term = cluster.GetState(leader)->term;
  SleepMillis(5000);
  const auto state = cluster.GetState(leader);
  if (state->is_leader && state->term == term) return;
  cluster.Accuse(leader, raft_rules::kLeaderStays,
                 absl::StrFormat("n%d was the leader of term %d. 5 s later it no longer is, though "
                                 "nothing failed (section 5.6)",
                                 leader, term));
}

}  // namespace

void Director::GiveUp(std::string_view what) {
  if (MayAbandonTry()) AbandonTry(what);
  const std::string why = absl::StrCat(
      situation_.empty() ? "the situation of the test did not arise"
                         : absl::StrCat("the test needs a situation in which ", situation_),
      ". This step did not happen: ", std::string(what));
  sim::Log(sim::Topic::kTest, "%s. Running basic checks to find the cause", why);
  // The checkup must not break the rule about the length of a run.
  sim::World& world = cluster_.world();
  world.At(std::max(world.now(), world.options().limit - 1), [why] { Skip(why); });

  LoseAll();  // a leader's message could restart a timer that stands still
  LoseHeld();
  cluster_.PauseAtSnapshot(-1);
  cluster_.EndStall();
  // Before stage 2C, a server cannot restart.
  for (int server = 0; server < cluster_.size(); ++server) {
    if (!cluster_.up(server) && !cluster_.has_service()) cluster_.StartOver();
  }
  cluster_.HealAll();
  // A test may have paused a machine without the cluster.
  for (int server = 0; server < cluster_.size(); ++server) world.Resume(cluster_.NodeOf(server));
  // Below a service, only a RequestVote shows that the servers run Raft.
  const bool is_plain_raft = cluster_.runs_raft() && !cluster_.has_founders() &&
                             (!cluster_.has_service() || pre_votes_.has_seen_election());
  // The second round finds a candidate that waits for its replies, or stays in its term.
  for (int round = 0; round < 2 && is_plain_raft; ++round) CheckTimers();
  Heal();
  if (checkup_) checkup_();
  if (cluster_.has_service()) Skip(why);

  AwaitElected(cluster_, {.advice = "All servers are up and connected."});
  if (cluster_.has_commands()) {
    const int voters =
        cluster_.has_founders()
            ? static_cast<int>(ElectiveCalls(cluster_).CommittedMembers().voters.size())
            : cluster_.size();
    cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = voters, .retry = true});
    // A retry is a second command, which may carry the first one along. A schedule often gives only one.
    cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = voters, .retry = false});
  }
  if (!is_plain_raft) Skip(why);
  if (cluster_.has_commands() && cluster_.size() >= 3) CheckNewLeaderRepairs(cluster_);
  cluster_.CheckInstallation();  // missing work is a failure, and no reason to skip
  cluster_.AwaitSavedSnapshot();
  cluster_.CheckReplyTerms();
  cluster_.StartOver();
  CheckLeaderStays(cluster_);
  if (cluster_.has_commands()) CheckUnderLoad(cluster_);
  Skip(why);
}

void Director::CheckTimers() {
  const sim::Rule& rule = cluster_.is_steady() ? raft_rules::kPreVoteTimer : raft_rules::kTimerRuns;
  pre_vote_rule_ = [](const Call&) { return Fate::kHold; };
  SetRule(pre_vote_rule_);
  std::map<int, int64_t> waiting;  // the terms of the servers that do not lead
  for (int server = 0; server < cluster_.size(); ++server) {
    const auto state = cluster_.GetState(server);
    if (state.has_value() && !state->is_leader) waiting[server] = state->term;
  }
  const size_t from = sent_.size();
  const auto stands = [&](const auto& row) { return HasNewRequest(from, row.first, row.second); };
  for (const absl::Time end = sim::Now() + rule.time(); !waiting.empty() && sim::Now() < end;) {
    SleepMillis(50);
    std::erase_if(waiting, stands);
  }
  if (waiting.empty()) return;
  const int server = waiting.begin()->first;
  sim::Failure failure = sim::FailureOf(
      rule,
      absl::StrFormat("n%d received no message for %s, but sent no request for a new election",
                      server, rule.Shown()),
      {.citation = "Each follower and candidate needs a running timer, however it entered that "
                   "role (Figure 2, Rules for Followers and Rules for Candidates)."});
  // The rule's own guess is about refused requests, but this server has got none.
  failure.diagnosis = {.step = raft_guesses::kNoCandidate.Text(),
                       .servers = {cluster_.NodeOf(server)}};
  cluster_.Fail(std::move(failure));
}

}  // namespace tests
