// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] Commitment (section 5.4), and the way of committed entries to the service.

#include <algorithm>

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// Figure 2, Rules for Leaders, rule 4.
void Raft::AdvanceCommitIndex() {
  // Your code here (2B).
}

// Figure 2, AppendEntries receiver, rule 5.
void Raft::FollowCommitIndex(const AppendEntriesArgs& args) {
  // Your code here (2B).
}

// The applier's fiber. Sends committed entries to the service in order. Never returns.
void Raft::ApplyCommitted() {
  // Your code here (2B). Never hold mu_ while you send.
}

// Advances the last applied index, and returns the next step for the service.
ApplyMsg Raft::TakeNextToApply() {
  // Your code here (2B).
  return {};
}

// LAB_GUIDE end
}  // namespace raft
