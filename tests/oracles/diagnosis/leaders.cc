// Part of Raftlab, under the MIT License (see LICENSE).
//
// Leaders that do not do their work, and leaders that lose their term though nothing has failed.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

constexpr Nanos kShortestTimeout = 150 * kMilli;  // for an election, in the paper

Found FindRefusedCommands(const FailureState& failure_state, NodeId leader) {
  const Life& life = failure_state.recent[leader];
  const Streak& refused = life.refused_commands;
  const bool has_handed_over = life.transfer.has_value() && life.transfer->has_begun;
  const Nanos since = std::max(refused.first, has_handed_over ? life.transfer->at : kNotYet);
  const Nanos until = std::min(refused.last, life.office.last_call);
  const bool may_hand_over = has_handed_over && life.transfer->term == life.term;
  if (refused.times < 2 || until - since < (may_hand_over ? kLongOverdue : kOverdue))
    return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "n%d sends heartbeats, but its Start() has rejected %d commands in a row%s.", leader,
          refused.times, has_handed_over ? " since it began a transfer" : "")},
      .step = (has_handed_over ? guesses::kEndlessTransfer : guesses::kWrongStart).Text(),
      .servers = {leader},
      .marks = {{.node = leader, .on = sim::EventMark::On::kRequest, .method = "Start"}}};
}

// A leader that has not called for a while, though it has not left its term.
Diagnosis ExplainSilence(const FailureState& failure_state, NodeId leader, NodeId follower,
                         Nanos from, Nanos until) {
  Diagnosis found{.seen = {StrFormat("The leader n%d sent n%d nothing for %s.", leader, follower,
                                     For(until - from))},
                  .step = guesses::kSilentLeader.Text(),
                  .servers = {leader, follower}};
  const Office& office = failure_state.recent[leader].office;
  const auto own = office.lanes.find(follower);
  const int64_t compacted = failure_state.recent[leader].compacted;
  const bool is_served = own == office.lanes.end() || own->second.stored.value() >= compacted;
  if (!is_served &&
      (office.last_call > from + kPrompt || !own->second.calls.back().refusal.empty())) {
    absl::StrAppendFormat(&found.seen[0], " n%d needs its snapshot through index %d.", follower,
                          compacted);
    found.step = guesses::kNoSnapshotSent.Text();
    if (!own->second.calls.back().refusal.empty())
      found.marks = {ReturnOf(own->second.calls.back())};
    return found;
  }
  for (const auto& [other, lane] : office.lanes) {
    for (const SeenCall& call : lane.calls) {
      if (call.sent < from - kPrompt || call.sent > from + kPrompt || call.replied != kNotYet)
        continue;
      absl::StrAppendFormat(&found.seen[0], " Its last %s to n%d got no reply.", NameOf(call.rpc),
                            other);
      found.traced_outputs = {call.request_output};
      return found;
    }
  }
  return found;
}

// The leader has stopped, though its term went on.
Found FindAbdication(const FailureState& failure_state, NodeId leader) {
  const Life& life = failure_state.recent[leader];
  const Office& office = life.office;
  if (office.last_call <= failure_state.calm_since || life.transfer.has_value())
    return std::nullopt;
  if (!failure_state.IsVoter(leader)) return std::nullopt;
  const auto election =
      std::ranges::find_if(failure_state.recent.rounds(), [&](const Round& round) {
        return round.candidate == leader && round.term == office.term && round.rpc != Rpc::kPreVote;
      });
  if (election == failure_state.recent.rounds().end() || election->denied <= office.last_call)
    return std::nullopt;
  std::vector<NodeId> answered;
  for (const auto& [follower, lane] : office.lanes) {
    if (std::ranges::any_of(lane.calls,
                            [&](const SeenCall& call) { return call.reply.term > office.term; })) {
      return std::nullopt;
    }
    if (lane.calls.back().returned != kNotYet) answered.push_back(follower);
  }
  std::set<NodeId> with_leader(answered.begin(), answered.end());
  with_leader.insert(leader);
  if (!failure_state.IsMajority(with_leader)) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d stopped leading term %d after %s, although %s still replied.", leader,
                         office.term, For(office.last_call - office.since), Names(answered))},
      .step = failure_state.steady ? guesses::kNeedlessStepDown.Text() : "",
      .servers = {leader}};
}

