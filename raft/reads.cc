// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2H] Reads without log entries (section 6.4 of Ongaro's dissertation). The commit index is right
// for a read if this server has committed an entry of its term, and still leads after the read began.

#include <algorithm>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {

bool Raft::StartRead(std::string id) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  if (persistent_.log.last_term() != persistent_.current_term) Append(std::string(kNoopCommand));
  sim::Go("reader", [this, id = std::move(id), term = persistent_.current_term] {
    const std::optional<int64_t> index = AwaitReadIndex(term);
    if (!index.has_value()) return;
    apply_channel_->Send({.kind = ApplyMsg::Kind::kRead, .index = *index, .data = id});
  });
  return true;
}

// Waits until this leader's commit index covers all entries that were committed before the call.
// Returns that index, or nothing if the server no longer leads `term`.
std::optional<int64_t> Raft::AwaitReadIndex(int64_t term) {
  sim::MutexLock lock(&mu_);
  const absl::Time began = sim::Now();
  const auto has_confirmed = [began](const Progress& server) { return server.confirmed > began; };
  send_now_.WakeAll();  // one round of heartbeats serves all waiting reads
  while (persistent_.current_term == term && role_ == Role::kLeader) {
    const bool knows_commits = persistent_.log.TermAt(commit_index_) == term;
    if (knows_commits && HoldsForMajority(has_confirmed)) return commit_index_;
    answer_came_.WaitFor(&mu_, kHeartbeatInterval);
  }
  return std::nullopt;
}

// The time of the request counts, because its reply may have travelled for seconds.
void Raft::NoteConfirmation(int peer, absl::Time sent) {
  progress_[peer].confirmed = std::max(progress_[peer].confirmed, sent);
  answer_came_.WakeAll();
}

}  // namespace raft
