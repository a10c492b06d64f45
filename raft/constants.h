// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RAFT_CONSTANTS_H_
#define RAFTLAB_RAFT_CONSTANTS_H_

#include <cstdint>

#include "absl/time/time.h"

namespace raft {

// Time constants. Send fewer than ten heartbeats per second. An election timeout lasts several
// heartbeats, so that one lost or late heartbeat does not depose the leader. See section 5.6:
// broadcast time << election timeout.
constexpr absl::Duration kHeartbeatInterval = absl::Milliseconds(110);
constexpr absl::Duration kShortestElectionTimeout = absl::Milliseconds(350);
constexpr absl::Duration kLongestElectionTimeout = absl::Milliseconds(700);

// The maximum number of entries in one AppendEntries. Without a limit, a follower that is far
// behind or unreachable would get the whole backlog again and again.
constexpr int64_t kMostEntries = 128;

}  // namespace raft

#endif  // RAFTLAB_RAFT_CONSTANTS_H_
