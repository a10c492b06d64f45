// Part of Raftlab, under the MIT License (see LICENSE).
//
// A site is all that the report of a race says about one access: the code, the fiber, and its locks.
// The detector keeps only the site's number with each access.

#ifndef RAFTLAB_SIM_RACES_SITES_H_
#define RAFTLAB_SIM_RACES_SITES_H_

#include <cstdint>

#include "sim/fiber.h"

namespace sim::races {

using SiteId = uint16_t;

// Interns the current backtrace and locks, and returns their number, or 0 if the table is full.
// REQUIRES: `self` is the calling fiber.
SiteId SiteHere(const Fiber& self);

// One of the two accesses of a race.
struct Side {
  SiteId site = 0;
  bool is_write = false;
};

// Emits the race, unless this process has emitted one with the same fiber to blame. Both sides have
// accessed the byte at `address`.
void Report(Side earlier, Side later, const void* address);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_SITES_H_
