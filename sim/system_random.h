// Part of Raftlab, under the MIT License (see LICENSE).
//
// Replaces the random numbers of the C and C++ libraries, as interpose.cc replaces their clocks. In a
// fiber, they are the machine's own numbers. Framework code only.

#ifndef RAFTLAB_SIM_SYSTEM_RANDOM_H_
#define RAFTLAB_SIM_SYSTEM_RANDOM_H_

#include <optional>

#include "sim/border.h"
#include "sim/choices.h"

namespace sim {

class Machine;

// The initialisers of global variables run between these two calls, before any fiber. They often seed
// a generator, so both their random numbers and their clocks come from `seed`.
void BeginLoading(const StreamSeed& seed);
void EndLoading();
// The time by which the clocks are behind the start of a run. Empty unless a program is loading.
std::optional<Nanos> AgeOfLoading();

// All machines have nearly the same clocks. So srand() ignores its argument right after this call.
void NoteLookAtClock();
// The machine begins a life, without the effect of any srand().
void ForgetSeedOf(const Machine* machine);

}  // namespace sim

#endif  // RAFTLAB_SIM_SYSTEM_RANDOM_H_
