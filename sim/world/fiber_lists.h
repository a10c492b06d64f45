// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fibers that the report of a failure shows, one in each line.

#ifndef RAFTLAB_SIM_WORLD_FIBER_LISTS_H_
#define RAFTLAB_SIM_WORLD_FIBER_LISTS_H_

#include <string>
#include <vector>

#include "sim/failure.h"
#include "sim/world/world.h"

namespace sim {

// The fibers of all nodes that have waited for a mutex for a second or more: a likely cause.
std::vector<std::string> LongLockWaits(World& world);
// For a deadlock: one fiber for each place of a wait, without what `told` says already.
std::vector<std::string> DistinctWaits(const std::vector<std::string>& fibers, std::string told);
// The other long waits of the diagnosis's nodes, or of all nodes if it accuses none. Of the fibers that
// wait at one place, only the oldest. Waits that the diagnosis already tells stay out.
std::vector<std::string> FibersToBlame(World& world, const Diagnosis& diagnosis);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_FIBER_LISTS_H_
