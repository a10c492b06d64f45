// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2D] Log compaction (section 7). A snapshot replaces a prefix of the log. The snapshot and the
// shorter log are saved in one step, so a crash cannot separate them.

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
  // The reply means the same as a successful heartbeat after the snapshot's last entry.
  HandleAppendReply(peer, {.term = args.term, .prev_log_index = args.last_included_index},
                    {.term = reply->term, .success = true});
}

// ---- The follower. The rules are those of Figure 13. ----

InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};  // rule 1
  FollowLeader(args.term);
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
  return {.kind = ApplyMsg::Kind::kSnapshot,
          .index = log.snapshot_index,
          .term = log.snapshot_term,
          .data = persister_->snapshot()};
}

}  // namespace raft
