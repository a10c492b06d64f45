// Part of Raftlab, under the MIT License (see LICENSE).
//
// Virtual time for the whole process, and the switch between the real and the simulated versions of
// standard functions (interpose.cc). Framework code only.

#ifndef RAFTLAB_SIM_CLOCK_H_
#define RAFTLAB_SIM_CLOCK_H_

#include "absl/time/time.h"
#include "sim/border.h"

namespace sim {

// The date at which every run begins, 2001-09-09 01:46:40 UTC. This is second 1,000,000,000 of Unix
// time, so times within a run are easy to read.
absl::Time WorldEpoch();

// While a world runs in this process, clocks are virtual and sleeps suspend only the calling fiber.
// Random bytes come from the run's seed, and threads are fibers. Outside of fibers and steps,
// the clock shows the last value of `SetWorldTime`.
void EnterWorld();
void LeaveWorld();
bool InWorld();
void SetWorldTime(Nanos now);

}  // namespace sim

#endif  // RAFTLAB_SIM_CLOCK_H_
