// Part of Raftlab, under the MIT License (see LICENSE).
//
// AppendEntries, on both sides. Its heartbeats keep a leader in office (section 5.2).
// [2B] Its entries make each follower's log equal to the leader's log (section 5.3).

#include <algorithm>  // [2B]
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {

// ---- [2B] A new command. ----

Raft::StartResult Raft::Start(std::string command) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader) return {.is_leader = false, .term = persistent_.current_term};
  if (IsHandingOver()) return {.is_leader = false, .term = persistent_.current_term};  // [2E]
  return Append(std::move(command));
}

// Adds a command to this leader's log. Returns what Start() returns.
Raft::StartResult Raft::Append(std::string command) {
  persistent_.log.entries.push_back(
      {.term = persistent_.current_term, .command = std::move(command)});
  Persist();  // [2C]
  const int64_t index = persistent_.log.last_index();
  sim::Log(sim::Topic::kLogs, "append %d/%d", persistent_.current_term, index);
  progress_[me_].match_index = index;
  AdvanceCommitIndex();  // a cluster of one commits at once
  send_now_.WakeAll();
  return {.is_leader = true, .index = index, .term = persistent_.current_term};
}

// ---- The leader. ----

// The leader's fiber. Sends to every follower at each heartbeat. Returns when this server no
// longer leads `term`.
void Raft::Lead(int64_t term) {
  sim::MutexLock lock(&mu_);
  while (role_ == Role::kLeader && persistent_.current_term == term) {
    if (options_.steady && !HoldsForMajority(&Progress::IsActive)) return StepDown(term);  // [2E]
    for (const int peer : Others()) ReplicateTo(peer);
    send_now_.WaitFor(&mu_, kHeartbeatInterval);
  }
}

// Sends the follower one request, with the next part of the log that it lacks. Does not wait.
void Raft::ReplicateTo(int peer) {
  const Log& log = persistent_.log;                              // [2B]
  const int64_t previous = progress_[peer].next_index - 1;       // [2B]
  if (previous < log.snapshot_index) return SendSnapshot(peer);  // [2D]
  AppendEntriesArgs args{
      .term = persistent_.current_term,
      .leader_id = me_,
      .prev_log_index = previous,                       // [2B]
      .prev_log_term = log.TermAt(previous),            // [2B]
      .entries = log.From(previous + 1, kMostEntries),  // [2B]
      .leader_commit = commit_index_,                   // [2B]
  };
  sim::Go("leader", [this, peer, args = std::move(args)] { CallAppendEntries(peer, args); });
}

void Raft::CallAppendEntries(int peer, const AppendEntriesArgs& args) {
  const absl::Time sent = sim::Now();  // [2H]
  const auto reply = peers_[peer].Call<AppendEntriesReply>("Raft.AppendEntries", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleAppendReply(peer, args, *reply);
  NoteConfirmation(peer, sent);  // [2H]
}

void Raft::HandleAppendReply(int peer, const AppendEntriesArgs& args,
                             const AppendEntriesReply& reply) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // [2B] The state may have changed during the call. Replies to an earlier leadership do not count.
  if (role_ != Role::kLeader || persistent_.current_term != args.term) return;
  Progress& follower = progress_[peer];  // [2B]
  if (reply.success) {                   // [2B]
    // Replies may arrive out of order, so the match index must not decrease.
    const int64_t match = args.prev_log_index + static_cast<int64_t>(args.entries.size());
    follower.match_index = std::max(follower.match_index, match);
    follower.next_index = std::max(follower.next_index, follower.match_index + 1);
    AdvanceCommitIndex();
    if (std::ssize(args.entries) == kMostEntries) ReplicateTo(peer);  // there may be more
  } else if (args.prev_log_index == follower.next_index - 1) {        // otherwise it is old news
    follower.next_index = std::max(follower.match_index + 1, NextIndexAfter(args, reply));
    sim::Log(sim::Topic::kLogs, "n%d refused prev=%d/%d, next_index=%d", peer, args.prev_log_term,
             args.prev_log_index, follower.next_index);
    ReplicateTo(peer);
  }
  NoteAnswer(peer);  // [2E]
}

// [2B] The next index to try after a refusal. If this log has entries of the conflicting term, both
// logs may agree up to the last of them. Otherwise the leader skips the follower's whole term.
int64_t Raft::NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const {
  const int64_t last = persistent_.log.LastOfTerm(reply.conflict_term, args.prev_log_index);
  return last > 0 ? last + 1 : reply.conflict_index;
}

// ---- The follower. The rules are those of Figure 2, AppendEntries receiver. ----

AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) {  // rule 1
    return {.term = persistent_.current_term, .success = false};
  }
  FollowLeader(args.term);
  if (!HoldsPrevious(args)) return DescribeConflict(args);  // [2B] rule 2
  if (MergeEntries(args)) {                                 // [2B] rules 3 and 4
    sim::Log(sim::Topic::kLogs, "log ends at %d/%d", persistent_.log.last_term(),
             persistent_.log.last_index());
    Persist();  // [2C]
  }
  FollowCommitIndex(args);  // [2B] rule 5
  return {.term = persistent_.current_term, .success = true};
}

// ---- [2B] The follower's log. ----

// True if the log has the entry before the new ones.
bool Raft::HoldsPrevious(const AppendEntriesArgs& args) const {
  const Log& log = persistent_.log;
  // [2D] The entries in a snapshot are committed, so the leader has the same entries.
  if (args.prev_log_index <= log.snapshot_index) return true;
  return args.prev_log_index <= log.last_index() &&
         log.TermAt(args.prev_log_index) == args.prev_log_term;
}

// A refusal that tells the leader where the two logs may agree.
AppendEntriesReply Raft::DescribeConflict(const AppendEntriesArgs& args) const {
  const Log& log = persistent_.log;
  AppendEntriesReply reply{.term = persistent_.current_term, .success = false};
  if (args.prev_log_index > log.last_index()) {
    reply.conflict_index = log.last_index() + 1;
  } else {
    reply.conflict_term = log.TermAt(args.prev_log_index);
    reply.conflict_index = log.FirstOfTermAt(args.prev_log_index);
  }
  return reply;
}

// Adds the new entries, in place of conflicting ones. True if the log has changed.
// Requests may arrive twice or late. So only a conflict removes entries, and a short request does not.
bool Raft::MergeEntries(const AppendEntriesArgs& args) {
  Log& log = persistent_.log;
  bool changed = false;
  int64_t index = args.prev_log_index;
  for (const LogEntry& entry : args.entries) {
    ++index;
    if (index <= log.snapshot_index) continue;  // [2D]
    if (index <= log.last_index()) {
      if (log.TermAt(index) == entry.term) continue;  // it is there already
      log.TruncateFrom(index);
    }
    log.entries.push_back(entry);
    changed = true;
  }
  return changed;
}

}  // namespace raft
