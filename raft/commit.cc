// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] Commitment (section 5.4), and the way of committed entries to the service.

#include <algorithm>
#include <utility>

#include "raft/raft.h"

namespace raft {

// Figure 2, Rules for Leaders, rule 4. The largest such N is the match index of some server.
void Raft::AdvanceCommitIndex() {
  for (const Progress& candidate : progress_) {
    const int64_t n = candidate.match_index;
    const auto has_n = [n](const Progress& server) { return server.match_index >= n; };
    // An entry of an earlier term can be overwritten, even if a majority has it (Figure 8).
    if (n > commit_index_ && HoldsForMajority(has_n) &&
        persistent_.log.TermAt(n) == persistent_.current_term) {
      commit_index_ = n;
      sim::Log(sim::Topic::kComt, "commit_index=%d", commit_index_);
      commit_advanced_.WakeAll();
    }
  }
}

// True if the condition holds for the progress of a majority. This leader counts, too.
bool Raft::HoldsForMajority(absl::FunctionRef<bool(const Progress&)> condition) const {
  std::set<int> servers;
  for (int server = 0; server < std::ssize(progress_); ++server) {
    if (condition(progress_[server])) servers.insert(server);
  }
  return HasMajority(servers);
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
    HideOwnData(&next);                     // [2F]
    apply_channel_->Send(std::move(next));  // without the lock: the service may call Raft meanwhile
  }
}

// Advances the last applied index, and returns the next step for the service.
ApplyMsg Raft::TakeNextToApply() {
  const Log& log = persistent_.log;
  if (last_applied_ < log.snapshot_index) return TakeSnapshotToApply();  // [2D]
  ++last_applied_;
  const LogEntry& entry = log.At(last_applied_);
  return {.kind = ApplyMsg::Kind::kCommand,
          .index = last_applied_,
          .term = entry.term,
          .data = entry.command};
}

}  // namespace raft
