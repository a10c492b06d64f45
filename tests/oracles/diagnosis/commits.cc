// Part of Raftlab, under the MIT License (see LICENSE).
//
// Entries that a majority stores and nobody commits, and committed entries that are not applied.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// An entry of the leader's term, and the followers that had acknowledged it a while ago.
struct Stored {
  int64_t index = 0;
  std::vector<NodeId> followers;
};

Stored LastOnMajority(const FailureState& failure_state, NodeId leader) {
  const Office& office = failure_state.recent[leader].office;
  const Nanos then = failure_state.now - kOverdue;
  if (failure_state.IsMajority({leader}) && office.first_own > 0)
    return {office.log_end.Before(then), {}};
  Stored best;
  for (const auto& [follower, lane] : office.lanes) {
    Stored one{lane.stored_own.Before(then), {}};
    std::set<NodeId> holders = {leader};
    for (const auto& [other, its] : office.lanes) {
      if (its.stored_own.Before(then) < one.index) continue;
      one.followers.push_back(other);
      holders.insert(other);
    }
    if (one.index > best.index && failure_state.IsMajority(holders)) best = one;
  }
  return best;
}

// `of_setter` suspects the handler that moves the server's commit index, too.
std::string WayToService(const FailureState& failure_state, NodeId node,
                         const sim::Guess& of_setter) {
  if (failure_state.has_service) return guesses::kServiceStopsReceiving.Text();
  const bool others_apply = std::ranges::any_of(failure_state.Running(), [&](NodeId other) {
    return failure_state.recent[other].applied.value() > failure_state.recent[node].applied.value();
  });
  return (others_apply ? of_setter : guesses::kIdleApplier).Text();
}

}  // namespace

Found FindBlockedCommit(const FailureState& failure_state, NodeId leader) {
  const Life& life = failure_state.recent[leader];
  const Office& office = life.office;
  if (office.term != life.term || failure_state.CalmFor(office.since) < kOverdue)
    return std::nullopt;
  const Stored stored = LastOnMajority(failure_state, leader);
  if (stored.index <= office.commit.value()) return std::nullopt;
  const bool has_applied = life.applied.value() >= stored.index;
  if (stored.followers.empty()) {
    if (has_applied || failure_state.CalmFor(life.applied.at()) < kOverdue) return std::nullopt;
    return Diagnosis{
        .seen = {StrFormat(
            "n%d is a majority by itself. It has accepted index %d, but has applied only index %d.",
            leader, stored.index, life.applied.value())},
        .step = guesses::kNoCommitAlone.Text(),
        .servers = {leader},
        .marks = {{.node = leader, .on = sim::EventMark::On::kRequest, .method = "Start"}}};
  }
  // Only a recent AppendEntries shows the leader's commit index. A snapshot has no such field.
  const bool shows_commit = std::ranges::any_of(office.lanes, [&failure_state](const auto& lane) {
    return std::ranges::any_of(lane.second.calls, [&failure_state](const SeenCall& call) {
      return call.rpc == Rpc::kAppend && failure_state.now - call.sent <= kOverdue / 2;
    });
  });
  if (!shows_commit) return std::nullopt;
  const Lane& lane = office.lanes.at(stored.followers.front());
  const SeenCall& last = lane.calls.back();
  if (has_applied) {
    return Diagnosis{
        .seen = {StrFormat("The leader n%d has applied index %d, but still sends leaderCommit %d.",
                           leader, stored.index, office.commit.value())},
        .step = guesses::kNoLeaderCommit.Text(),
        .servers = {leader},
        .traced_outputs = {last.request_output}};
  }
  const bool needs_own_copy =
      !failure_state.IsMajority({stored.followers.begin(), stored.followers.end()});
  const bool resends = last.rpc == Rpc::kAppend && last.position.index < stored.index &&
                       last.through >= stored.index;
  const sim::Guess& guess = resends          ? guesses::kIgnoredSuccess
                            : needs_own_copy ? guesses::kOwnCopyUncounted
                                             : guesses::kNoCommit;
  return Diagnosis{
      .seen = {StrFormat("A majority has index %d, but the leader n%d does not commit it%s.",
                         stored.index, leader, resends ? ", and keeps sending it" : "")},
      .step = guess.Text(),
      .servers = {leader},
      .marks = {LastReplyTo(leader, Rpc::kAppend, lane.stored_own.at())}};
}

Found FindBlockedApply(const FailureState& failure_state, NodeId node) {
  const Life& life = failure_state.recent[node];
  const int64_t applied = life.applied.value();
  if (failure_state.CalmFor(life.applied.at()) < kOverdue) return std::nullopt;
  // The judge cannot read the snapshot that a service boots from.
  if (failure_state.has_service && !life.is_first && applied == 0) return std::nullopt;
  const Nanos then = failure_state.now - kOverdue;
  Diagnosis found{.servers = {node}};
  std::string knows;
  if (life.installed.Before(then) > applied) {
    knows = StrFormat("accepted a snapshot through index %d", life.installed.Before(then));
    found.step = WayToService(failure_state, node, guesses::kUndeliveredSnapshot);
    found.marks = {LastRequestTo(node, Rpc::kSnapshot, life.installed.at())};
  } else if (life.office.commit.Before(then) > applied) {
    knows = StrFormat("told its followers to commit index %d", life.office.commit.Before(then));
    found.step = WayToService(failure_state, node, guesses::kIdleApplier);
  } else if (life.told.Before(then) > applied) {
    knows = StrFormat("accepted an AppendEntries that commits index %d", life.told.Before(then));
    found.step = WayToService(failure_state, node, guesses::kFollowerAppliesNothing);
    found.marks = {LastRequestTo(node, Rpc::kAppend, life.told.at())};
  } else {
    return std::nullopt;
  }
  found.seen = {StrFormat("n%d %s, but its service has entries only through index %d.", node, knows,
                          applied)};
  // A service may have got stuck on its last entry.
  if (failure_state.has_service && applied > 0)
    found.marks.push_back({.node = node, .until = life.applied.at()});
  return found;
}

}  // namespace tests::diagnosis
