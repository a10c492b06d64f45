// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student's code behind an event. The functions follow the frame pointers, so they are quick
// enough for each output of a run, and even for each access to memory.

#ifndef RAFTLAB_SIM_ORIGIN_H_
#define RAFTLAB_SIM_ORIGIN_H_

#include <string>

#include "sim/border.h"
#include "sim/fiber.h"

namespace sim {

// The callers of this function. REQUIRES: `fiber` is the calling fiber.
Trail TrailOf(const Fiber& fiber);

// The module and the offset of the call that returns to this address.
const Frame& FrameOf(const void* return_address);

Origin OriginOf(const std::string& fiber, const Trail& trail, const void* started_by);

// The origin of the calling fiber, at this call. REQUIRES: a fiber calls it.
Origin OriginHere();

}  // namespace sim

#endif  // RAFTLAB_SIM_ORIGIN_H_
