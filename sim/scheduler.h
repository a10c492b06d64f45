// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs fibers on Boost.Fiber. No other part of the framework knows that library. Its scheduling
// algorithm is replaced by one that follows the decisions of the machine (machine.cc).

#ifndef RAFTLAB_SIM_SCHEDULER_H_
#define RAFTLAB_SIM_SCHEDULER_H_

#include <cstdint>

#include "sim/fiber.h"
#include "sim/limits.h"
#include "sim/rules.h"

namespace sim {

// Usable bytes of a fiber's stack. A guard area lies below.
inline size_t StackBytes() { return static_cast<size_t>(g_limits.stack_kib) << 10; }
inline constexpr size_t kGuardBytes = size_t{64} << 10;  // more than a large frame

// Only the first call has an effect.
void StartScheduler();
// Fills the pool, so that processes that are forked later find these fibers ready.
// REQUIRES: this process ends with _exit, because Boost.Fiber would wait for the fibers.
void PrepareFibers(int count);
// Takes a fiber from the pool, or makes one. The first SwitchTo starts its body.
Fiber* TakeFiber();
// Ends the calling fiber's body, returns the fiber to the pool and runs `next`.
void FinishCurrentFiber(Fiber* next);
// Removes a suspended fiber without running its destructors. Its stack is used again.
void AbandonFiber(Fiber* fiber);
// No timer and no queue wakes the other fibers of the caller's machine any more. Their local variables
// stay valid. REQUIRES: none of them is ready to run.
void FreezeOtherFibers();
// Suspends the caller and runs `next`. Null means the loop that steps the machines.
void SwitchTo(Fiber* next);

// Returns the number of switches so far. The watchdog checks it for progress.
uint64_t SwitchCount();
// Tells the watchdog about other progress, such as a node's step in another process.
void CountAsSwitch();

}  // namespace sim

#endif  // RAFTLAB_SIM_SCHEDULER_H_
