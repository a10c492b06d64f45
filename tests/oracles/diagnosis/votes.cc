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
  return std::ranges::any_of(scene.journal.rounds(), [&](const Round& round) {
    return round.candidate == node && round.term == term && round.rpc != Rpc::kPreVote;
  });
}

}  // namespace

Found ExplainSecondVote(const Scene& scene, const Act& act) {
  const NodeId node = act.node;
  const Life& life = scene.journal[node];
  Diagnosis found{.servers = {node, act.other}};
  if (!act.is_reply) {
    found.step = StrFormat(
        "The start of an election on n%d: it needs a new term, and its requests must carry the "
        "term in which it voted for itself.",
        node);
  } else if (life.office.term == life.term) {
    found.seen = {StrFormat("n%d has led this term.", node)};
    found.step = StrFormat(
        "The moments at which n%d becomes leader and steps down: only a newer term may clear "
        "votedFor. Then the handler of RequestVote.",
        node);
  } else if (life.heard.at != kNotYet && life.heard.term == life.term) {
    found.seen = {
        StrFormat("n%d has heard the leader of this term, at %s.", node, At(life.heard.at))};
    found.step = StrFormat(
        "The change of n%d to a follower: only a newer term may clear votedFor. Then the handler "
        "of RequestVote, which checks and sets votedFor.",
        node);
  } else if (HasStood(scene, node, life.term)) {
    found.seen = {StrFormat("n%d is a candidate in this term itself.", node)};
    found.step = StrFormat(
        "The start of an election on n%d, which must set votedFor. Then the handler of "
        "RequestVote, which must check it.",
        node);
  } else {
    found.step =
        StrFormat("The handler of RequestVote on n%d: it must check votedFor, and set it.", node);
  }
  return found;
}

Found ExplainFalseLeader(const Scene& scene) {
  for (const NodeId node : scene.Running()) {
    const Life& life = scene.journal[node];
    const bool acts =
        life.claimed != kNotYet || (life.office.term == life.term && life.office.since != kNotYet);
    if (!acts || scene.journal.rounds().empty() || life.term < scene.journal.rounds().front().term)
      continue;
    if (HasStood(scene, node, life.term) || scene.IsMajority({node})) continue;
    Diagnosis found{
        .seen = {StrFormat("n%d acts as leader of term %d, but has asked for no vote in that term.",
                           node, life.term)},
        .servers = {node}};
    const bool has_won = std::ranges::any_of(scene.journal.rounds(), [&](const Round& round) {
      return round.candidate == node && round.began > life.booted && round.led != kNotYet;
    });
    if (life.ordered != kNotYet) {
      found.seen.push_back(StrFormat("It got a TimeoutNow at %s.", At(life.ordered)));
      found.step =
          StrFormat("The handler of TimeoutNow on n%d, and the election that it starts.", node);
    } else if (has_won && life.office.term != life.term) {
      found.seen.push_back(
          "It has led an earlier term. In this term, it has sent nothing as a leader.");
      found.step = StrFormat(
          "GetState() and Start() on n%d: they must read role and term under the lock. Then the "
          "adoption of a newer term, which must also make the server a follower.",
          node);
    } else if (has_won) {
      found.seen.push_back("It has led an earlier term.");
      found.step = StrFormat(
          "The adoption of a newer term on n%d: it must also become a follower. Then its loop of "
          "heartbeats, which must end with its term. Each step of a leader must check role and "
          "term again after a wait.",
          node);
    } else {
      found.step = StrFormat(
          "The places where n%d decides that it leads: the start of an election, the count of "
          "votes, and the checks of the role in GetState() and Start().",
          node);
    }
    return found;
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
