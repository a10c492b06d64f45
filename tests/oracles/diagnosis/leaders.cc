// Part of Raftlab, under the MIT License (see LICENSE).
//
// Leaders that do not do their work, and leaders that lose their term though nothing has failed.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/harness/plural.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

constexpr Nanos kShortestTimeout = 150 * kMilli;  // for an election, in the paper

Found FindRefusedCommands(const Scene& scene, NodeId leader) {
  const Life& life = scene.digest[leader];
  const Streak& refused = life.refused_commands;
  const bool has_handed_over = life.transfer.has_value() && life.transfer->has_begun;
  const Nanos since = std::max(refused.first, has_handed_over ? life.transfer->at : kNotYet);
  const Nanos until = std::min(refused.last, life.office.last_call);
  const bool may_hand_over = has_handed_over && life.transfer->term == life.term;
  if (refused.times < 2 || until - since < (may_hand_over ? kLongOverdue : kOverdue))
    return std::nullopt;
  Diagnosis found{
      .seen = {StrFormat("n%d leads term %d and sends heartbeats. But its Start() has rejected %d "
                         "commands in a row, since %s.",
                         leader, life.term, refused.times, At(refused.first))},
      .step = guesses::kWrongStart.Text(),
      .servers = {leader}};
  if (has_handed_over) {
    found.seen.push_back(
        StrFormat("At %s, in term %d, it started a leadership transfer to n%d. A leader accepts no "
                  "commands during a transfer.",
                  At(life.transfer->at), life.transfer->term, life.transfer->successor));
    found.step = guesses::kEndlessTransfer.Text();
  }
  return found;
}

// A leader that has not called for a while, though it has not left its term.
Diagnosis ExplainSilence(const Scene& scene, NodeId leader, NodeId follower, Nanos from,
                         Nanos until) {
  Diagnosis found{.seen = {StrFormat("The leader n%d sent n%d nothing for %s, starting at %s.",
                                     leader, follower, For(until - from), At(from))},
                  .step = guesses::kSilentLeader.Text(),
                  .servers = {leader, follower}};
  const Office& office = scene.digest[leader].office;
  const auto own = office.lanes.find(follower);
  const int64_t compacted = scene.digest[leader].compacted;
  const bool is_served = own == office.lanes.end() || own->second.stored.value() >= compacted;
  if (!is_served &&
      (office.last_call > from + kPrompt || !own->second.calls.back().refusal.empty())) {
    found.seen.push_back(StrFormat(
        "The leader's log begins after index %d, and n%d has not acknowledged that index. So it "
        "needs a snapshot.",
        compacted, follower));
    found.step = guesses::kNoSnapshotSent.Text();
    if (!own->second.calls.back().refusal.empty())
      found.marks = {ReturnOf(own->second.calls.back())};
    return found;
  }
  for (const auto& [other, lane] : office.lanes) {
    for (const SeenCall& call : lane.calls) {
      if (call.sent < from - kPrompt || call.sent > from + kPrompt || call.replied != kNotYet)
        continue;
      found.seen.push_back(
          StrFormat("Its %s to n%d at %s got no reply. Such a call may take seconds, "
                    "and no heartbeat may wait for it.",
                    NameOf(call.rpc), other, At(call.sent)));
      found.acts = {call.request_act};
      return found;
    }
  }
  if (office.last_call > from + kOverdue && scene.members.has_value()) {
    found.seen.emplace_back("In that time, it sent requests to other servers.");
  }
  return found;
}

// The leader has stopped, though its term went on.
Found FindAbdication(const Scene& scene, NodeId leader) {
  const Life& life = scene.digest[leader];
  const Office& office = life.office;
  if (office.last_call <= scene.calm_since || life.transfer.has_value()) return std::nullopt;
  if (!scene.IsVoter(leader)) return std::nullopt;
  const auto election = std::ranges::find_if(scene.digest.rounds(), [&](const Round& round) {
    return round.candidate == leader && round.term == office.term && round.rpc != Rpc::kPreVote;
  });
  if (election == scene.digest.rounds().end() || election->denied <= office.last_call)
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
  if (!scene.IsMajority(with_leader)) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "n%d led term %d for %s, and %s replied to its last requests. Then it stopped. At %s it "
          "was still in that term, but said that it was not the leader.",
          leader, office.term, For(office.last_call - office.since), Names(answered),
          At(election->denied))},
      .step = scene.steady ? guesses::kAbdication.Text() : "",
      .servers = {leader}};
}

