// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] A leader's knowledge of one server: Figure 2, volatile state on leaders.

#ifndef RAFTLAB_RAFT_PROGRESS_H_
#define RAFTLAB_RAFT_PROGRESS_H_

#include <cstdint>

#include "absl/time/time.h"  // [2E]
#include "raft/constants.h"  // [2E]
#include "sim/sim.h"         // [2E]

namespace raft {

struct Progress {
  int64_t next_index = 1;   // the next entry to send
  int64_t match_index = 0;  // the server's log is known to equal the leader's log through here

  // [2E] The time of the server's last answer. A new leader gives each server a whole timeout.
  absl::Time answered = sim::Now();
  // [2H] The time at which its newest answered request left.
  absl::Time confirmed = absl::InfinitePast();

  // A leader has its own entries, and needs no answer from itself.
  static Progress OfLeader(int64_t last_index) {
    return {
        .match_index = last_index,
        .answered = absl::InfiniteFuture(),   // [2E]
        .confirmed = absl::InfiniteFuture(),  // [2H]
    };
  }

  // [2E] True if the server has answered within the longest election timeout.
  bool IsActive() const { return sim::Now() - answered < kLongestElectionTimeout; }
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_PROGRESS_H_
