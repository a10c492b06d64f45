// Part of Raftlab, under the MIT License (see LICENSE).
//
// Transfers of the leadership (2E) and changes of the members (2F, 2G) that do not end.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/harness/plural.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// The successor has received TimeoutNow.
Found ExplainSuccessor(const Scene& scene, const SeenCall& order) {
  const NodeId successor = order.to;
  const auto& rounds = scene.digest.rounds();
  const auto round = std::ranges::find_if(rounds, [&](const Round& one) {
    return one.candidate == successor && one.term > order.term && one.rpc == Rpc::kVoteNow;
  });
  const std::string got = StrFormat("n%d received a TimeoutNow for term %d at %s.", successor,
                                    order.term, At(order.arrived));
  if (round == rounds.end()) {
    if (scene.digest.rounds_since() > order.arrived) return std::nullopt;
    return Diagnosis{.seen = {got, "It sent no RequestVoteNow for a later term."},
                     .step = guesses::kIdleSuccessor.Text(),
                     .servers = {order.from, successor}};
  }
  if (Found found = FindUncountedVotes(scene, *round)) return found;
  if (round->led != kNotYet) return std::nullopt;
  for (const auto& [voter, call] : round->asked) {
    if (call.replied == kNotYet || call.reply.yes || call.reply.term > call.term) continue;
    return Diagnosis{
        .seen = {got,
                 StrFormat("n%d rejected its RequestVoteNow for term %d, replying with term %d.",
                           voter, call.term, call.reply.term)},
        .step = guesses::kRefusedSuccessor.Text(),
        .servers = {successor, voter}};
  }
  return std::nullopt;
}

Found ExplainTransfer(const Scene& scene, NodeId leader, const Transfer& transfer) {
  const NodeId successor = transfer.successor;
  const Office& office = scene.digest[leader].office;
  const auto lane = office.lanes.find(successor);
  if (office.term != transfer.term || lane == office.lanes.end()) return std::nullopt;
  if (!transfer.has_begun) {
    return Diagnosis{.step = guesses::kStuckTransfer.Text(), .servers = {leader}};
  }
  const std::optional<SeenCall>& order = lane->second.last_timeout_now;
  if (order.has_value() && order->arrived != kNotYet) return ExplainSuccessor(scene, *order);
  if (order.has_value()) return std::nullopt;
  const int64_t stored = lane->second.stored.value();
  if (stored < office.log_end.value()) return FindStuckFollower(scene, leader, successor);
  return Diagnosis{
      .seen = {StrFormat("n%d started a transfer to n%d at %s. n%d has acknowledged the whole log, "
                         "through index %d, since %s.",
                         leader, successor, At(transfer.at), successor, stored,
                         At(lane->second.stored.at())),
               StrFormat("But n%d sent it no TimeoutNow for term %d.", leader, office.term)},
      .step = guesses::kStuckTransfer.Text(),
      .servers = {leader, successor}};
}

Found FindOpenJointPhase(const Scene& scene, NodeId leader, const raft::Members& latest) {
  const Office& office = scene.digest[leader].office;
  const std::string members = raft::ToString(latest);
  if (latest == scene.members) {
    return Diagnosis{.seen = {StrFormat("The entry of the joint phase %s is committed. But the "
                                        "leader n%d (term %d) has sent no entry that ends it.",
                                        members, leader, office.term)},
                     .step = guesses::kOpenChange.Text(),
                     .servers = {leader}};
  }
  if (office.first_own != 0) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "An earlier leader sent the entry of the joint phase %s, which is not committed. The "
          "leader n%d has sent no entry from its term %d, so it cannot commit that entry.",
          members, leader, office.term)},
      .step = guesses::kOpenChange.Text(),
      .servers = {leader}};
}

// The latest members are not committed, and are of an earlier term.
Found FindInheritedChange(const Scene& scene, NodeId leader, const raft::Members& latest) {
  const Office& office = scene.digest[leader].office;
  if (office.first_own != 0) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The entry with the members %s is not committed. The leader n%d has sent "
                         "no entry from its term %d, so it cannot commit that entry.",
                         raft::ToString(latest), leader, office.term)},
      .servers = {leader}};
}

Diagnosis ExplainRefusedChanges(const Scene& scene, NodeId leader) {
  const Life& life = scene.digest[leader];
  Diagnosis found{
      .seen = {StrFormat("The leader n%d rejected the last %s for a change, since %s.", leader,
                         Counted(life.refused_changes.times, "request"),
                         At(life.refused_changes.first)),
               StrFormat("It has committed index %d%s, and no change is in progress.",
                         std::max(life.office.commit.value(), life.applied.value()),
                         life.office.first_own > 0 && life.applied.value() >= life.office.first_own
                             ? ", with an entry from its own term"
                             : "")},
      .step = guesses::kWrongChange.Text(),
      .servers = {leader}};
  const std::set<int> learners = scene.members.value_or(raft::Members()).learners;
  for (const auto& [follower, lane] : life.office.lanes) {
    if (!learners.contains(follower - scene.servers.first)) continue;
    found.seen.push_back(
        StrFormat("The learner n%d has acknowledged index %d.", follower, lane.stored.value()));
  }
  return found;
}

}  // namespace

Found FindBlockedTransfer(const Scene& scene) {
  std::optional<NodeId> leader;
  Nanos newest = kNotYet;
  for (const NodeId node : scene.Running()) {
    const std::optional<Transfer>& transfer = scene.digest[node].transfer;
    if (!transfer.has_value() || transfer->at <= newest) continue;
    leader = node;
    newest = transfer->at;
  }
  if (!leader.has_value()) return std::nullopt;
  return ExplainTransfer(scene, *leader, scene.digest[*leader].transfer.value_or(Transfer()));
}

Found FindBlockedChange(const Scene& scene) {
  const std::optional<NodeId> leader = scene.Leader();
  const std::optional<raft::Members> latest = scene.LatestMembers();
  if (!leader.has_value() || !latest.has_value()) return std::nullopt;
  const Life& life = scene.digest[*leader];
  const auto& sent = scene.digest.members();
  if (!sent.empty() && sent.rbegin()->first <= life.applied.value() &&
      sent.rbegin()->second != scene.members && sent.rbegin()->first >= life.office.first_own &&
      life.office.first_own > 0) {
    return Diagnosis{
        .seen = {StrFormat("The entry at index %d has the members %s, and is applied. But the "
                           "service did not receive these members.",
                           sent.rbegin()->first, raft::ToString(sent.rbegin()->second))}};
  }
  if (!latest->old_voters.empty()) return FindOpenJointPhase(scene, *leader, *latest);
  if (latest != scene.members) return FindInheritedChange(scene, *leader, *latest);
  if (!scene.IsVoter(*leader)) {
    return Diagnosis{
        .seen = {StrFormat(
            "The committed members are %s. n%d is not a voter, but still leads term %d.",
            raft::ToString(*latest), *leader, life.term)},
        .step = guesses::kOpenChange.Text(),
        .servers = {*leader}};
  }
  if (life.refused_changes.last - life.refused_changes.first > kOverdue)
    return ExplainRefusedChanges(scene, *leader);
  if (life.changes_begun < 3) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The leader n%d started %s, and its log is committed. The members are %s.",
                         *leader, Counted(life.changes_begun, "change"), raft::ToString(*latest))},
      .step = guesses::kWrongChange.Text(),
      .servers = {*leader}};
}

}  // namespace tests::diagnosis
