// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain from an election to an applied entry, and the choice of searches for a broken rule.

#include <algorithm>
#include <initializer_list>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
namespace rules = raft_rules;

bool IsAmong(const sim::Rule* rule, std::initializer_list<const sim::Rule*> some) {
  return rule != nullptr &&
         std::ranges::any_of(some, [rule](const sim::Rule* one) { return one->id == rule->id; });
}

// True if several leaders have come and gone since the last fault.
bool IsRestless(const FailureState& failure_state) {
  constexpr int kManyLeaders = 4;
  return std::ranges::count_if(failure_state.recent.rounds(), [&](const Round& round) {
           return round.rpc == Rpc::kVote && round.led > failure_state.calm_since &&
                  failure_state.now - round.led < 3 * kLongOverdue;
         }) >= kManyLeaders;
}

Found FindBlockedLeader(const FailureState& failure_state, NodeId leader) {
  if (Found found = FindIdleLeader(failure_state, leader)) return found;
  if (Found found = FindRepeatedSnapshot(failure_state, leader)) return found;
  if (Found found = FindBlockedCommit(failure_state, leader)) return found;
  for (const NodeId follower : failure_state.PeersOf(leader)) {
    if (Found found = FindStuckFollower(failure_state, leader, follower)) return found;
  }
  if (Found found = FindBlockedApply(failure_state, leader)) return found;
  for (const NodeId follower : failure_state.PeersOf(leader)) {
    if (Found found = FindBlockedApply(failure_state, follower)) return found;
  }
  return std::nullopt;
}

Found FindBlockedStep(const FailureState& failure_state, const RaftHealth& health) {
  if (!health.has_majority) return std::nullopt;
  if (Found found = FindSilentHandler(failure_state)) return found;
  if (Found found = FindHastyElections(failure_state)) return found;
  if (Found found = health.leader.has_value() ? FindBlockedLeader(failure_state, *health.leader)
                                              : FindBlockedElection(failure_state)) {
    return found;
  }
  return failure_state.is_reliable && IsRestless(failure_state) ? FindDeposedLeader(failure_state)
                                                                : std::nullopt;
}

std::string DescribeLeadership(const RaftHealth& health) {
  if (!health.has_majority) return "No majority of the servers is up and connected";
  if (health.leader.has_value()) return StrFormat("n%d leads term %d", *health.leader, health.term);
  if (health.term == 0) return "No message shows a leader or a term";
  return StrFormat("No server acts as leader, and the newest term seen is %d", health.term);
}

std::string SummaryOf(const FailureState& failure_state, const RaftHealth& health) {
  std::vector<std::string> applied;
  for (const NodeId node : failure_state.Running()) {
    const Life& life = failure_state.recent[node];
    applied.push_back(life.is_applied_known() ? StrFormat("%d on n%d", life.applied.value(), node)
                                              : StrFormat("unknown on n%d", node));
  }
  const std::string office = DescribeLeadership(health);
  if (health.committed == 0)
    return office + ". No server has shown a committed entry since it started.";
  return StrFormat("%s. Index %d is committed%s%s.", office, health.committed,
                   applied.empty() ? "" : ", and the last applied index is ",
                   absl::StrJoin(applied, ", "));
}

Found FindLeaderWithoutHeartbeats(const FailureState& failure_state) {
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    if (round.claimed == kNotYet || round.began <= failure_state.calm_since) continue;
    return FindUncountedVotes(failure_state, round);
  }
  return std::nullopt;
}

// The leader has called some of its connected peers, but not all.
Found FindForgottenPeer(const FailureState& failure_state) {
  const std::optional<NodeId> leader = failure_state.Leader();
  if (!leader.has_value()) return std::nullopt;
  const Office& office = failure_state.recent[*leader].office;
  for (const NodeId peer : failure_state.PeersOf(*leader)) {
    if (office.lanes.empty() || office.lanes.contains(peer)) continue;
    return Diagnosis{.seen = {StrFormat(
                         "As leader of term %d, n%d sent RPCs to other servers, but never to n%d.",
                         office.term, *leader, peer)},
                     .step = guesses::kSilentLeader.Text(),
                     .servers = {*leader, peer}};
  }
  return std::nullopt;
}

