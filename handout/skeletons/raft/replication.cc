// Part of Raftlab, under the MIT License (see LICENSE).
//
// AppendEntries, for the leader and for the follower (sections 5.2 and 5.3).

#include <algorithm>

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// The leader's fiber. Sends to every follower at each heartbeat. Returns when this server no
// longer leads `term`.
void Raft::Lead(int64_t term) {
  // Your code here (2A).
}

// Sends the follower one request. Does not wait for the reply.
void Raft::ReplicateTo(int peer) {
  // Your code here (2A). Make the arguments here, under the lock. Then start a fiber for the call,
  // with its own copy of the arguments:
  //   sim::Go("leader", [this, peer, args] { CallAppendEntries(peer, args); });
}

void Raft::CallAppendEntries(int peer, const AppendEntriesArgs& args) {
  const auto reply = peers_[peer].Call<AppendEntriesReply>("Raft.AppendEntries", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleAppendReply(peer, args, *reply);
}

void Raft::HandleAppendReply(int peer, const AppendEntriesArgs& args,
                             const AppendEntriesReply& reply) {
  // Your code here (2A). The state may have changed during the call. Is this server still the
  // leader, and is it still in the term of the request (args.term)?
}

// LAB_GUIDE end
AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  // Your code here (2A).
  return {};
}

Raft::StartResult Raft::Start(std::string command) {
  // Your code here (2B).
  return {};
}

// LAB_GUIDE begin
// ---- [2B] Entries. ----

// Adds a command to this leader's log. Returns what Start() returns.
Raft::StartResult Raft::Append(std::string command) {
  // Your code here (2B).
  return {};
}

// The next index to try after a follower has refused AppendEntries.
int64_t Raft::NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const {
  // Your code here (2B). Go back by one entry at first. The rule raft.fast-backup needs more.
  return args.prev_log_index;
}

// True if the log has the entry before the new ones.
bool Raft::HoldsPrevious(const AppendEntriesArgs& args) const {
  // Your code here (2B).
  return true;
}

// A refusal that tells the leader where the two logs may agree.
AppendEntriesReply Raft::DescribeConflict(const AppendEntriesArgs& args) const {
  // Your code here (2B). At first, a refusal with only your term is enough.
  return {};
}

// Adds the new entries, in place of conflicting ones. True if the log has changed.
bool Raft::MergeEntries(const AppendEntriesArgs& args) {
  // Your code here (2B). Requests may arrive twice, late, and in any order. Keep the entries that
  // the log already holds, and keep all entries after them, unless there is a conflict.
  return false;
}

// LAB_GUIDE end
}  // namespace raft
