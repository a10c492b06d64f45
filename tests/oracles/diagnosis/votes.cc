// Part of Raftlab, under the MIT License (see LICENSE).
//
// The step behind a second vote, or behind a leader that was not elected. Several steps can break
// these rules, and the server's part in the election tells them apart.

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
  if (!act.is_reply) {
    found.step = StrFormat(
        "Check that n%d increments currentTerm for each election, and builds its RequestVote under "
        "the same lock.",
        node);
  } else if (life.office.term == life.term) {
    found.seen = {StrFormat("n%d was the leader of this term.", node)};
    found.step = StrFormat(
        "Check that n%d keeps votedFor when it becomes leader or steps down: only a newer term may "
        "clear it.",
        node);
  } else if (life.heard.at != kNotYet && life.heard.term == life.term) {
    found.seen = {
        StrFormat("n%d heard from the leader of this term at %s.", node, At(life.heard.at))};
    found.step = StrFormat(
        "Check that an AppendEntries from the same term does not clear votedFor on n%d, and that "
        "the RequestVote handler tests and sets it.",
        node);
  } else if (HasStood(scene, node, life.term)) {
    found.seen = {StrFormat("n%d was itself a candidate in this term.", node)};
    found.step = StrFormat(
        "Check that n%d sets votedFor to itself as a candidate, and that the RequestVote handler "
        "compares it with the right candidateId.",
        node);
  } else {
    found.step = StrFormat(
        "Check that the RequestVote handler of n%d tests and sets votedFor, and that candidates "
        "send their candidateId.",
        node);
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
                  .servers = {node}};
  votes.insert(late.begin(), late.end());
  if (!scene.IsMajority(votes)) {
    found.step = StrFormat(
        "Check that each round of %s on n%d clears the votes, that only granted votes count, and "
        "that a majority is more than half of all servers.",
        rpc, node);
    return found;
  }
  found.seen.push_back(StrFormat("Since then, a late vote from an earlier round arrived from %s.",
                                 Names({late.begin(), late.end()})));
  const bool has_two_rpcs = scene.steady && last->rpc == Rpc::kVote;
  found.step = StrFormat(
      "Check that a reply to %s counts only if n%d is still in that round: compare the request's "
      "term with currentTerm.",
      has_two_rpcs ? "RequestVote and RequestVoteNow" : rpc, node);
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
        .step = StrFormat("Check that GetState() on n%d does not report a candidate as leader, and "
                          "that it becomes leader only with a majority of votes.",
                          node),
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
      found.step = StrFormat(
          "Check that n%d counts a RequestVote reply only if it is still a candidate, and the "
          "request's term is currentTerm.",
          node);
    } else if (life.ordered != kNotYet && scene.now - life.ordered < kOverdue) {
      found.seen.push_back(StrFormat("It received a TimeoutNow at %s.", At(life.ordered)));
      found.step =
          StrFormat("Check the TimeoutNow handler on n%d, and the election that it starts.", node);
    } else if (has_won && (life.office.term != life.term || life.office.last_call == kNotYet)) {
      const char* const function = life.office.term == life.term ? "Start()" : "GetState()";
      found.seen.push_back(
          StrFormat("It led an earlier term. In this term, it has sent nothing as a leader, but "
                    "its %s claimed leadership.",
                    function));
      found.step = StrFormat(
          "Check that %s on n%d reads the role and currentTerm under one lock, and that a newer "
          "term makes it a follower.",
          function, node);
    } else if (has_won && scene.now - life.answered <= kMilli) {
      found.seen.emplace_back("A reply to a request from its earlier term has just reached it.");
      found.step = StrFormat(
          "Check that n%d ignores a reply unless it still leads the request's term, and that a "
          "newer term makes it a follower.",
          node);
    } else if (has_won && life.heard.term == life.term && life.heard.at != kNotYet &&
               scene.now - life.heard.first > kOverdue / 2) {
      found.seen.push_back(StrFormat("It led an earlier term, and has followed n%d since %s.",
                                     life.heard.leader, At(life.heard.first)));
      found.step = StrFormat(
          "Check that n%d increments currentTerm and clears its votes before it looks for a "
          "majority, and that a newer term makes it a follower.",
          node);
    } else if (has_won) {
      found.seen.push_back("It led an earlier term.");
      found.step = StrFormat(
          "Check that a newer term makes n%d a follower, and that its heartbeat loop tests the "
          "role and builds each request under one lock.",
          node);
    } else {
      found.step = StrFormat(
          "Check that n%d leads only after a majority of votes, and that the heartbeat loop, "
          "GetState() and Start() test the role.",
          node);
    }
    return found;
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