// A follower takes all requests and makes progress, but is still far behind.
Found FindSlowFollower(const FailureState& failure_state) {
  const std::optional<NodeId> leader = failure_state.Leader();
  if (!leader.has_value()) return std::nullopt;
  const Office& office = failure_state.recent[*leader].office;
  const auto is_short = [](const SeenCall& call) {
    return call.rpc == Rpc::kAppend && call.through < call.log_end &&
           (call.reply.yes || call.replied == kNotYet);
  };
  for (const auto& [follower, lane] : office.lanes) {
    if (lane.calls.size() < 2 || !std::ranges::all_of(lane.calls, is_short) ||
        failure_state.now - lane.stored.at() > kOverdue || !lane.has_all_successes())
      continue;
    const SeenCall& last = lane.calls.back();
    return Diagnosis{.seen = {StrFormat("n%d accepts each request from n%d, but they have advanced "
                                        "only to index %d of %d.",
                                        follower, *leader, last.through, office.log_end.value())},
                     .step = guesses::kNoEntries.Text(),
                     .servers = {*leader, follower},
                     .traced_outputs = {last.request_output}};
  }
  return std::nullopt;
}

// The searches that only one kind of test needs.
Found FindForRule(const FailureState& failure_state, const sim::Rule* rule) {
  if (IsAmong(rule, {&rules::kAgreement, &rules::kCatchUp})) return FindSlowFollower(failure_state);
  if (IsAmong(rule, {&rules::kTransfer, &rules::kTransferToLaggard}))
    return FindBlockedTransfer(failure_state);
  if (IsAmong(rule, {&rules::kChangeEnds, &rules::kJointPhaseEnds, &rules::kRemovedLeader}))
    return FindBlockedChange(failure_state);
  if (!IsAmong(rule, {&rules::kLeaderStays, &rules::kSteadyLeader, &rules::kSameTerm}))
    return std::nullopt;
  if (Found found = FindLeaderWithoutHeartbeats(failure_state)) return found;
  if (Found found = FindDeposedLeader(failure_state)) return found;
  return FindForgottenPeer(failure_state);
}

// The tests of these rules break the chain on purpose, and look at one step.
bool IsAboutOneStep(const sim::Rule* rule) {
  return IsAmong(rule, {&rules::kTimerReset, &rules::kVoteResetsTimer, &rules::kTimerRuns,
                        &rules::kNewTermTimer, &rules::kInstallResetsTimer, &rules::kPreVoteTimer,
                        &rules::kStepDown, &rules::kNoLonelyTerm, &rules::kLearnerFirst});
}

// The log and the last restart explain neither a deadlock nor a loop without a wait.
bool IsStuck(const sim::Failure& failure) {
  return failure.verdict == sim::Verdict::kDeadlock || failure.verdict == sim::Verdict::kHang;
}

Found FindCause(const FailureState& failure_state, const sim::Failure& failure,
                std::optional<NodeId> in_step) {
  const sim::Rule* const rule = failure.rule;
  const bool is_elsewhere = in_step.has_value() && (*in_step < failure_state.servers.first ||
                                                    *in_step >= failure_state.servers.end());
  if (IsAmong(rule, {&sim::run_rules::kRealTime})) return FindFlood(failure_state);
  const bool has_stopped = !failure.backtrace.empty() && failure.verdict != sim::Verdict::kBudget;
  if (has_stopped && in_step.has_value() && !is_elsewhere && !failure_state.has_service) {
    return IsStuck(failure) ? std::nullopt : StepBeforeStop(failure_state, *in_step);
  }
  const Found of_rule =
      rule == nullptr || is_elsewhere ? std::nullopt : StepOfRule(failure_state, *rule, in_step);
  const bool is_late = failure.verdict == sim::Verdict::kLiveness && !IsAboutOneStep(rule);
  if (!is_late && !IsAmong(rule, {&rules::kRpcBudget})) return of_rule;
  const RaftHealth health = HealthOf(failure_state);
  Found found = health.blocked.has_value() ? health.blocked : FindForRule(failure_state, rule);
  if (!found.has_value()) found = of_rule;
  if (found.has_value() || failure_state.has_service || health.leader.has_value()) return found;
  return MarkLastElection(failure_state);
}

}  // namespace

