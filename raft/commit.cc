// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] Commitment (section 5.4), and the way of committed entries to the service.

#include <algorithm>
#include <utility>

#include "raft/constants.h"  // [2G]
#include "raft/raft.h"

namespace raft {

// Figure 2, Rules for Leaders, rule 4.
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
  // An entry of an earlier term can be overwritten, even if a majority has it (Figure 8).
  if (persistent_.log.TermAt(majority) != persistent_.current_term) return;
  commit_index_ = majority;
  sim::Log(sim::Topic::kComt, "commit_index=%d", commit_index_);
  commit_advanced_.WakeAll();
  EndJointPhase();                                  // [2G]
  if (IsOut()) StepDown(persistent_.current_term);  // [2F]
}

// Figure 2, AppendEntries receiver, rule 5.
void Raft::FollowCommitIndex(const AppendEntriesArgs& args) {
  // After the request's last entry, this log may still differ from the leader's log.
  const int64_t last_new = args.prev_log_index + static_cast<int64_t>(args.entries.size());
  const int64_t commit = std::min(args.leader_commit, last_new);
  if (commit > commit_index_) {
    commit_index_ = commit;
    commit_advanced_.WakeAll();
  }
}

// The applier's fiber. Sends committed entries to the service in order. Never returns.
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

// Advances the last applied index, and returns the next step for the service.
ApplyMsg Raft::TakeNextToApply() {
  const Log& log = persistent_.log;
  if (last_applied_ < log.snapshot_index) return TakeSnapshotToApply();  // [2D]
  ++last_applied_;
  const LogEntry& entry = log.At(last_applied_);
  ApplyMsg next{.kind = ApplyMsg::Kind::kCommand,
                .index = last_applied_,
                .term = entry.term,
                .data = entry.command};
  if (MembersIn(entry.command).has_value()) next.kind = ApplyMsg::Kind::kNoop;  // [2F]
  if (entry.command == kNoopCommand) {                                          // [2G]
    next.kind = ApplyMsg::Kind::kNoop;
    next.data.clear();
  }
  return next;
}

}  // namespace raft