// The round is the first one after the term of a leader that its candidate has heard.
Found ExplainChallenge(const FailureState& failure_state, const Round& round) {
  const Heard& heard = round.heard;
  const Nanos silence = round.began - heard.at;
  const Nanos pace = heard.times > 1 ? (heard.at - heard.first) / (heard.times - 1) : 0;
  if (silence < kShortestTimeout) {
    return Diagnosis{.seen = {StrFormat(
                         "n%d started an election only %s after it had heard from its leader n%d.",
                         round.candidate, For(silence), heard.leader)},
                     .step = guesses::kUnheardLeader.Text(),
                     .servers = {round.candidate, heard.leader},
                     .traced_outputs = {round.traced},
                     .marks = {LastRequestTo(round.candidate, heard.rpc, heard.at)}};
  }
  // The leader is not to blame for a request that got lost.
  if (round.leader_called == kNotYet || round.leader_called > heard.at) return std::nullopt;
  Diagnosis found =
      ExplainSilence(failure_state, heard.leader, round.candidate, heard.at, round.began);
  if (pace > kShortestTimeout) {
    absl::StrAppendFormat(&found.seen[0], " Its requests came every %s.", For(pace));
    found.step = guesses::kRareHeartbeats.Text();
  }
  return found;
}

}  // namespace

Found FindIdleLeader(const FailureState& failure_state, NodeId leader) {
  const Life& life = failure_state.recent[leader];
  const bool has_office = life.office.term == life.term;
  const Nanos last_call = has_office ? life.office.last_call : kNotYet;
  if (life.denials.times >= 2 && last_call - life.denials.first > kOverdue) {
    return Diagnosis{
        .seen = {StrFormat(
            "n%d sends AppendEntries as leader, but its GetState() denies that it leads.", leader)},
        .step = guesses::kWrongRole.Text(),
        .servers = {leader}};
  }
  if (Found found = FindRefusedCommands(failure_state, leader)) return found;
  if (life.has_taken_command && has_office && life.office.log_end.value() == 0) {
    return Diagnosis{
        .seen = {StrFormat("Start() on n%d accepted a command, but returned index 0, and the "
                           "leader has sent no entry. The first index is 1.",
                           leader)},
        .servers = {leader},
        .marks = {{.node = leader, .on = sim::EventMark::On::kRequest, .method = "Start"}}};
  }
  if (!has_office || life.own_call > life.office.since) return std::nullopt;
  for (const NodeId follower : failure_state.PeersOf(leader)) {
    const auto lane = life.office.lanes.find(follower);
    const Nanos last =
        lane == life.office.lanes.end() ? life.office.since : lane->second.calls.back().sent;
    const Nanos led = std::max(life.claimed, last_call);
    if (led - std::max(last, failure_state.calm_since) < kOverdue) continue;
    return ExplainSilence(failure_state, leader, follower, last, failure_state.now);
  }
  return std::nullopt;
}

Found FindDeposedLeader(const FailureState& failure_state) {
  const std::deque<Round>& rounds = failure_state.recent.rounds();
  for (const NodeId node : failure_state.Running()) {
    if (Found found = FindAbdication(failure_state, node)) return found;
  }
  for (const Round& round : Backwards(rounds)) {
    if (round.rpc == Rpc::kVoteNow) return std::nullopt;  // a transfer
    const auto follows = [&](const Round& other) {
      return other.term == round.term && other.began < round.began &&
             other.began > failure_state.calm_since;
    };
    if (round.began <= failure_state.calm_since || std::ranges::any_of(rounds, follows)) continue;
    const bool has_led = round.own_last_call != kNotYet && round.own_term == round.term - 1;
    if (has_led && round.began - round.own_last_call < kShortestTimeout) {
      return Diagnosis{
          .seen = {StrFormat("n%d started an election while it was the leader of term %d.",
                             round.candidate, round.own_term)},
          .step = guesses::kLeaderStartsElection.Text(),
          .servers = {round.candidate},
          .traced_outputs = {round.traced}};
    }
    const Heard& heard = round.heard;
    if (heard.at <= failure_state.calm_since || heard.term != round.term - 1) continue;
    if (round.may_have_heard_more) continue;
    if (!failure_state.runs(heard.leader) || !failure_state.link(heard.leader, round.candidate))
      continue;
    if (!failure_state.ReachesMajority(heard.leader) || !failure_state.IsVoter(round.candidate))
      continue;
    if (Found found = ExplainChallenge(failure_state, round)) return found;
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
