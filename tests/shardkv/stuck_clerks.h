// Part of Raftlab, under the MIT License (see LICENSE).
//
// A clerk whose group does not serve asks the controller again and again. Each question is an entry, and
// each save has the whole log. So ten stuck clerks cost minutes of CPU time, and show no more than one.

#ifndef RAFTLAB_TESTS_SHARDKV_STUCK_CLERKS_H_
#define RAFTLAB_TESTS_SHARDKV_STUCK_CLERKS_H_

#include <cstdint>
#include <vector>

#include "sim/world/world.h"

namespace tests {

// Pauses each clerk that has made many calls for one operation, until the oldest open operation has
// returned. That operation's clerk always runs, so no run fails for lack of a clerk.
class StuckClerks {
 public:
  explicit StuckClerks(sim::World& world) : world_(world) {}

  // Only operations that may wait for each other begin here.
  void Begins(sim::NodeId clerk);
  void Ends(sim::NodeId clerk);
  // Any clerk makes a call.
  void Calls(sim::NodeId clerk);

 private:
  struct Operation {
    sim::NodeId clerk = 0;
    int64_t calls = 0;
    bool is_paused = false;
  };

  sim::World& world_;
  std::vector<Operation> open_;  // the oldest first
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_STUCK_CLERKS_H_
