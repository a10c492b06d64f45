// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tells a constant that equals the compiler's fill pattern from an uninitialised variable, so that a refill
// (uninitialised.h) leaves the constant alone. g++ calls the write hook for an assignment, but not for its
// own fill. A constant that reaches memory without a hook, such as a spilled argument, is not recognised.

#ifndef RAFTLAB_SIM_RACES_ASSIGNED_PATTERNS_H_
#define RAFTLAB_SIM_RACES_ASSIGNED_PATTERNS_H_

#include <cstddef>

namespace sim::races {

// A refill calls this before each access. For a copy, the write must come first, as in g++'s hooks.
void TrackAssignments(const void* at, size_t bytes, bool is_write);
// A hook runs before its store, so only a later call can see the stored value. This one must come before
// the memory is freed.
void InspectLastWrite();

// True if the program has stored the pattern at this address, or if it is in a static variable.
bool IsAssignedPattern(const void* at);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_ASSIGNED_PATTERNS_H_
