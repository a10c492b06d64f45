// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PC] The disk, and snapshots. A snapshot replaces the chosen slots at the beginning of the log.
// Both are saved in one step, so a crash cannot leave a gap between them.

#include <utility>

#include "labgob/labgob.h"
#include "paxos/paxos_log.h"
#include "sim/check.h"

namespace paxos {

void PaxosLog::Save() { persister_->Save(labgob::Encode(log_)); }

void PaxosLog::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentLog> saved = labgob::Decode<PersistentLog>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  log_ = *std::move(saved);
  // The service loads the snapshot itself. A leader will tell which later slots are chosen.
  chosen_through_ = log_.forgotten_through;
  applied_through_ = log_.forgotten_through;
}

void PaxosLog::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&mu_);
  if (index <= log_.forgotten_through) return;
  log_.forgotten_through = index;
  log_.accepted.erase(log_.accepted.begin(), log_.accepted.upper_bound(index));
  persister_->Save(labgob::Encode(log_), std::move(snapshot));
}

void PaxosLog::Install(const Forgotten& forgotten) {
  if (forgotten.through <= chosen_through_) return;
  log_.forgotten_through = forgotten.through;
  log_.accepted.erase(log_.accepted.begin(), log_.accepted.upper_bound(forgotten.through));
  persister_->Save(labgob::Encode(log_), forgotten.snapshot);
  Choose(forgotten.through);
}

}  // namespace paxos