Found FindSilentHandler(const FailureState& failure_state) {
  for (const NodeId node : failure_state.Running()) {
    for (size_t rpc = 0; rpc < kRpcs; ++rpc) {
      const Streak& waiting = failure_state.recent[node].unanswered[rpc];
      if (waiting.times == 0 || waiting.first <= failure_state.calm_since ||
          failure_state.now - waiting.first < kLongOverdue)
        continue;
      const char* const name = NameOf(static_cast<Rpc>(rpc));
      return Diagnosis{
          .seen = {StrFormat("n%d has not replied to any %s since %s, although %d arrived.", node,
                             name, At(waiting.first), waiting.times)},
          .servers = {node},
          .marks = {LastRequestTo(node, static_cast<Rpc>(rpc), waiting.first)}};
    }
  }
  return std::nullopt;
}

RaftHealth HealthOf(const FailureState& failure_state) {
  RaftHealth health{.leader = failure_state.Leader(), .committed = failure_state.LastApplied()};
  for (NodeId node = failure_state.servers.first; node < failure_state.servers.end(); ++node) {
    const Life& life = failure_state.recent[node];
    health.has_majority = health.has_majority || failure_state.ReachesMajority(node);
    health.term = std::max(health.term, life.term);
    health.committed = std::max(health.committed, life.office.commit.value());
    health.applied.push_back(life.applied.value());
  }
  // Below a service, a single server shows only its applied entries. They prove that it has led.
  if (failure_state.has_service && failure_state.servers.count == 1 && health.has_majority &&
      health.committed > 0) {
    health.leader = failure_state.servers.first;
    health.has_committed_in_term = true;
    health.summary = absl::StrFormat("n%d is the only server, and has applied index %d.",
                                     *health.leader, health.committed);
    return health;
  }
  if (health.leader.has_value()) {
    const Life& life = failure_state.recent[*health.leader];
    health.term = life.term;
    health.has_committed_in_term = life.office.term == life.term && life.office.first_own > 0 &&
                                   health.committed >= life.office.first_own;
    health.needs_own_entry = life.office.term == life.term && life.office.first_own == 0 &&
                             life.office.log_end.value() > health.committed;
  }
  health.summary = SummaryOf(failure_state, health);
  health.blocked = FindBlockedStep(failure_state, health);
  // The Raft below a service may be one that Raftlab has supplied.
  if (failure_state.has_service && health.blocked.has_value() &&
      health.blocked->step != guesses::kServiceStopsReceiving.Text())
    health.blocked->step.clear();
  return health;
}

Found DiagnosisOf(const FailureState& failure_state, const sim::Failure& failure,
                  std::optional<NodeId> in_step) {
  const Found cause = FindCause(failure_state, failure, in_step);
  const bool has_crashed = in_step.has_value() && !failure.backtrace.empty() && !IsStuck(failure);
  if (!has_crashed && (!cause.has_value() || failure.rule == nullptr)) return cause;
  Diagnosis found = cause.has_value() ? *cause : Diagnosis{.servers = {*in_step}};
  // Endless refusals also end a run by its budgets.
  const bool is_flood = IsAmong(failure.rule, {&rules::kRpcBudget, &sim::run_rules::kRealTime});
  const sim::Rule* const rule = is_flood ? &rules::kNextIndex : failure.rule;
  AddRestart(failure_state, has_crashed ? nullptr : rule, &found);
  return found.empty() ? cause : found;
}

}  // namespace tests::diagnosis
