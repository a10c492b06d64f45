// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2D] Log compaction (section 7). A snapshot replaces a prefix of the log. The snapshot and the
// shorter log are saved in one step, so a crash cannot separate them.

#include <algorithm>
#include <utility>

#include "labgob/labgob.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

// ---- A snapshot from the service. ----

void Raft::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&mu_);
  Log& log = persistent_.log;
  if (index <= log.snapshot_index) return;  // a leader's snapshot already covers this index
  SIM_REQUIRE(index <= last_applied_, "a snapshot holds entries that were never applied");
  if (options_.founders.has_value()) snapshot.insert(0, ToBytes(MembersAt(index)));  // [2F]
  log.CompactThrough(index, log.TermAt(index));
  persister_->Save(labgob::Encode(persistent_), std::move(snapshot));
  sim::Log(sim::Topic::kSnap, "compacted through %d/%d", log.snapshot_term, log.snapshot_index);
}

// ---- The leader. ----

// Takes the place of AppendEntries if the follower needs compacted entries. Does not wait.
void Raft::SendSnapshot(int peer) {
  const Log& log = persistent_.log;
  InstallSnapshotArgs args{.term = persistent_.current_term,
                           .leader_id = me_,
                           .last_included_index = log.snapshot_index,
                           .last_included_term = log.snapshot_term,
                           .data = persister_->snapshot()};
  sim::Go("leader", [this, peer, args = std::move(args)] { CallInstallSnapshot(peer, args); });
}

void Raft::CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) {
  const auto reply = peers_[peer].Call<InstallSnapshotReply>("Raft.InstallSnapshot", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  if (reply->term > persistent_.current_term) return StepDown(reply->term);
  // The state may have changed during the call.
  if (role_ != Role::kLeader || persistent_.current_term != args.term) return;
  answered_[peer] = sim::Now();  // [2E]
  match_index_[peer] = std::max(match_index_[peer], args.last_included_index);
  next_index_[peer] = std::max(next_index_[peer], match_index_[peer] + 1);
}

// ---- The follower. The rules are those of Figure 13. ----

InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};  // rule 1
  StepDown(args.term);
  ResetElectionTimer();
  leader_heard_ = sim::Now();  // [2E]
  // This server applies committed entries from its own log and needs no snapshot for them.
  if (args.last_included_index <= commit_index_) return {.term = persistent_.current_term};

  Log& log = persistent_.log;
  const bool same_entry = args.last_included_index <= log.last_index() &&
                          log.TermAt(args.last_included_index) == args.last_included_term;
  if (!same_entry) log.entries.clear();  // rule 7; otherwise rule 6 keeps the later entries
  log.CompactThrough(args.last_included_index, args.last_included_term);
  persister_->Save(labgob::Encode(persistent_), args.data);
  commit_index_ = args.last_included_index;
  sim::Log(sim::Topic::kSnap, "installed %d/%d", args.last_included_term, args.last_included_index);
  commit_advanced_.WakeAll();  // rule 8: the applier delivers it, so that it overtakes no entry
  return {.term = persistent_.current_term};
}

// Like TakeNextToApply(), after a snapshot from a leader has arrived.
ApplyMsg Raft::TakeSnapshotToApply() {
  const Log& log = persistent_.log;
  last_applied_ = log.snapshot_index;
  ApplyMsg next{.kind = ApplyMsg::Kind::kSnapshot,
                .index = log.snapshot_index,
                .term = log.snapshot_term,
                .data = persister_->snapshot()};
  next.data = WithoutMembers(next.data);  // [2F]
  return next;
}

}  // namespace raft
