// Part of Raftlab, under the MIT License (see LICENSE).
//
// Measures Raft's share of a service's latency, so that the service does not pay for a delay that lab 2 permits.

#ifndef RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_
#define RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_

#include <cstdint>
#include <optional>

#include "absl/time/time.h"
#include "sim/border.h"
#include "tests/kvraft/rules.h"

namespace tests {

// The judge cannot see Start(), which lies between a request's arrival and the save of its entry. So it measures both bounds.
// REQUIRES: one operation at a time.
class RaftTimer {
 public:
  void RequestArrived(sim::Nanos now) {
    arrived_ = now;
    saved_.reset();
  }
  void Saved(sim::Nanos now) { saved_ = saved_.value_or(now); }
  void Applied(int64_t index, sim::Nanos now) {
    if (index <= last_index_) return;
    last_index_ = index;
    if (!arrived_.has_value()) return;
    since_saves_ += now - saved_.value_or(now);
    since_arrivals_ += now - *arrived_;
    arrived_.reset();
  }
  void Reset() { since_saves_ = since_arrivals_ = 0; }

  // The time that was certainly Raft's.
  sim::Nanos total() const { return since_saves_; }

  // True if Raft and the service may each have kept to their own budget, for operations that took `each` on average.
  bool AreSharesWithinBudgets(absl::Duration each, int64_t operations,
                              const sim::Rule& rule = kvraft_rules::kSingleServer) const {
    const absl::Duration in_raft = absl::Nanoseconds(since_arrivals_) / operations;
    return in_raft <= rule.time(1) && each - in_raft < rule.time();
  }

 private:
  std::optional<sim::Nanos> arrived_;
  std::optional<sim::Nanos> saved_;
  int64_t last_index_ = 0;
  sim::Nanos since_saves_ = 0;
  sim::Nanos since_arrivals_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_RAFT_TIMER_H_
