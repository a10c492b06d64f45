// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

void Raft::Persist() { persister_->Save(labgob::Encode(persistent_)); }

void Raft::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentState> saved =
      labgob::Decode<PersistentState>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  persistent_ = *std::move(saved);
  // The service loads the snapshot itself at boot. Raft sends it only the later entries.
  commit_index_ = persistent_.log.snapshot_index;
  last_applied_ = persistent_.log.snapshot_index;
}

}  // namespace raft
