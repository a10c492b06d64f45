// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] Changing members. The log is the only record of the members, so a truncated entry undoes its
// change without any further code. The sections are those of Ongaro's dissertation.

#include <algorithm>
#include <utility>  // [2G]

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {
namespace {

bool IsMajorityOf(const std::set<int>& voters, const std::set<int>& servers) {
  const auto present =
      std::ranges::count_if(voters, [&servers](int voter) { return servers.contains(voter); });
  return 2 * present > std::ssize(voters);
}

}  // namespace

// ---- The members of now. ----

// The members that count now: the latest in the log, committed or not.
Members Raft::LatestMembers() const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  return MembersAt(persistent_.log.last_index());
}

// The members of the last members entry through `index`, or of the snapshot, or the founders.
Members Raft::MembersAt(int64_t index) const {
  for (; index > persistent_.log.snapshot_index; --index) {
    const std::optional<Members> members = MembersIn(persistent_.log.At(index).command);
    if (members.has_value()) return *members;
  }
  const std::optional<Members> in_snapshot = MembersIn(persister_->snapshot());
  return in_snapshot.value_or(Members{.voters = *options_.founders});
}

// Others() for the latest members. Learners receive the log, too.
std::set<int> Raft::OtherMembers() const {
  Members members = LatestMembers();
  std::set<int> others = members.voters;
  others.merge(members.learners);
  others.merge(members.old_voters);  // [2G]
  others.erase(me_);
  return others;
}

// HasMajority() for the latest members. Learners do not count.
bool Raft::HasMajorityOfVoters(const std::set<int>& servers) const {
  const Members members = LatestMembers();
  // [2G] In the joint phase, the old voters must agree, too.
  if (!members.old_voters.empty() && !IsMajorityOf(members.old_voters, servers)) return false;
  return IsMajorityOf(members.voters, servers);
}

// True if the last change is over.
bool Raft::MembersAreCommitted() const {
  if (!LatestMembers().old_voters.empty()) return false;  // [2G] a second entry must follow
  return MembersAt(commit_index_) == LatestMembers();
}

// True if this server is no voter, and knows that this is committed. Then it does not lead.
bool Raft::IsOut() const { return !LatestMembers().voters.contains(me_) && MembersAreCommitted(); }

// ---- A change of one server (section 4.1): each old majority meets each new majority. ----

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  sim::MutexLock lock(&mu_);
  if (!MayChangeMembers()) return RefuseChange();
  const std::optional<Members> members = MembersAfter(change, server);
  if (!members.has_value()) return RefuseChange();
  return Adopt(*members);
}

// True if this server is a leader that may begin a change now.
bool Raft::MayChangeMembers() const {
  if (!options_.founders.has_value()) return false;
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  // One change at a time. The leader must also have committed an entry of its own term: an earlier
  // leader may have begun another change, and the two majorities may have no server in common.
  const bool has_committed = persistent_.log.TermAt(commit_index_) == persistent_.current_term;
  return has_committed && MembersAreCommitted();
}

// The members after this change, or nothing if it makes no sense now.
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

// True if the learner answers, and has all committed entries.
bool Raft::HasCaughtUp(int learner) const {
  return match_index_[learner] >= commit_index_ &&
         sim::Now() - answered_[learner] < kLongestElectionTimeout;
}

// The members count from now on, before their entry is committed.
Raft::StartResult Raft::Adopt(const Members& members) {
  sim::Log(sim::Topic::kRole, "the members are now %s", ToString(members));
  return Append(ToBytes(members));
}

Raft::StartResult Raft::RefuseChange() const {
  return {.is_leader = role_ == Role::kLeader, .index = 0, .term = persistent_.current_term};
}

// ---- [2G] A change of many servers (section 4.3): in between, both majorities decide. ----

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  sim::MutexLock lock(&mu_);
  if (!MayChangeMembers()) return RefuseChange();
  const std::optional<Members> members = JointMembers(voters);
  if (!members.has_value()) return RefuseChange();
  return Adopt(*members);
}

// The members while these voters replace those of now, or nothing if one of them is not ready.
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

// If this leader's log ends in a joint phase that is committed, the new voters go on alone.
void Raft::EndJointPhase() {
  Members members = LatestMembers();
  if (members.old_voters.empty() || MembersAt(commit_index_) != members) return;
  members.old_voters.clear();
  Adopt(members);
}

// An earlier leader may have begun a joint phase. Only an entry of this term can commit it.
void Raft::ResumeJointPhase() {
  if (!LatestMembers().old_voters.empty()) AppendNoop();
}

// Appends an entry without an effect. Its commit also commits all earlier entries (section 8).
void Raft::AppendNoop() { Append(std::string(kNoopCommand)); }

}  // namespace raft
