// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] The sections are those of Ongaro's dissertation.

#include "raft/membership.h"

#include <algorithm>

namespace raft {
namespace {

bool IsMajorityOf(const std::set<int>& voters, const std::set<int>& servers) {
  const auto present =
      std::ranges::count_if(voters, [&servers](int voter) { return servers.contains(voter); });
  return 2 * present > std::ssize(voters);
}

}  // namespace

// ---- The members of now. ----

std::set<int> Membership::Others(int me) const {
  std::set<int> others = latest_.voters;
  others.insert(latest_.learners.begin(), latest_.learners.end());
  others.insert(latest_.old_voters.begin(), latest_.old_voters.end());  // [2G]
  others.erase(me);
  return others;
}

bool Membership::IsVoter(int server) const { return latest_.voters.contains(server); }

bool Membership::HasMajority(const std::set<int>& servers) const {
  // [2G] In the joint phase, the old voters must agree, too.
  if (IsJoint() && !IsMajorityOf(latest_.old_voters, servers)) return false;
  return IsMajorityOf(latest_.voters, servers);
}

bool Membership::IsSettled() const {
  if (IsJoint()) return false;  // [2G] a second entry must follow
  return committed_ == latest_;
}

bool Membership::IsOut(int server) const { return !IsVoter(server) && IsSettled(); }

// ---- A change of one server (section 4.1): each old majority meets each new majority. ----

std::optional<Members> Membership::After(Change change, int server,
                                         const std::set<int>& caught_up) const {
  Members members = latest_;
  const bool was_learner = members.learners.erase(server) > 0;
  const bool was_voter = members.voters.erase(server) > 0;
  switch (change) {
    case Change::kAddLearner:
      if (was_learner || was_voter) return std::nullopt;
      members.learners.insert(server);
      return members;
    case Change::kPromote:
      if (!was_learner || !caught_up.contains(server)) return std::nullopt;
      members.voters.insert(server);
      return members;
    case Change::kRemove:
      if (!was_learner && !was_voter) return std::nullopt;
      if (members.voters.empty()) return std::nullopt;  // the last voter stays
      return members;
  }
  return std::nullopt;
}

// ---- [2G] A change of many servers (section 4.3): in between, both majorities decide. ----

bool Membership::IsJoint() const { return !latest_.old_voters.empty(); }

std::optional<Members> Membership::JointWith(const std::set<int>& voters,
                                             const std::set<int>& caught_up) const {
  Members members = latest_;
  for (const int voter : voters) {
    const bool was_learner = members.learners.erase(voter) > 0;
    const bool is_ready = was_learner ? caught_up.contains(voter) : IsVoter(voter);
    if (!is_ready) return std::nullopt;
  }
  if (voters.empty() || voters == members.voters) return std::nullopt;
  members.old_voters = std::exchange(members.voters, voters);
  return members;
}

std::optional<Members> Membership::AfterJointPhase() const {
  if (!IsJoint() || committed_ != latest_) return std::nullopt;
  return Members{.voters = latest_.voters, .learners = latest_.learners};
}

}  // namespace raft
