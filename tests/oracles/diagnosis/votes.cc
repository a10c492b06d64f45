// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server's part in the election in which it has voted twice, or has led without being elected.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

bool HasStood(const Scene& scene, NodeId node, int64_t term) {
  return scene.digest.VotesOf(node, term).contains(node);
}

bool HasLateVote(const Scene& scene, NodeId node) {
  const auto is_new_yes = [&scene](const auto& asked) {
    const SeenCall& call = asked.second;
    return call.reply.yes && call.returned != kNotYet && scene.now - call.returned <= kMilli;
  };
  return std::ranges::any_of(scene.digest.rounds(), [&](const Round& round) {
    return round.candidate == node && round.rpc != Rpc::kPreVote &&
           round.term < scene.digest[node].term && std::ranges::any_of(round.asked, is_new_yes);
  });
}

}  // namespace

Found ExplainSecondVote(const Scene& scene, const Act& act) {
  const NodeId node = act.node;
  const Life& life = scene.digest[node];
  Diagnosis found{.servers = {node, act.other}};
  if (!act.is_reply) return found;
  if (life.office.term == life.term) {
    found.seen = {StrFormat("n%d was the leader of this term.", node)};
  } else if (life.heard.at != kNotYet && life.heard.term == life.term) {
    found.seen = {
        StrFormat("n%d heard from the leader of this term at %s.", node, At(life.heard.at))};
  }
  return found;
}

// The judge cannot see which replies a server counts. So the evidence has only the replies that have arrived.
Found ExplainOldVotes(const Scene& scene, NodeId node, bool is_pre_vote) {
  const Round* last = nullptr;
  std::vector<NodeId> fresh;
  std::set<NodeId> late;  // their yes to an earlier round has arrived during the last one
  for (const Round& round : Backwards(scene.digest.rounds())) {
    if (round.candidate != node || (round.rpc == Rpc::kPreVote) != is_pre_vote) continue;
    if (round.began < scene.digest[node].booted) break;
    if (last == nullptr) last = &round;
    for (const auto& [voter, call] : round.asked) {
      if (call.returned == kNotYet || !call.reply.yes) continue;
      if (&round == last) fresh.push_back(voter);
      if (&round != last && call.returned > last->began) late.insert(voter);
    }
  }
  std::set<NodeId> votes(fresh.begin(), fresh.end());
  votes.insert(node);
  if (last == nullptr || scene.IsMajority(votes)) return std::nullopt;
  const char* const rpc = NameOf(last->rpc);
  Diagnosis found{.seen = {StrFormat("n%d sent %s for term %d at %s, and received %s. With its own "
                                     "vote, that is not a majority.",
                                     node, rpc, last->term, At(last->began),
                                     fresh.empty() ? "no vote" : "a vote from " + Names(fresh))},
                  .servers = {node},
                  .acts = {last->act}};
  votes.insert(late.begin(), late.end());
  if (!scene.IsMajority(votes)) {
    found.step = guesses::kMiscount.Text();
    return found;
  }
  found.seen.push_back(StrFormat("Since then, a late vote from an earlier round arrived from %s.",
                                 Names({late.begin(), late.end()})));
  found.summary = "It has a majority only with a late vote from an earlier round.";
  found.step = guesses::kLateVote.Text();
  return found;
}

Found ExplainMereClaim(const Scene& scene) {
  const auto is_yes = [](const auto& asked) {
    return asked.second.returned != kNotYet && asked.second.reply.yes;
  };
  for (const Round& round : Backwards(scene.digest.rounds())) {
    const NodeId node = round.candidate;
    const Life& life = scene.digest[node];
    if (round.rpc == Rpc::kPreVote || round.term != life.term || life.claimed == kNotYet ||
        life.office.term == life.term || std::ranges::any_of(round.asked, is_yes)) {
      continue;
    }
    return Diagnosis{
        .seen = {StrFormat("No other server's vote for term %d has reached n%d. It has sent "
                           "nothing as a leader, but its GetState() claims leadership.",
                           life.term, node)},
        .step = guesses::kWrongRole.Text(),
        .servers = {node}};
  }
  return std::nullopt;
}

Found ExplainFalseLeader(const Scene& scene) {
  for (const NodeId node : scene.Running()) {
    const Life& life = scene.digest[node];
    const bool acts =
        life.claimed != kNotYet || (life.office.term == life.term && life.office.since != kNotYet);
    const auto& rounds = scene.digest.rounds();
    if (!acts || (!rounds.empty() && life.term < rounds.front().term)) continue;
    if (HasStood(scene, node, life.term) || scene.IsMajority({node})) continue;
    Diagnosis found{
        .seen = {StrFormat("n%d acts as leader of term %d, but never requested votes in that term.",
                           node, life.term)},
        .servers = {node}};
    const bool has_won = std::ranges::any_of(scene.digest.rounds(), [&](const Round& round) {
      return round.candidate == node && round.began > life.booted && round.led != kNotYet;
    });
    if (HasLateVote(scene, node)) {
      found.seen.emplace_back("A vote for an earlier term has just reached it.");
      found.step = guesses::kLateVote.Text();
    } else if (life.ordered != kNotYet && scene.now - life.ordered < kOverdue) {
      found.seen.push_back(StrFormat("It received a TimeoutNow at %s.", At(life.ordered)));
    } else if (has_won && (life.office.term != life.term || life.office.last_call == kNotYet)) {
      const char* const function = life.office.term == life.term ? "Start()" : "GetState()";
      found.seen.push_back(
          StrFormat("It led an earlier term. In this term, it has sent nothing as a leader, but "
                    "its %s claimed leadership.",
                    function));
    } else if (has_won && scene.now - life.answered <= kMilli) {
      found.seen.emplace_back("A reply to a request from its earlier term has just reached it.");
    } else if (has_won && life.heard.term == life.term && life.heard.at != kNotYet &&
               scene.now - life.heard.first > kOverdue / 2) {
      found.seen.push_back(StrFormat("It led an earlier term, and has followed n%d since %s.",
                                     life.heard.leader, At(life.heard.first)));
    } else if (has_won) {
      found.seen.push_back("It led an earlier term.");
    }
    return found;
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
