// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2H] Reads without log entries (section 6.4 of Ongaro's dissertation).

#include <algorithm>

#include "raft/raft.h"

namespace raft {

bool Raft::StartRead(std::string id) {
  // Your code here (2H). Return at once, and let another fiber wait.
  return false;
}

// LAB_GUIDE begin
// Waits until this leader's commit index covers all entries that were committed before the call.
// Returns that index, or nothing if the server no longer leads `term`.
std::optional<int64_t> Raft::AwaitReadIndex(int64_t term) {
  // Your code here (2H).
  return std::nullopt;
}

// The follower has answered a request that left at `sent`.
void Raft::NoteConfirmation(int peer, absl::Time sent) {
  // Your code here (2H).
}

// LAB_GUIDE end
}  // namespace raft
