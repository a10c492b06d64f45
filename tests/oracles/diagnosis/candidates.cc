// Part of Raftlab, under the MIT License (see LICENSE).
//
// Servers that should stand for election, and do not.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// A test that waits for a leader gives up a little later.
constexpr Nanos kLongestTimeout = 4400 * kMilli;

const char* FirstRequest(const FailureState& failure_state) {
  return failure_state.steady ? "PreVote" : "RequestVote";
}

Nanos LastRequestOf(const Round& round) {
  Nanos last = round.began;
  for (const auto& [voter, call] : round.asked) last = std::max(last, call.sent);
  return last;
}

// The last moment at which the server had a reason to restart its election timer.
Nanos LastReasonToWait(const FailureState& failure_state, NodeId node) {
  const Life& life = failure_state.recent[node];
  Nanos last = std::max({life.booted, life.heard.at, life.office.last_call, life.own_call,
                         life.unread, life.granted, failure_state.recent.rounds_since()});
  for (const Round& round : failure_state.recent.rounds()) {
    if (round.candidate == node) last = std::max(last, LastRequestOf(round));
  }
  return last;
}

bool IsCandidate(const FailureState& failure_state, NodeId node) {
  return std::ranges::any_of(failure_state.recent.rounds(), [&](const Round& round) {
    return round.candidate == node && round.rpc != Rpc::kPreVote && round.led == kNotYet &&
           round.term == failure_state.recent[node].term;
  });
}

// A candidate that asks for votes in the same term for ever.
Found FindEndlessElection(const FailureState& failure_state) {
  for (const Round& round : failure_state.recent.rounds()) {
    const Nanos last = LastRequestOf(round);
    if (round.led != kNotYet || last - round.began < kLongOverdue ||
        failure_state.now - last > kOverdue)
      continue;
    if (failure_state.recent[round.candidate].term > round.term) continue;
    return Diagnosis{
        .seen = {StrFormat(
            "n%d kept asking for votes in term %d from %s to %s, without starting a newer term.",
            round.candidate, round.term, At(round.began), At(last))},
        .step = guesses::kEndlessElection.Text(),
        .servers = {round.candidate}};
  }
  return std::nullopt;
}

bool IsAsked(const FailureState& failure_state, NodeId node) {
  return std::ranges::any_of(failure_state.recent.rounds(), [&](const Round& round) {
    const auto asked = round.asked.find(node);
    return asked != round.asked.end() && asked->second.arrived > failure_state.now - kOverdue;
  });
}

void AddPastOfSleeper(const FailureState& failure_state, NodeId node, Diagnosis* found) {
  const Life& life = failure_state.recent[node];
  if (!failure_state.recent.has_seen_call() && failure_state.IsMajority({node})) {
    found->seen = {
        life.has_shown_term
            ? StrFormat("n%d is a majority by itself, and last reported term %d.", node, life.term)
            : StrFormat(
                  "n%d is a majority by itself. It sends no messages, so its term is unknown.",
                  node)};
    const bool has_not_stood = life.has_shown_term && life.term == 0;
    if (!has_not_stood) found->step = guesses::kOwnVoteIsEnough.Text();
  } else if (!failure_state.recent.has_seen_call() && life.term == 0) {
    const bool are_terms_zero = std::ranges::all_of(failure_state.Running(), [&](NodeId other) {
      return failure_state.recent[other].has_shown_term && failure_state.recent[other].term == 0;
    });
    found->seen = {are_terms_zero ? "No server has sent any message, and all terms are 0."
                                  : "No server has sent any message."};
    if (failure_state.steady || failure_state.has_service || life.booted > 0) return;
    found->step = guesses::kNothingYet.Text();
  } else if (!failure_state.recent.has_seen_call()) {
    found->seen = {
        StrFormat("No server has sent any message, but n%d has reached term %d.", node, life.term)};
    found->step = guesses::kUnaskedVoter.Text();
  } else if (IsAsked(failure_state, node)) {
    found->seen[0] += " Requests from other candidates kept arriving.";
    found->step = guesses::kResetByRefusal.Text();
    found->marks = {LastRequestTo(node, Rpc::kVote)};
  } else if (life.heard_old_leader > failure_state.now - kOverdue) {
    found->seen[0] += " Requests from the leader of an older term kept arriving.";
    found->step = guesses::kResetByOldLeader.Text();
    found->marks = {LastRequestTo(node, Rpc::kAppend, life.heard_old_leader)};
  } else if (IsCandidate(failure_state, node)) {
    absl::StrAppendFormat(&found->seen[0], " n%d is still a candidate of term %d.", node,
                          life.term);
  }
}

}  // namespace

Found FindMissingCandidate(const FailureState& failure_state) {
  if (Found found = FindEndlessElection(failure_state)) return found;
  std::vector<NodeId> sleepers;
  Nanos idle = failure_state.now;
  for (const NodeId node : failure_state.Running()) {
    const Nanos own = failure_state.CalmFor(LastReasonToWait(failure_state, node));
    if (own < kLongestTimeout || !failure_state.IsVoter(node) ||
        !failure_state.ReachesMajority(node))
      continue;
    sleepers.push_back(node);
    idle = std::min(idle, own);
  }
  if (sleepers.empty()) return std::nullopt;
  Diagnosis found{
      .seen = {StrFormat("For %s, %s heard from no leader, granted no vote, and sent no %s.",
                         For(idle), Names(sleepers), FirstRequest(failure_state))},
      .step = guesses::kNoCandidate.Text(),
      .servers = sleepers};
  if (failure_state.members.has_value() && failure_state.IsMajority({sleepers.front()})) {
    found.seen[0] += " It is the only voter.";
    found.step = guesses::kOwnVoteIsEnough.Text();
  } else if (failure_state.members.has_value() && IsAsked(failure_state, sleepers.front())) {
    return std::nullopt;  // the server may not know that it is a voter, so another one must win
  } else {
    AddPastOfSleeper(failure_state, sleepers.front(), &found);
  }
  return found;
}

}  // namespace tests::diagnosis
