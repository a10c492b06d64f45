// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2D] Log compaction (section 7).

#include <algorithm>

#include "labgob/labgob.h"
#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// Takes the place of AppendEntries if the follower needs compacted entries. Does not wait.
void Raft::SendSnapshot(int peer) {
  // Your code here (2D).
}

void Raft::CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) {
  // Your code here (2D).
}

// LAB_GUIDE end
InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  // Your code here (2D).
  return {.term = args.term};
}

// LAB_GUIDE begin
// Like TakeNextToApply(), after a snapshot from a leader has arrived.
ApplyMsg Raft::TakeSnapshotToApply() {
  // Your code here (2D).
  return {};
}

// LAB_GUIDE end
}  // namespace raft
