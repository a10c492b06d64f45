// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last distinct steps of some machines, with what each restart among them has changed.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_LAST_STEPS_H_
#define RAFTLAB_SIM_WORLD_LAST_STEPS_H_

#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "sim/world/steps.h"

namespace sim::variables {

struct StepsWanted {
  std::vector<NodeId> nodes;
  Nanos until = kNever;
  bool with_timers = false;  // they matter only if something is late or too frequent
  size_t rows = 0;
  std::set<std::string_view> shown_elsewhere = {};  // places
};

// Latest first.
Lines LastDistinctSteps(std::span<const Write> writes, const StepsWanted& wanted);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_LAST_STEPS_H_
