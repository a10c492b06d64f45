// Part of Raftlab, under the MIT License (see LICENSE).
//
// Entries that a majority stores and nobody commits, and committed entries that are not applied.

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// An entry of the leader's term, and the followers that had acknowledged it a while ago.
struct Stored {
  int64_t index = 0;
  std::vector<NodeId> followers;
};

Stored LastOnMajority(const Scene& scene, NodeId leader) {
  const Office& office = scene.digest[leader].office;
  const Nanos then = scene.now - kOverdue;
  if (scene.IsMajority({leader}) && office.first_own > 0) return {office.log_end.Before(then), {}};
  Stored best;
  for (const auto& [follower, lane] : office.lanes) {
    Stored one{lane.stored_own.Before(then), {}};
    std::set<NodeId> holders = {leader};
    for (const auto& [other, its] : office.lanes) {
      if (its.stored_own.Before(then) < one.index) continue;
      one.followers.push_back(other);
      holders.insert(other);
    }
    if (one.index > best.index && scene.IsMajority(holders)) best = one;
  }
  return best;
}

// True if the followers alone have the leader's last committed entry on a majority.
bool HadMajorityOfFollowers(const Scene& scene, const Office& office) {
  std::set<NodeId> holders;
  for (const auto& [follower, lane] : office.lanes) {
    if (lane.stored.value() >= office.commit.value()) holders.insert(follower);
  }
  return scene.IsMajority(holders);
}

// `of_setter` suspects the handler that moves the server's commit index, too.
std::string WayToService(const Scene& scene, NodeId node, const sim::Guess& of_setter) {
  if (scene.has_service) return guesses::kServiceStopsReceiving.Text();
  const bool others_apply = std::ranges::any_of(scene.Running(), [&](NodeId other) {
    return scene.digest[other].applied.value() > scene.digest[node].applied.value();
  });
  return (others_apply ? of_setter : guesses::kIdleApplier).Text();
}

}  // namespace

Found FindBlockedCommit(const Scene& scene, NodeId leader) {
  const Life& life = scene.digest[leader];
  const Office& office = life.office;
  if (office.term != life.term || scene.CalmFor(office.since) < kOverdue) return std::nullopt;
  const Stored stored = LastOnMajority(scene, leader);
  if (stored.index <= office.commit.value()) return std::nullopt;
  const bool has_applied = life.applied.value() >= stored.index;
  if (stored.followers.empty()) {
    if (has_applied || scene.CalmFor(life.applied.at()) < kOverdue) return std::nullopt;
    return Diagnosis{
        .seen = {StrFormat(
            "n%d is a majority by itself. It has accepted index %d, but has applied only index %d.",
            leader, stored.index, life.applied.value())},
        .step = guesses::kNoCommitAlone.Text(),
        .servers = {leader},
        .marks = {{.node = leader, .on = sim::EventMark::On::kRequest, .method = "Start"}}};
  }
  // Only a recent AppendEntries shows the leader's commit index. A snapshot has no such field.
  const bool shows_commit = std::ranges::any_of(office.lanes, [&scene](const auto& lane) {
    return std::ranges::any_of(lane.second.calls, [&scene](const SeenCall& call) {
      return call.rpc == Rpc::kAppend && scene.now - call.sent <= kOverdue / 2;
    });
  });
  if (!shows_commit) return std::nullopt;
  const std::string has = StrFormat(
      "%s acknowledged index %d to the leader n%d. The entry is from its term %d, and a majority "
      "has it.",
      Names(stored.followers), stored.index, leader, office.term);
  const SeenCall& last = office.lanes.at(stored.followers.front()).calls.back();
  if (has_applied) {
    return Diagnosis{
        .seen =
            {has,
             StrFormat(
                 "The leader has applied that index, but its requests still say leaderCommit %d.",
                 office.commit.value())},
        .step = guesses::kNoLeaderCommit.Text(),
        .servers = {leader},
        .acts = {last.request_act},
        .summary =
            StrFormat("The leader n%d has applied index %d, but still sends leaderCommit %d.",
                      leader, stored.index, office.commit.value())};
  }
  const Nanos acknowledged = office.lanes.at(stored.followers.front()).stored_own.at();
  const bool needs_own_copy = !scene.IsMajority({stored.followers.begin(), stored.followers.end()});
  Diagnosis found{
      .seen = {has, StrFormat("More than %s later, the leader has applied only index %d, and its "
                              "requests say leaderCommit %d.",
                              For(kOverdue), life.applied.value(), office.commit.value())},
      .step = (needs_own_copy ? guesses::kOwnCopyUncounted : guesses::kNoCommit).Text(),
      .servers = {leader},
      .marks = {LastReplyTo(leader, Rpc::kAppend, acknowledged)},
      .summary = StrFormat("A majority has index %d, but the leader n%d does not commit it.",
                           stored.index, leader)};

  if (last.rpc == Rpc::kAppend && last.position.index < stored.index &&
      last.through >= stored.index) {
    found.seen.push_back(
        StrFormat("It still sends n%d the acknowledged entries, after prevLogIndex %d.", last.to,
                  last.position.index));
    found.step = guesses::kIgnoredSuccess.Text();
  } else if (office.first_own > 0 && office.commit.value() >= office.first_own && needs_own_copy &&
             HadMajorityOfFollowers(scene, office)) {
    found.seen.push_back(StrFormat(
        "It has committed index %d, which a majority of followers had without the leader.",
        office.commit.value()));
  }
  return found;
}

Found FindBlockedApply(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  const int64_t applied = life.applied.value();
  if (scene.CalmFor(life.applied.at()) < kOverdue) return std::nullopt;
  // The judge cannot read the snapshot that a service boots from.
  if (scene.has_service && !life.is_first && applied == 0) return std::nullopt;
  const Nanos then = scene.now - kOverdue;
  Diagnosis found{.servers = {node}};
  if (life.installed.Before(then) > applied) {
    found.seen = {StrFormat("n%d replied to an InstallSnapshot through index %d.", node,
                            life.installed.Before(then))};
    found.step = WayToService(scene, node, guesses::kUndeliveredSnapshot);
    found.marks = {LastRequestTo(node, Rpc::kSnapshot, life.installed.at())};
  } else if (life.office.commit.Before(then) > applied) {
    found.seen = {StrFormat("As leader, n%d told others that index %d is committed.", node,
                            life.office.commit.Before(then))};
    found.step = WayToService(scene, node, guesses::kIdleApplier);
  } else if (life.told.Before(then) > applied) {
    found.seen = {StrFormat("n%d accepted an AppendEntries that commits index %d.", node,
                            life.told.Before(then))};
    found.step = WayToService(scene, node, guesses::kFollowerAppliesNothing);
    found.marks = {LastRequestTo(node, Rpc::kAppend, life.told.at())};
  } else {
    return std::nullopt;
  }
  found.seen.push_back(
      StrFormat("More than %s later, its service has received entries only through index %d.",
                For(kOverdue), applied));
  found.summary = StrFormat("%s, but its service has entries only through index %d.",
                            absl::StripSuffix(found.seen.front(), "."), applied);
  return found;
}

}  // namespace tests::diagnosis
