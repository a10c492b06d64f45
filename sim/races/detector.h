// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds data races among the fibers of a machine: two accesses to the same byte, one of them a write,
// with no happens-before order between them.
//
// The compiler instruments a solution with -fsanitize=thread, and runtime.cc passes each access on to
// this detector. The compiler's own runtime does not fit: it wants malloc and the clocks, which sim/
// replaces, and a fiber costs it 800 KiB.
//
// Each fiber has a vector clock. A table has the last accesses to each word. Clocks and table have fixed
// sizes, so they forget. That can hide a race, but it never invents one. The detector draws no choice,
// so a run is the same with it and without it.

#ifndef RAFTLAB_SIM_RACES_DETECTOR_H_
#define RAFTLAB_SIM_RACES_DETECTOR_H_

#include <cstddef>

#include "sim/fiber.h"

namespace sim::races {

// The detector's data about one life of one machine.
struct Life;

Life* BeginLife();
void EndLife(Life* life);

// The new fiber comes after the past of `parent`, which may be null. Without a life, it is not watched.
void Start(Fiber* fiber, const Fiber* parent, Life* life);
void Finish(Fiber* fiber);
// Called at each switch. `fiber` is null outside of all fibers.
void Enter(const Fiber* fiber);

// The fiber that runs now, if it is watched.
extern Actor* g_watched;
// The same for the checks of memory (lifetimes.h), which may see more accesses.
extern Actor* g_checked;
// True if the running fiber belongs to a life, even while its accesses are ignored.
bool IsWatchedFiber();
// True if something orders the running fiber after `parent`, besides its start. REQUIRES: IsWatchedFiber().
bool HasNewsOf(const Fiber& parent);
// True from the first life on.
extern bool g_has_history;

// An access of the running fiber, at `code`. Emits an Output of the kind kRace if it races. REQUIRES: g_checked.
void Touch(const void* address, size_t bytes, bool is_write, const void* code);
// The block is freed, so its next user has nothing to do with its last one.
void Forget(const void* block, size_t bytes);

// Like Unwatched, for calls that are in no common scope. `step` is +1 or -1.
void Ignore(int step);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_DETECTOR_H_
