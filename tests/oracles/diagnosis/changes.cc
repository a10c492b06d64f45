// Part of Raftlab, under the MIT License (see LICENSE).
//
// Transfers of the leadership (2E) and changes of the members (2F, 2G) that do not end.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/harness/plural.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// The successor has received TimeoutNow.
Found ExplainSuccessor(const FailureState& failure_state, const SeenCall& order) {
  const NodeId successor = order.to;
  const auto& rounds = failure_state.recent.rounds();
  const auto round = std::ranges::find_if(rounds, [&](const Round& one) {
    return one.candidate == successor && one.term > order.term && one.rpc == Rpc::kVoteNow;
  });
  if (round == rounds.end()) {
    if (failure_state.recent.rounds_since() > order.arrived) return std::nullopt;
    return Diagnosis{
        .seen = {StrFormat("n%d got a TimeoutNow, but sent no RequestVoteNow.", successor)},
        .step = guesses::kIdleSuccessor.Text(),
        .servers = {successor, order.from},
        .marks = {HandlingOf(order)}};
  }
  if (Found found = FindUncountedVotes(failure_state, *round)) return found;
  if (round->led != kNotYet) return std::nullopt;
  for (const auto& [voter, call] : round->asked) {
    if (call.replied == kNotYet || call.reply.yes || call.reply.term > call.term) continue;
    return Diagnosis{.seen = {StrFormat("n%d rejected the RequestVoteNow of the successor n%d.",
                                        voter, successor)},
                     .step = guesses::kRefusedSuccessor.Text(),
                     .servers = {voter, successor},
                     .traced_outputs = {call.reply_output}};
  }
  return std::nullopt;
}

Found ExplainTransfer(const FailureState& failure_state, NodeId leader, const Transfer& transfer) {
  const NodeId successor = transfer.successor;
  const Office& office = failure_state.recent[leader].office;
  const auto lane = office.lanes.find(successor);
  if (office.term != transfer.term || lane == office.lanes.end()) return std::nullopt;
  if (!transfer.has_begun) {
    return Diagnosis{.step = guesses::kStuckTransfer.Text(), .servers = {leader}};
  }
  const std::optional<SeenCall>& order = lane->second.last_timeout_now;
  if (order.has_value() && order->arrived != kNotYet)
    return ExplainSuccessor(failure_state, *order);
  if (order.has_value()) return std::nullopt;
  const int64_t stored = lane->second.stored.value();
  if (stored < office.log_end.value()) return FindStuckFollower(failure_state, leader, successor);
  return Diagnosis{
      .seen = {StrFormat(
          "The successor n%d has acknowledged the whole log, but n%d sent it no TimeoutNow.",
          successor, leader)},
      .step = guesses::kStuckTransfer.Text(),
      .servers = {leader, successor}};
}

// The latest members are not committed, or are those of a joint phase.
Found FindOpenChange(const FailureState& failure_state, NodeId leader,
                     const raft::Members& latest) {
  const bool is_committed = latest == failure_state.members;
  if (!is_committed && failure_state.recent[leader].office.first_own != 0) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "The entry with the members %s is %s, and the leader n%d has sent no entry %s.",
          raft::ToString(latest), is_committed ? "committed" : "not committed", leader,
          is_committed ? "that ends this joint phase" : "from its own term")},
      .step = latest.old_voters.empty() ? "" : guesses::kOpenChange.Text(),
      .servers = {leader}};
}

}  // namespace

Found FindBlockedTransfer(const FailureState& failure_state) {
  std::optional<NodeId> leader;
  Nanos newest = kNotYet;
  for (const NodeId node : failure_state.Running()) {
    const std::optional<Transfer>& transfer = failure_state.recent[node].transfer;
    if (!transfer.has_value() || transfer->at <= newest) continue;
    leader = node;
    newest = transfer->at;
  }
  if (!leader.has_value()) return std::nullopt;
  return ExplainTransfer(failure_state, *leader,
                         failure_state.recent[*leader].transfer.value_or(Transfer()));
}

Found FindBlockedChange(const FailureState& failure_state) {
  const std::optional<NodeId> leader = failure_state.Leader();
  const std::optional<raft::Members> latest = failure_state.LatestMembers();
  if (!leader.has_value() || !latest.has_value()) return std::nullopt;
  const Life& life = failure_state.recent[*leader];
  const auto& sent = failure_state.recent.members();
  if (!sent.empty() && sent.rbegin()->first <= life.applied.value() &&
      sent.rbegin()->second != failure_state.members &&
      sent.rbegin()->first >= life.office.first_own && life.office.first_own > 0) {
    return Diagnosis{
        .seen = {StrFormat("The entry at index %d has the members %s, and is applied. But the "
                           "service did not receive these members.",
                           sent.rbegin()->first, raft::ToString(sent.rbegin()->second))}};
  }
  if (!latest->old_voters.empty() || latest != failure_state.members)
    return FindOpenChange(failure_state, *leader, *latest);
  if (!failure_state.IsVoter(*leader)) {
    return Diagnosis{
        .seen = {StrFormat(
            "The committed members are %s. n%d is not a voter, but still leads term %d.",
            raft::ToString(*latest), *leader, life.term)},
        .step = guesses::kOpenChange.Text(),
        .servers = {*leader}};
  }
  if (life.refused_changes.last - life.refused_changes.first > kOverdue) {
    return Diagnosis{
        .seen = {StrFormat(
            "The leader n%d rejected the last %s for a change, although none is in progress.",
            *leader, Counted(life.refused_changes.times, "request"))},
        .step = guesses::kWrongChange.Text(),
        .servers = {*leader}};
  }
  if (life.changes_begun < 3) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The leader n%d started %s, and its log is committed. The members are %s.",
                         *leader, Counted(life.changes_begun, "change"), raft::ToString(*latest))},
      .step = guesses::kWrongChange.Text(),
      .servers = {*leader}};
}

}  // namespace tests::diagnosis
