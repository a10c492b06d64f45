// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fibers that the report of a failure shows, one in each line.

#ifndef RAFTLAB_REPORT_FIBER_LISTS_H_
#define RAFTLAB_REPORT_FIBER_LISTS_H_

#include <string>
#include <vector>

#include "sim/failure.h"
#include "sim/world/world.h"

namespace sim {

// One fiber for each place of the failure's waits, and each holder of a mutex once. Unless it is a
// deadlock, also the fibers of all nodes that have waited for a mutex for a second or more.
std::vector<std::string> StuckFibers(World& world, const Failure& failure);

// The other long waits of the diagnosis's nodes, or of all nodes if it accuses none. Of the fibers that
// wait at one place, only the oldest. Waits that the diagnosis already tells stay out.
std::vector<std::string> FibersToBlame(World& world, const Diagnosis& diagnosis);

}  // namespace sim

#endif  // RAFTLAB_REPORT_FIBER_LISTS_H_
