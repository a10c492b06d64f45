// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  sim::MutexLock lock(&mu_);
  return Adopt(MayChangeMembers() ? MembersAfter(change, server) : std::nullopt);
}

bool Raft::MayChangeMembers() const {
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  // One change at a time. The leader must also have committed an entry of its own term: an earlier
  // leader may have begun another change, and the two majorities may have no server in common.
  const bool has_committed = persistent_.log.TermAt(commit_index_) == persistent_.current_term;
  return has_committed && MembersAreCommitted();
}

Raft::StartResult Raft::Adopt(const std::optional<Members>& members) {
  if (!members.has_value()) {
    return {.is_leader = role_ == Role::kLeader, .index = 0, .term = persistent_.current_term};
  }
  sim::Log(sim::Topic::kRole, "the members are now %s", ToString(*members));
  return Append(ToBytes(*members));
}

Members Raft::LatestMembers() const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  return MembersAt(persistent_.log.last_index());
}

Members Raft::MembersAt(int64_t index) const {
  for (; index > persistent_.log.snapshot_index; --index) {
    const std::optional<Members> members = MembersIn(persistent_.log.At(index).command);
    if (members.has_value()) return *members;
  }
  const std::optional<Members> in_snapshot = MembersIn(persister_->snapshot());
  return in_snapshot.value_or(Members{.voters = *options_.founders, .learners = {}});
}

bool Raft::MembersAreCommitted() const {
  return MembersAt(commit_index_) == LatestMembers() && LatestMembers().old_voters.empty();
}

std::optional<Members> Raft::MembersAfter(Change change, int server) const {
  Members members = LatestMembers();
  const bool was_learner = members.learners.erase(server) > 0;
  const bool was_voter = members.voters.erase(server) > 0;
  switch (change) {
    case Change::kAddLearner:
      if (was_learner || was_voter) return std::nullopt;
      members.learners.insert(server);
      return members;
    case Change::kPromote:
      if (!was_learner || !HasCaughtUp(server)) return std::nullopt;
      members.voters.insert(server);
      return members;
    case Change::kRemove:
      if (!was_learner && !was_voter) return std::nullopt;
      if (members.voters.empty()) return std::nullopt;  // the last voter stays
      return members;
  }
  return std::nullopt;
}

bool Raft::HasCaughtUp(int learner) const {
  return match_index_[learner] >= commit_index_ &&
         sim::Now() - answered_[learner] < kLongestElectionTimeout;
}

bool Raft::IsOut() const { return !LatestMembers().voters.contains(me_) && MembersAreCommitted(); }

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  sim::MutexLock lock(&mu_);
  return Adopt(MayChangeMembers() ? JointMembers(voters) : std::nullopt);
}

std::optional<Members> Raft::JointMembers(const std::set<int>& voters) const {
  Members members = LatestMembers();
  for (const int voter : voters) {
    const bool was_learner = members.learners.erase(voter) > 0;
    const bool is_ready = was_learner ? HasCaughtUp(voter) : members.voters.contains(voter);
    if (!is_ready) return std::nullopt;
  }
  if (voters.empty() || voters == members.voters) return std::nullopt;
  members.old_voters = std::exchange(members.voters, voters);
  return members;
}

void Raft::EndJointPhase() {
  Members members = LatestMembers();
  if (members.old_voters.empty() || MembersAt(commit_index_) != members) return;
  members.old_voters.clear();
  Adopt(members);
}

}  // namespace raft
