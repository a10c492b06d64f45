// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2C] The state that survives a crash.

#include "labgob/labgob.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

// LAB_GUIDE begin
// Saves the persistent state. Call it after each change, and keep the mutex until it returns.
// Then no message that depends on the change can leave this server before the save.
void Raft::Persist() {
  // Your code here (2C): persister_->Save(labgob::Encode(...)) with Figure 2's persistent state.
}

// Restores the state that this server saved before a crash, if any.
void Raft::Restore() {
  // Your code here (2C). Use labgob::Decode<...>(persister_->booted_state()). The booted state is
  // empty at the first boot.
}

// LAB_GUIDE end
}  // namespace raft
