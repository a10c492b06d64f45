// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server that leads without having been elected.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

bool HasStood(const FailureState& failure_state, NodeId node, int64_t term) {
  return failure_state.recent.VotesOf(node, term).contains(node);
}

bool HasLateVote(const FailureState& failure_state, NodeId node) {
  const auto is_new_yes = [&failure_state](const auto& asked) {
    const SeenCall& call = asked.second;
    return call.reply.yes && call.returned != kNotYet &&
           failure_state.now - call.returned <= kMilli;
  };
  return std::ranges::any_of(failure_state.recent.rounds(), [&](const Round& round) {
    return round.candidate == node && round.rpc != Rpc::kPreVote &&
           round.term < failure_state.recent[node].term &&
           std::ranges::any_of(round.asked, is_new_yes);
  });
}

}  // namespace

// The judge cannot see which replies a server counts. So the evidence has only the replies that have arrived.
Found ExplainOldVotes(const FailureState& failure_state, NodeId node, bool is_pre_vote) {
  const Round* last = nullptr;
  std::vector<NodeId> fresh;
  std::set<NodeId> late;  // their yes to an earlier round has arrived during the last one
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    if (round.candidate != node || (round.rpc == Rpc::kPreVote) != is_pre_vote) continue;
    if (round.began < failure_state.recent[node].booted) break;
    if (last == nullptr) last = &round;
    for (const auto& [voter, call] : round.asked) {
      if (call.returned == kNotYet || !call.reply.yes) continue;
      if (&round == last) fresh.push_back(voter);
      if (&round != last && call.returned > last->began) late.insert(voter);
    }
  }
  std::set<NodeId> votes(fresh.begin(), fresh.end());
  votes.insert(node);
  if (last == nullptr || failure_state.IsMajority(votes)) return std::nullopt;
  votes.insert(late.begin(), late.end());
  const bool counts_late = failure_state.IsMajority(votes);
  const std::string got = StrFormat("Its %s for term %d got %s", NameOf(last->rpc), last->term,
                                    fresh.empty() ? "no vote" : "a vote from " + Names(fresh));
  return Diagnosis{
      .seen = {got + (counts_late
                          ? ", so it has a majority only with a late vote from an earlier round."
                          : ". With its own vote, that is not a majority.")},
      .step = (counts_late ? guesses::kLateVote : guesses::kMiscount).Text(),
      .servers = {node},
      .traced_outputs = {last->traced}};
}

Found ExplainMereClaim(const FailureState& failure_state) {
  const auto is_yes = [](const auto& asked) {
    return asked.second.returned != kNotYet && asked.second.reply.yes;
  };
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    const NodeId node = round.candidate;
    const Life& life = failure_state.recent[node];
    if (round.rpc == Rpc::kPreVote || round.term != life.term || life.claimed == kNotYet ||
        life.office.term == life.term || std::ranges::any_of(round.asked, is_yes)) {
      continue;
    }
    return Diagnosis{
        .seen = {StrFormat("n%d has got no vote for term %d, but its GetState() claims leadership.",
                           node, life.term)},
        .step = guesses::kWrongRole.Text(),
        .servers = {node}};
  }
  return std::nullopt;
}

Found ExplainFalseLeader(const FailureState& failure_state) {
  for (const NodeId node : failure_state.Running()) {
    const Life& life = failure_state.recent[node];
    const bool traced_outputs =
        life.claimed != kNotYet || (life.office.term == life.term && life.office.since != kNotYet);
    const auto& rounds = failure_state.recent.rounds();
    if (!traced_outputs || (!rounds.empty() && life.term < rounds.front().term)) continue;
    if (HasStood(failure_state, node, life.term) || failure_state.IsMajority({node})) continue;
    // Without a request as leader, only an answer to the test can have made the claim.
    const bool has_called = life.office.term == life.term && life.office.last_call != kNotYet;
    const bool has_led = std::ranges::any_of(rounds, [&](const Round& round) {
      return round.candidate == node && round.began > life.booted && round.led != kNotYet;
    });
    const char* const claim = has_called                      ? "sends requests"
                              : life.office.term == life.term ? "answers Start()"
                                                              : "answers GetState()";
    return Diagnosis{
        .seen = {StrFormat("n%d %s as leader of term %d, but never requested votes in that term.",
                           node, claim, life.term)},
        .step = HasLateVote(failure_state, node) ? guesses::kLateVote.Text()
                : has_led                        ? guesses::kNoStepDown.Text()
                                                 : "",
        .servers = {node}};
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
