// Part of Raftlab, under the MIT License (see LICENSE).
//
// A cluster without a leader: no candidate, votes that are refused, or votes that are not counted.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/harness/plural.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
using Rounds = std::vector<const Round*>;  // newest first

// The rounds since the last fault and the last leader, of candidates that can win.
Rounds RecentRounds(const FailureState& failure_state) {
  Nanos since = failure_state.calm_since;
  for (const NodeId node : failure_state.Running()) {
    if (failure_state.ReachesMajority(node))
      since = std::max(since, failure_state.recent[node].office.last_call);
  }
  Rounds rounds;
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    if (round.began >= since && failure_state.ReachesMajority(round.candidate))
      rounds.push_back(&round);
  }
  return rounds;
}

Found FindUnaskedVoter(const FailureState& failure_state, const Rounds& rounds) {
  for (const NodeId candidate : failure_state.Running()) {
    std::set<NodeId> asked = {candidate};
    int times = 0;
    int64_t last_output = sim::TracedOutputs::kNone;
    for (const Round* round : rounds) {
      if (round->candidate != candidate || failure_state.now - round->began < kPrompt) continue;
      if (++times == 1) last_output = round->traced;
      for (const auto& [voter, call] : round->asked) asked.insert(voter);
    }
    std::vector<NodeId> missed = failure_state.PeersOf(candidate);
    std::erase_if(
        missed, [&](NodeId peer) { return asked.contains(peer) || !failure_state.IsVoter(peer); });
    if (times < 2 || missed.empty()) continue;
    return Diagnosis{
        .seen = {StrFormat("Since %s, n%d started an election %s, but never asked %s for a vote.",
                           At(rounds.back()->began), candidate, Times(times), Names(missed))},
        .step = guesses::kUnaskedVoter.Text(),
        .servers = {candidate},
        .traced_outputs = {last_output}};
  }
  return std::nullopt;
}

Found FindSplitVotes(const Rounds& rounds) {
  constexpr Nanos kTogether = 10 * kMilli;
  constexpr size_t kManyTerms = 4;
  std::set<int64_t> terms;
  std::set<int64_t> split;
  for (const Round* one : rounds) {
    if (one->rpc == Rpc::kPreVote) continue;
    terms.insert(one->term);
    for (const Round* other : rounds) {
      const bool is_rival = other != one && other->rpc == one->rpc && other->term == one->term;
      if (is_rival && std::abs(other->began - one->began) < kTogether) split.insert(one->term);
    }
  }
  if (split.size() < kManyTerms || split.size() + 1 < terms.size()) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("In %d terms, several servers became candidates within %s, so the votes "
                         "were split.",
                         split.size(), For(kTogether))},
      .step = guesses::kSplitVotes.Text()};
}

// A candidate whose term stays behind those of its voters.
Found FindDeafCandidate(const FailureState& failure_state, const Rounds& rounds) {
  for (auto later = rounds.begin(); later != rounds.end(); ++later) {
    const Round& next = **later;
    const auto earlier = std::find_if(later + 1, rounds.end(), [&](const Round* round) {
      return round->candidate == next.candidate;
    });
    if (earlier == rounds.end()) continue;
    for (const auto& [voter, call] : (*earlier)->asked) {
      const bool knew = call.returned != kNotYet && call.returned + kPrompt < next.began;
      if (!knew || call.returned - call.sent > kPrompt || call.reply.term < next.term) continue;
      if (next.rpc == Rpc::kPreVote && next.term <= failure_state.recent[next.candidate].term) {
        return Diagnosis{
            .seen = {StrFormat("At %s, n%d sent PreVote for term %d, which it had already reached.",
                               At(next.began), next.candidate, next.term)},
            .step = guesses::kTermOfPreVote.Text(),
            .servers = {next.candidate}};
      }
      return Diagnosis{
          .seen = {StrFormat("n%d got a reply with term %d, and later asked for votes in term %d.",
                             next.candidate, call.reply.term, next.term)},
          .step = guesses::kDeafCandidate.Text(),
          .servers = {next.candidate, voter},
          .traced_outputs = {next.traced},
          .marks = {ReturnOf(call)}};
    }
  }
  return std::nullopt;
}

