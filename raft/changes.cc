// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] A server's part in changing the members. The log is the only record of the members, so a
// truncated entry undoes its change without any further code.

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {
namespace {

// The servers that answer, and have all committed entries.
std::set<int> CaughtUp(const std::vector<Progress>& progress, int64_t commit_index) {
  std::set<int> servers;
  for (int server = 0; server < std::ssize(progress); ++server) {
    const Progress& its = progress[server];
    if (its.match_index >= commit_index && its.IsActive()) servers.insert(server);
  }
  return servers;
}

}  // namespace

// ---- The members in the log. ----

Membership Raft::CurrentMembership() const {
  return {MembersAt(persistent_.log.last_index()), MembersAt(commit_index_)};
}

// The members of the last members entry through `index`, or of the snapshot, or the founders.
Members Raft::MembersAt(int64_t index) const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  for (; index > persistent_.log.snapshot_index; --index) {
    const std::optional<Members> members = MembersIn(persistent_.log.At(index).command);
    if (members.has_value()) return *members;
  }
  const std::optional<Members> in_snapshot = MembersIn(persister_->snapshot());
  return in_snapshot.value_or(Members{.voters = *options_.founders});
}

void HideOwnData(ApplyMsg* message) {
  if (message->kind == ApplyMsg::Kind::kSnapshot) {
    message->data = WithoutMembers(message->data);
  } else if (MembersIn(message->data).has_value()) {
    message->kind = ApplyMsg::Kind::kNoop;
  } else if (message->data == kNoopCommand) {  // [2G]
    message->kind = ApplyMsg::Kind::kNoop;
    message->data.clear();
  }
}

// ---- The leader. ----

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  sim::MutexLock lock(&mu_);
  return Propose(CurrentMembership().After(change, server, CaughtUp(progress_, commit_index_)));
}

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {  // [2G]
  sim::MutexLock lock(&mu_);
  return Propose(CurrentMembership().JointWith(voters, CaughtUp(progress_, commit_index_)));
}

// Appends these members, if this server may begin a change now. Returns what ChangeMembers() returns.
Raft::StartResult Raft::Propose(const std::optional<Members>& members) {
  const StartResult refusal{.is_leader = role_ == Role::kLeader, .term = persistent_.current_term};
  if (!members.has_value() || !options_.founders.has_value()) return refusal;
  if (role_ != Role::kLeader || IsHandingOver()) return refusal;
  // One change at a time. The leader must also have committed an entry of its own term: an earlier
  // leader may have begun another change, and the two majorities may have no server in common.
  const bool has_committed = persistent_.log.TermAt(commit_index_) == persistent_.current_term;
  if (!has_committed || !CurrentMembership().IsSettled()) return refusal;
  return Adopt(*members);
}

// Takes this leader's next step in a change, if it has one.
void Raft::ContinueChange() {
  if (!options_.founders.has_value()) return;
  const Membership membership = CurrentMembership();
  if (membership.IsOut(me_)) return StepDown(persistent_.current_term);
  // [2G] An earlier leader may have begun a joint phase. Only an entry of this term can commit it.
  if (membership.IsJoint() && persistent_.log.last_term() != persistent_.current_term) {
    Append(std::string(kNoopCommand));
  } else if (persistent_.log.TermAt(commit_index_) == persistent_.current_term) {
    if (const std::optional<Members> members = membership.AfterJointPhase()) Adopt(*members);
  }
}

// The members count from now on, before their entry is committed.
Raft::StartResult Raft::Adopt(const Members& members) {
  sim::Log(sim::Topic::kRole, "the members are now %s", ToString(members));
  return Append(ToBytes(members));
}

}  // namespace raft
