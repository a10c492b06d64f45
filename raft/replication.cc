// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

void Raft::Lead(int64_t term) {
  sim::MutexLock lock(&mu_);
  while (role_ == Role::kLeader && persistent_.current_term == term) {
    if (options_.steady && !ReachesMajority()) return StepDown(term);
    for (const int peer : Others()) ReplicateTo(peer);
    log_grew_.WaitFor(&mu_, kHeartbeatInterval);
  }
}

void Raft::ReplicateTo(int peer) {
  const Log& log = persistent_.log;
  const int64_t previous = next_index_[peer] - 1;
  if (previous < log.snapshot_index) {
    InstallSnapshotArgs args{.term = persistent_.current_term,
                             .leader_id = me_,
                             .last_included_index = log.snapshot_index,
                             .last_included_term = log.snapshot_term,
                             .data = persister_->snapshot()};
    sim::Go("leader", [this, peer, args = std::move(args)] { CallInstallSnapshot(peer, args); });
    return;
  }
  AppendEntriesArgs args{.term = persistent_.current_term,
                         .leader_id = me_,
                         .prev_log_index = previous,
                         .prev_log_term = log.TermAt(previous),
                         .entries = log.From(previous + 1, kMostEntries),
                         .leader_commit = commit_index_};
  sim::Go("leader", [this, peer, args = std::move(args)] { CallAppendEntries(peer, args); });
}

void Raft::CallAppendEntries(int peer, const AppendEntriesArgs& args) {
  const absl::Time sent = sim::Now();
  const auto reply = peers_[peer].Call<AppendEntriesReply>("Raft.AppendEntries", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleAppendReply(peer, args, *reply);
  confirmed_[peer] = std::max(confirmed_[peer], sent);
  answer_came_.WakeAll();
}

void Raft::HandleAppendReply(int peer, const AppendEntriesArgs& args,
                             const AppendEntriesReply& reply) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The state may have changed during the call: ignore replies to the leader of an earlier term.
  if (role_ != Role::kLeader || persistent_.current_term != args.term) return;
  answered_[peer] = sim::Now();
  if (reply.success) {
    // Replies may arrive out of order, so the match index must not decrease.
    const int64_t match = args.prev_log_index + static_cast<int64_t>(args.entries.size());
    match_index_[peer] = std::max(match_index_[peer], match);
    next_index_[peer] = std::max(next_index_[peer], match_index_[peer] + 1);
    AdvanceCommitIndex();
    FinishTransfer();
    if (std::ssize(args.entries) == kMostEntries) ReplicateTo(peer);  // there may be more
  } else if (args.prev_log_index == next_index_[peer] - 1) {          // otherwise it is old news
    next_index_[peer] = std::max(match_index_[peer] + 1, NextIndexAfter(args, reply));
    sim::Log(sim::Topic::kLogs, "n%d refused prev=%d/%d, next_index=%d", peer, args.prev_log_term,
             args.prev_log_index, next_index_[peer]);
    ReplicateTo(peer);
  }
}

int64_t Raft::NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const {
  // If this log has entries of the conflicting term, both logs may agree up to the last of them.
  // Otherwise, skip the follower's whole term.
  const int64_t last = persistent_.log.LastOfTerm(reply.conflict_term, args.prev_log_index);
  return last > 0 ? last + 1 : reply.conflict_index;
}

void Raft::AdvanceCommitIndex() {
  int64_t majority = commit_index_;  // the largest index that a majority has
  for (const int64_t index : match_index_) {
    if (index <= majority) continue;
    std::set<int> holders;
    for (int server = 0; server < static_cast<int>(peers_.size()); ++server) {
      if (match_index_[server] >= index) holders.insert(server);
    }
    if (HasMajority(holders)) majority = index;
  }
  if (majority <= commit_index_) return;
  // Section 5.4.2: only entries of the current term are committed by counting replicas.
  if (persistent_.log.TermAt(majority) != persistent_.current_term) return;
  commit_index_ = majority;
  sim::Log(sim::Topic::kComt, "commit_index=%d", commit_index_);
  commit_advanced_.WakeAll();
  EndJointPhase();
  if (IsOut()) StepDown(persistent_.current_term);
}

AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) {  // rule 1
    return {.term = persistent_.current_term,
            .success = false,
            .conflict_term = 0,
            .conflict_index = 0};
  }
  StepDown(args.term);
  ResetElectionTimer();
  leader_heard_ = sim::Now();

  const Log& log = persistent_.log;
  AppendEntriesReply reply{
      .term = persistent_.current_term, .success = true, .conflict_term = 0, .conflict_index = 0};
  if (!HoldsPrevious(args)) {  // rule 2
    reply.success = false;
    if (args.prev_log_index > log.last_index()) {
      reply.conflict_index = log.last_index() + 1;
    } else {
      reply.conflict_term = log.TermAt(args.prev_log_index);
      reply.conflict_index = log.FirstOfTermAt(args.prev_log_index);
    }
    return reply;
  }
  if (MergeEntries(args)) Persist();  // rules 3 and 4
  const int64_t last_new = args.prev_log_index + static_cast<int64_t>(args.entries.size());
  const int64_t commit = std::min(args.leader_commit, last_new);
  if (commit > commit_index_) {  // rule 5
    commit_index_ = commit;
    commit_advanced_.WakeAll();
  }
  return reply;
}

bool Raft::HoldsPrevious(const AppendEntriesArgs& args) const {
  const Log& log = persistent_.log;
  // The entries in a snapshot are committed, so the leader has the same entries.
  if (args.prev_log_index <= log.snapshot_index) return true;
  return args.prev_log_index <= log.last_index() &&
         log.TermAt(args.prev_log_index) == args.prev_log_term;
}

bool Raft::MergeEntries(const AppendEntriesArgs& args) {
  Log& log = persistent_.log;
  bool changed = false;
  int64_t index = args.prev_log_index;
  for (const LogEntry& entry : args.entries) {
    ++index;
    if (index <= log.snapshot_index) continue;
    if (index <= log.last_index()) {
      if (log.TermAt(index) == entry.term) continue;  // it is there already
      log.TruncateFrom(index);
    }
    log.entries.push_back(entry);
    changed = true;
  }
  if (changed) {
    sim::Log(sim::Topic::kLogs, "log ends at %d/%d", log.last_term(), log.last_index());
  }
  return changed;
}

void Raft::ApplyCommitted() {
  while (true) {
    ApplyMsg next;
    {
      sim::MutexLock lock(&mu_);
      commit_advanced_.Wait(&mu_, [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
        return commit_index_ > last_applied_;
      });
      next = TakeNextToApply();
    }
    apply_channel_->Send(std::move(next));  // without the lock: the service may call Raft meanwhile
  }
}

ApplyMsg Raft::TakeNextToApply() {
  const Log& log = persistent_.log;
  if (last_applied_ < log.snapshot_index) {  // a snapshot from a leader has arrived
    last_applied_ = log.snapshot_index;
    return {.kind = ApplyMsg::Kind::kSnapshot,
            .index = log.snapshot_index,
            .term = log.snapshot_term,
            .data = WithoutMembers(persister_->snapshot())};
  }
  ++last_applied_;
  const LogEntry& entry = log.At(last_applied_);
  const bool is_command = !MembersIn(entry.command).has_value();
  return {.kind = is_command ? ApplyMsg::Kind::kCommand : ApplyMsg::Kind::kNoop,
          .index = last_applied_,
          .term = entry.term,
          .data = entry.command};
}

}  // namespace raft
