// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] Changing members. The sections are those of Ongaro's dissertation.

#include <algorithm>

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
std::set<int> Membership::Others(int me) const {
  // Your code here (2F).
  return {};
}

bool Membership::IsVoter(int server) const {
  // Your code here (2F).
  return true;
}

bool Membership::HasMajority(const std::set<int>& servers) const {
  // Your code here (2F).
  return false;
}

bool Membership::IsSettled() const {
  // Your code here (2F).
  return true;
}

bool Membership::IsOut(int server) const {
  // Your code here (2F).
  return false;
}

std::optional<Members> Membership::After(Change change, int server,
                                         const std::set<int>& caught_up) const {
  // Your code here (2F).
  return std::nullopt;
}

Membership Raft::CurrentMembership() const {
  // Your code here (2F).
  return {Members(), Members()};
}

// The members of the last members entry through `index`, or of the snapshot, or the founders.
Members Raft::MembersAt(int64_t index) const {
  // Your code here (2F). Without `founders` in the options, all servers are voters for ever.
  return {};
}

// LAB_GUIDE end
Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  // Your code here (2F).
  return {};
}

// LAB_GUIDE begin
// Appends these members, if this server may begin a change now. Returns what ChangeMembers() returns.
Raft::StartResult Raft::Propose(const std::optional<Members>& members) {
  // Your code here (2F).
  return {};
}

// Takes this leader's next step in a change, if it has one.
void Raft::ContinueChange() {
  // Your code here (2F).
}

// The members count from now on, before their entry is committed.
Raft::StartResult Raft::Adopt(const Members& members) {
  // Your code here (2F).
  return {};
}

// LAB_GUIDE end
// ---- [2G] The joint phase (section 4.3). ----

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  // Your code here (2G).
  return {};
}

// LAB_GUIDE begin
bool Membership::IsJoint() const {
  // Your code here (2G).
  return false;
}

std::optional<Members> Membership::JointWith(const std::set<int>& voters,
                                             const std::set<int>& caught_up) const {
  // Your code here (2G).
  return std::nullopt;
}

std::optional<Members> Membership::AfterJointPhase() const {
  // Your code here (2G).
  return std::nullopt;
}

// LAB_GUIDE end
}  // namespace raft