Found FindUncountedRounds(const FailureState& failure_state, const Rounds& rounds) {
  Found newest;
  int times = 0;
  for (const Round* round : rounds) {
    Found found = FindUncountedVotes(failure_state, *round);
    if (found.has_value() && ++times == 1) newest = std::move(found);
  }
  return times > 1 || rounds.size() <= 2 ? newest : std::nullopt;
}

bool SkipsEachOtherTerm(const FailureState& failure_state) {
  constexpr size_t kManyTerms = 3;
  std::set<int64_t> terms;
  for (const Round& round : failure_state.recent.rounds()) {
    if (round.rpc != Rpc::kPreVote) terms.insert(round.term);
  }
  return terms.size() >= kManyTerms &&
         std::ranges::none_of(terms, [&terms](int64_t term) { return terms.contains(term + 1); });
}

}  // namespace

Found FindUncountedVotes(const FailureState& failure_state, const Round& round) {
  std::set<NodeId> votes = {round.candidate};
  Nanos won = kNotYet;
  for (const auto& [voter, call] : round.asked) {
    if (call.returned == kNotYet) continue;
    if (call.reply.term > round.term - (round.rpc == Rpc::kPreVote ? 1 : 0)) return std::nullopt;
    if (!call.reply.yes || call.returned - round.began > kPrompt) continue;
    votes.insert(voter);
    won = std::max(won, call.returned);
  }
  if (won == kNotYet || !failure_state.IsMajority(votes) || failure_state.now - won < kPrompt)
    return std::nullopt;
  if (round.led != kNotYet) return std::nullopt;
  const bool is_pre_vote = round.rpc == Rpc::kPreVote;
  for (const Round& other : failure_state.recent.rounds()) {
    if (other.rpc == Rpc::kPreVote || other.began > won + kPrompt) continue;
    if (other.term > round.term || (is_pre_vote && other.term == round.term)) return std::nullopt;
  }
  const NodeId node = round.candidate;
  const char* omission = "sent no AppendEntries";
  const sim::Guess* guess = &guesses::kUncountedVotes;
  if (is_pre_vote) {
    omission = "started no election";
  } else if (round.claimed > won) {
    omission = "sent no AppendEntries, although its GetState() claimed leadership";
    guess = &guesses::kNoHeartbeats;
  } else if (SkipsEachOtherTerm(failure_state)) {
    omission = "sent no AppendEntries. The elections skip every other term";
    guess = &guesses::kSkippedTerms;
  } else if (failure_state.steady && round.rpc == Rpc::kVote && round.own_term > 0) {
    guess = &guesses::kNeedlessStepDown;
  }
  return Diagnosis{.seen = {StrFormat("n%d got a majority for its %s of term %d, but %s.", node,
                                      NameOf(round.rpc), round.term, omission)},
                   .step = guess->Text(),
                   .servers = {node},
                   .traced_outputs = {round.traced},
                   .marks = {LastReplyTo(node, round.rpc, won)}};
}

Found MarkLastElection(const FailureState& failure_state) {
  const Rounds rounds = RecentRounds(failure_state);
  if (rounds.empty()) return std::nullopt;
  Diagnosis found{.traced_outputs = {rounds.front()->traced}};
  for (const auto& [voter, call] : rounds.front()->asked) {
    if (call.replied != kNotYet && !call.reply.yes) found.marks = {HandlingOf(call)};
  }
  return found;
}

Found FindBlockedElection(const FailureState& failure_state) {
  if (failure_state.CalmFor(0) < kOverdue) return std::nullopt;
  const Rounds rounds = RecentRounds(failure_state);
  if (Found found = FindUncountedRounds(failure_state, rounds)) return found;
  if (Found found = FindWrongRefusal(failure_state, rounds)) return found;
  if (Found found = FindUnaskedVoter(failure_state, rounds)) return found;
  if (Found found = FindDeafCandidate(failure_state, rounds)) return found;
  if (Found found = FindSplitVotes(rounds)) return found;
  return FindMissingCandidate(failure_state);
}

}  // namespace tests::diagnosis