// The round is the first one after the term of a leader that its candidate has heard.
Found ExplainChallenge(const Scene& scene, const Round& round) {
  const Heard& heard = round.heard;
  const Nanos silence = round.began - heard.at;
  const Nanos pace = heard.times > 1 ? (heard.at - heard.first) / (heard.times - 1) : 0;
  const std::string stood = StrFormat(
      "n%d sent %s for term %d at %s. The last %s from n%d, the leader of term %d, had reached it "
      "%s earlier.",
      round.candidate, NameOf(round.rpc), round.term, At(round.began), NameOf(heard.rpc),
      heard.leader, heard.term, For(silence));
  if (silence < kShortestTimeout) {
    return Diagnosis{.seen = {stood, StrFormat("It had received %s from that leader since %s.",
                                               Counted(heard.times, "request"), At(heard.first))},
                     .step = guesses::kUnheardLeader.Text(),
                     .servers = {round.candidate, heard.leader},
                     .acts = {round.act},
                     .marks = {LastRequestTo(round.candidate, heard.rpc, heard.at)},
                     .summary = StrFormat(
                         "n%d started an election only %s after it had heard from its leader n%d.",
                         round.candidate, For(silence), heard.leader)};
  }
  // The leader is not to blame for a request that got lost.
  if (round.leader_called == kNotYet || round.leader_called > heard.at) return std::nullopt;
  Diagnosis found = ExplainSilence(scene, heard.leader, round.candidate, heard.at, round.began);
  found.summary = found.seen.front();
  found.seen.insert(found.seen.begin(), stood);
  if (pace > kShortestTimeout) {
    found.seen.push_back(StrFormat(
        "Its requests came every %s. Several must come within one election timeout.", For(pace)));
    found.step = guesses::kRareHeartbeats.Text();
  } else if (scene.digest[heard.leader].office.lanes.contains(heard.leader)) {
    found.seen.push_back(StrFormat("n%d has also sent requests to itself.", heard.leader));
  }
  return found;
}

}  // namespace

Found FindIdleLeader(const Scene& scene, NodeId leader) {
  const Life& life = scene.digest[leader];
  const bool has_office = life.office.term == life.term;
  const Nanos last_call = has_office ? life.office.last_call : kNotYet;
  if (life.denials.times >= 2 && last_call - life.denials.first > kOverdue) {
    return Diagnosis{
        .seen = {StrFormat("n%d sends AppendEntries as leader of term %d. But since %s, its "
                           "GetState() has said %s that it is not the leader.",
                           leader, life.term, At(life.denials.first), Times(life.denials.times))},
        .step = guesses::kWrongRole.Text(),
        .servers = {leader}};
  }
  if (Found found = FindRefusedCommands(scene, leader)) return found;
  if (life.has_taken_command && has_office && life.office.log_end.value() == 0) {
    return Diagnosis{
        .seen = {StrFormat("Start() on n%d accepted a command, but returned index 0, and the "
                           "leader has sent no entry. The first index is 1.",
                           leader)},
        .step = guesses::kWrongStart.Text(),
        .servers = {leader}};
  }
  if (!has_office || life.own_call > life.office.since) return std::nullopt;
  for (const NodeId follower : scene.PeersOf(leader)) {
    const auto lane = life.office.lanes.find(follower);
    const Nanos last =
        lane == life.office.lanes.end() ? life.office.since : lane->second.calls.back().sent;
    const Nanos led = std::max(life.claimed, last_call);
    if (led - std::max(last, scene.calm_since) < kOverdue) continue;
    return ExplainSilence(scene, leader, follower, last, scene.now);
  }
  return std::nullopt;
}

Found FindDeposedLeader(const Scene& scene) {
  const std::deque<Round>& rounds = scene.digest.rounds();
  for (const NodeId node : scene.Running()) {
    if (Found found = FindAbdication(scene, node)) return found;
  }
  for (const Round& round : Backwards(rounds)) {
    if (round.rpc == Rpc::kVoteNow) return std::nullopt;  // a transfer
    const auto follows = [&](const Round& other) {
      return other.term == round.term && other.began < round.began &&
             other.began > scene.calm_since;
    };
    if (round.began <= scene.calm_since || std::ranges::any_of(rounds, follows)) continue;
    const bool has_led = round.own_last_call != kNotYet && round.own_term == round.term - 1;
    if (has_led && round.began - round.own_last_call < kShortestTimeout) {
      return Diagnosis{.seen = {StrFormat("n%d itself started the next election at %s, only %s "
                                          "after its last request as the leader of term %d.",
                                          round.candidate, At(round.began),
                                          For(round.began - round.own_last_call), round.own_term)},
                       .step = guesses::kLeaderStands.Text(),
                       .servers = {round.candidate},
                       .acts = {round.act}};
    }
    const Heard& heard = round.heard;
    if (heard.at <= scene.calm_since || heard.term != round.term - 1) continue;
    if (round.may_have_heard_more) continue;
    if (!scene.runs(heard.leader) || !scene.link(heard.leader, round.candidate)) continue;
    if (!scene.ReachesMajority(heard.leader) || !scene.IsVoter(round.candidate)) continue;
    if (Found found = ExplainChallenge(scene, round)) return found;
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
