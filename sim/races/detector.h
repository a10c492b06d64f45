// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds data races among the fibers of a machine: two accesses to the same byte, one of them a write,
// with no happens-before order between them.
//
// The compiler instruments a solution with -fsanitize=thread, and runtime.cc passes each access on to
// this detector. The compiler's own runtime does not fit: it wants malloc and the clocks, which sim/
// replaces, and a fiber costs it 800 KiB.
//
// Each fiber has a vector clock, and shadow memory keeps the last accesses to each word. Both have
// fixed sizes, so they lose information. That can hide a race, but it never invents one. The
// detector draws no random number, so a run is the same with it and without it.

#ifndef RAFTLAB_SIM_RACES_DETECTOR_H_
#define RAFTLAB_SIM_RACES_DETECTOR_H_

#include <cstddef>

#include "sim/fiber.h"

namespace sim::races {

// The detector's state for one incarnation of one machine, from its boot to its crash.
struct Life;

Life* BeginLife();
void EndLife(Life* life);

// All that `parent` has done so far happens before the new fiber. `parent` may be null. If `life`
// is null, the machine runs without the detector, and the fiber's accesses are ignored.
void Start(Fiber* fiber, const Fiber* parent, Life* life);
void Finish(Fiber* fiber);
// Called at each switch. `fiber` is null outside of all fibers.
void Enter(const Fiber* fiber);

// The running fiber, if its accesses are checked for races at this moment. Otherwise null.
extern Actor* g_watched;
// The running fiber, if the access hooks have any work for it. The race checks only sample the
// accesses, but the memory checks (lifetimes.h, uninitialised.h) may need all of them. So this is
// set whenever g_watched is, and sometimes longer.
extern Actor* g_checked;
// True if the running fiber's machine has the detector, even while the fiber's accesses are
// ignored.
bool IsWatchedFiber();
// True if the running fiber has synchronised with something that `parent` did after it started this
// fiber. REQUIRES: IsWatchedFiber().
bool HasNewsOf(const Fiber& parent);
// True once any machine of this process has booted with the detector. Until then the shadow memory
// is empty, and callers can skip all bookkeeping.
extern bool g_has_history;

// An access of the running fiber, at `code`. Emits an Output of the kind kRace if it races. REQUIRES: g_checked.
void Touch(const void* address, size_t bytes, bool is_write, const void* code);
// Clears the shadow memory of a freed block, so that its next owner does not seem to race with its
// last one.
void Forget(const void* block, size_t bytes);

// Begins (+1) or ends (-1) a stretch in which the running fiber's accesses are ignored. Stretches
// may nest. Where both ends are in one scope, use Uninstrumented (race_hooks.h).
void Ignore(int step);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_DETECTOR_H_
