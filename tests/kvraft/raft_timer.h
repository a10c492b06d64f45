// Part of Raftlab, under the MIT License (see LICENSE).
//
// Measures Raft's share of a service's latency, so that the service does not pay for a delay that lab 2 permits.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_
#define RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_

#include <cstdint>
#include <map>

#include "absl/time/time.h"
#include "sim/border.h"
#include "tests/kvraft/rules.h"

namespace tests {

// Sums the times from a leader's save of an entry to its delivery. REQUIRES: one operation at a time.
class RaftTimer {
 public:
  void Saved(int server, sim::Nanos now) { saved_since_.emplace(server, now); }
  void Applied(int server, int64_t index, sim::Nanos now) {
    const auto saved = saved_since_.extract(server);
    if (index <= last_index_) return;
    last_index_ = index;
    if (!saved.empty()) total_ += now - saved.mapped();
  }
  void Reset() { total_ = 0; }

  sim::Nanos total() const { return total_; }

  // True if Raft and the service have each kept to their own budget, for operations that took `each` on average.
  bool AreSharesWithinBudgets(absl::Duration each, int64_t operations) const {
    const absl::Duration in_raft = absl::Nanoseconds(total_) / operations;
    return in_raft <= raft_rules::kApplySoon.time() &&
           each - in_raft < kvraft_rules::kSingleServer.time();
  }

 private:
  std::map<int, sim::Nanos> saved_since_;  // each server's first save after its last applied entry
  int64_t last_index_ = 0;
  sim::Nanos total_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_
