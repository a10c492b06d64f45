// Part of Raftlab, under the MIT License (see LICENSE).
//
// Votes that were refused without a reason. A voter has four: its term is newer, it has voted for
// another server, it hears a leader, or its log is more up-to-date. Its own requests show its log.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// The end of the voter's log at that moment, if no entry has reached it since its last request.
std::optional<Position> LogOfVoter(const FailureState& failure_state, NodeId voter, Nanos moment) {
  const Life& life = failure_state.recent[voter];
  const Nanos changed = std::max(life.heard.at, life.office.last_call);
  if (changed > moment) return std::nullopt;
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    if (round.candidate == voter && round.began > std::max(changed, life.booted))
      return round.log_end;
  }
  const bool is_empty = life.is_first && changed == kNotYet && !life.has_taken_command;
  return is_empty ? std::optional(Position()) : std::nullopt;
}

bool HasVotedForAnother(const FailureState& failure_state, const SeenCall& call) {
  std::set<NodeId> candidates = failure_state.recent.VotesOf(call.to, call.term);
  candidates.erase(call.from);
  return !candidates.empty();
}

// Returns the voter's log if the refusal has none of the four reasons.
std::optional<Position> LogIfUnfounded(const FailureState& failure_state, const SeenCall& call) {
  if (call.replied == kNotYet || call.reply.yes) return std::nullopt;
  const bool is_pre_vote = call.rpc == Rpc::kPreVote;
  if (is_pre_vote ? call.reply.term >= call.term : call.reply.term > call.term) return std::nullopt;
  if (!is_pre_vote && HasVotedForAnother(failure_state, call)) return std::nullopt;
  const Life& life = failure_state.recent[call.to];
  const Nanos led = std::max({life.heard.at, life.office.last_call, life.claimed, life.booted});
  const bool may_be_loyal =
      call.rpc != Rpc::kVoteNow && (is_pre_vote || call.reply.term < call.term);
  if (may_be_loyal && call.arrived - led < 2 * kOverdue) return std::nullopt;
  const std::optional<Position> own = LogOfVoter(failure_state, call.to, call.arrived);
  if (!own.has_value()) return std::nullopt;
  return IsBehind(call.position, *own) ? std::nullopt : own;
}

bool HasGrantedAny(const FailureState& failure_state, Rpc rpc) {
  return std::ranges::any_of(failure_state.recent.rounds(), [rpc](const Round& round) {
    return round.rpc == rpc &&
           std::ranges::any_of(round.asked, [](const auto& one) { return one.second.reply.yes; });
  });
}

Diagnosis ExplainRefusal(const FailureState& failure_state, const SeenCall& call, Position own) {
  const bool is_pre_vote = call.rpc == Rpc::kPreVote;
  // A voter that has adopted the term and grants other requests probably compares in the wrong order.
  const bool has_longer_log = own != call.position && own.index > call.position.index;
  const bool compares = (is_pre_vote || call.reply.term == call.term) && has_longer_log &&
                        HasGrantedAny(failure_state, call.rpc);
  const sim::Guess& guess = compares      ? guesses::kWrongComparison
                            : is_pre_vote ? guesses::kWrongPreVoteRefusal
                                          : guesses::kWrongRefusal;
  return {.seen = {StrFormat("n%d refuses n%d, although the candidate's log is %s, and no message "
                             "shows another reason.",
                             call.to, call.from,
                             own == call.position ? "the same as its own" : "more up-to-date")},
          .step = guess.Text(),
          .servers = {call.from, call.to},
          .traced_outputs = {call.reply_output}};
}

// The evidence against the end of the log that this round names, or an empty text.
std::string DoubtAboutLogEnd(const FailureState& failure_state, const Round& round,
                             bool trusts_storing) {
  const Position end = round.log_end;
  if ((end.index > 0) != (end.term > 0)) return "But no log can end there.";
  // A request that names an empty log has more likely left its fields unset than lost every entry.
  if (!trusts_storing && end.index > 0) return "";
  const NodeId leader = round.heard.leader;
  const Office& office = failure_state.recent[leader].office;
  const auto lane = office.lanes.find(round.candidate);
  if (round.heard.at == kNotYet || office.term != round.heard.term || lane == office.lanes.end())
    return "";
  const int64_t stored = lane->second.stored.Before(round.began);
  if (end.term > office.term || end.index >= stored) return "";
  return StrFormat("But it previously acknowledged index %d to n%d.", stored, leader);
}

}  // namespace

Found FindFalseLogEnd(const FailureState& failure_state, bool trusts_storing) {
  for (const Round& round : Backwards(failure_state.recent.rounds())) {
    const std::string doubt = DoubtAboutLogEnd(failure_state, round, trusts_storing);
    if (doubt.empty()) continue;
    return Diagnosis{
        .seen = {StrFormat("n%d asks for votes with a log that ends at index %d of term %d. %s",
                           round.candidate, round.log_end.index, round.log_end.term, doubt)},
        .step = guesses::kFalseLogEnd.Text(),
        .servers = {round.candidate},
        .traced_outputs = {round.traced}};
  }
  return std::nullopt;
}

Found FindWrongRefusal(const FailureState& failure_state, const std::vector<const Round*>& rounds) {
  Found best;
  int times = 0;
  for (const Round* round : rounds) {
    for (const auto& [voter, call] : round->asked) {
      const std::optional<Position> own = LogIfUnfounded(failure_state, call);
      if (own.has_value() && ++times == 1) best = ExplainRefusal(failure_state, call, *own);
    }
  }
  // A single refusal may follow a vote that a crash has hidden from the judge.
  if (times < 2) return std::nullopt;
  if (Found found = FindFalseLogEnd(failure_state, /*trusts_storing=*/true)) return found;
  return best;
}

}  // namespace tests::diagnosis
