// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds a clerk that retries without a pause. The number of calls alone cannot show that, because a
// clerk may need many calls for one try. So the budget counts only calls with no pause between them.
// Fibers that call one server side by side hide each other's pauses, so their calls do not count.

#ifndef RAFTLAB_TESTS_CLUSTER_PAUSE_BUDGET_H_
#define RAFTLAB_TESTS_CLUSTER_PAUSE_BUDGET_H_

#include <cstdint>
#include <map>

#include "labrpc/network.h"
#include "sim/border.h"
#include "sim/rule.h"

namespace tests {

class PauseBudget {
 public:
  // The limits of the rule: {0} calls to one server within {1}, and {2}, the shortest pause.
  explicit PauseBudget(const sim::Rule& rule) : rule_(rule) {}

  // Begins a new operation on this machine.
  void Begin(sim::NodeId client) { bursts_[client] = {}; }
  // Takes every message of the run, and fails the run at the first call beyond the budget. Ignores
  // callers without a Begin.
  void Check(const labrpc::Call& call, sim::Nanos now);
  // The same, but returns false instead of failing.
  bool Spend(const labrpc::Call& call, sim::Nanos now);

 private:
  // The calls of a clerk since its last pause.
  struct Burst {
    sim::Nanos began_at = 0;
    sim::Nanos last_message_at = 0;
    std::map<sim::NodeId, int64_t> calls;                // by server
    std::map<sim::NodeId, sim::Nanos> unanswered_since;  // by server
  };

  const sim::Rule& rule_;
  std::map<sim::NodeId, Burst> bursts_;  // by client
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_PAUSE_BUDGET_H_
