// Part of Raftlab, under the MIT License (see LICENSE).
//
// The calls of a run, with their times and the outputs behind them. The journal only copies bytes, and
// knows no protocol. Reports read it (call_diagnosis.h).

#ifndef RAFTLAB_TESTS_CLUSTER_CALL_JOURNAL_H_
#define RAFTLAB_TESTS_CLUSTER_CALL_JOURNAL_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include "labrpc/network.h"
#include "sim/world/world.h"

namespace tests {

class CallJournal {
 public:
  // A time is kNever until its event.
  struct Entry {
    labrpc::Call call;
    sim::Nanos arrived_at = sim::kNever;
    sim::Nanos answered_at = sim::kNever;
    sim::Nanos heard_at = sim::kNever;  // the answer has reached the caller
    int64_t request_output = sim::TracedOutputs::kNone;
    int64_t reply_output = sim::TracedOutputs::kNone;

    bool is_answered() const { return answered_at != sim::kNever; }
    bool is_heard() const { return heard_at != sim::kNever; }
  };
  using Entries = std::vector<const Entry*>;

  // A failed run is repeated with a log. So by default, a quiet run keeps no calls.
  explicit CallJournal(sim::World& world, bool is_always_kept = false)
      : world_(world), is_kept_(is_always_kept || world.options().verbose) {}

  // Takes a message as a Network::Observer does. The network's copies have a list of their own.
  void Observe(const labrpc::Call& call);

  sim::World& world() const { return world_; }
  // False if calls from this time on are missing. In a very long run, the oldest calls go.
  bool Covers(sim::Nanos since) const { return is_kept_ && since > dropped_; }
  // The calls that were sent at `since` or later, and match. The oldest comes first.
  Entries Find(sim::Nanos since, const std::function<bool(const Entry&)>& matches) const;
  // The last copies of requests that have arrived, in their order.
  const std::deque<Entry>& copies() const { return copies_; }

 private:
  sim::World& world_;
  const bool is_kept_;
  std::deque<Entry> entries_;  // by the id of the call
  std::deque<Entry> copies_;
  size_t bytes_ = 0;
  sim::Nanos dropped_ = -1;  // the time of the last call that was removed
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_CALL_JOURNAL_H_
