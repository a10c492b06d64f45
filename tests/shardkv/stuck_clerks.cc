// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/stuck_clerks.h"

#include <algorithm>
#include <utility>

namespace tests {

void StuckClerks::Begins(sim::NodeId clerk) { open_.push_back({.clerk = clerk}); }

void StuckClerks::Ends(sim::NodeId clerk) {
  const auto ended = std::ranges::find(open_, clerk, &Operation::clerk);
  if (ended == open_.end()) return;
  if (ended == open_.begin() || ended->is_paused) {
    for (Operation& operation : open_) {
      operation.calls = 0;
      if (std::exchange(operation.is_paused, false)) world_.Resume(operation.clerk);
    }
  }
  open_.erase(ended);
}

void StuckClerks::Calls(sim::NodeId clerk) {
  constexpr int64_t kMostCalls = 60;  // about two seconds of our clerk
  const auto operation = std::ranges::find(open_, clerk, &Operation::clerk);
  if (operation == open_.end() || operation == open_.begin()) return;
  if (++operation->calls <= kMostCalls || std::exchange(operation->is_paused, true)) return;
  world_.Pause(clerk);
}

}  // namespace tests
