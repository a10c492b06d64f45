// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] Changing members. The sections are those of Ongaro's dissertation.

#include <algorithm>

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// The members that count now: the latest in the log, committed or not.
Members Raft::LatestMembers() const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  // Your code here (2F).
  return {};
}

// The members of the last members entry through `index`, or of the snapshot, or the founders.
Members Raft::MembersAt(int64_t index) const {
  // Your code here (2F).
  return {};
}

// Others() for the latest members. Learners receive the log, too.
std::set<int> Raft::OtherMembers() const {
  // Your code here (2F).
  return {};
}

// HasMajority() for the latest members. Learners do not count.
bool Raft::HasMajorityOfVoters(const std::set<int>& servers) const {
  // Your code here (2F).
  return false;
}

// True if the last change is over.
bool Raft::MembersAreCommitted() const {
  // Your code here (2F).
  return true;
}

// True if this server is no voter, and knows that this is committed. Then it does not lead.
bool Raft::IsOut() const {
  // Your code here (2F).
  return false;
}

// LAB_GUIDE end
Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  // Your code here (2F).
  return {};
}

// LAB_GUIDE begin
// True if this server is a leader that may begin a change now.
bool Raft::MayChangeMembers() const {
  // Your code here (2F).
  return false;
}

// The members after this change, or nothing if it makes no sense now.
std::optional<Members> Raft::MembersAfter(Change change, int server) const {
  // Your code here (2F).
  return std::nullopt;
}

// True if the learner answers, and has all committed entries.
bool Raft::HasCaughtUp(int learner) const {
  // Your code here (2F).
  return false;
}

// The members count from now on, before their entry is committed.
Raft::StartResult Raft::Adopt(const Members& members) {
  // Your code here (2F).
  return {};
}

Raft::StartResult Raft::RefuseChange() const {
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
// The members while these voters replace those of now, or nothing if one of them is not ready.
std::optional<Members> Raft::JointMembers(const std::set<int>& voters) const {
  // Your code here (2G).
  return std::nullopt;
}

// If this leader's log ends in a joint phase that is committed, the new voters go on alone.
void Raft::EndJointPhase() {
  // Your code here (2G).
}

// Lets a new leader finish the joint phase of an earlier leader.
void Raft::ResumeJointPhase() {
  // Your code here (2G).
}

// Appends an entry without an effect. Its commit also commits all earlier entries (section 8).
void Raft::AppendNoop() {
  // Your code here (2G). The service must receive the entry as ApplyMsg::Kind::kNoop.
}

// LAB_GUIDE end
}  // namespace raft
