// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which fiber runs next, and where a running fiber is interrupted. Each seed explores
// another interleaving of a node's fibers.

#ifndef RAFTLAB_SIM_STRATEGY_H_
#define RAFTLAB_SIM_STRATEGY_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/border.h"
#include "sim/choices.h"

namespace sim {

struct Fiber;

enum class StrategyKind {
  kRandom,  // any ready fiber, with interruptions at locks and unlocks
  // Priorities with a few change points (Burckhardt et al., ASPLOS 2010), and a fair tail.
  // The depth is 2, 3 or 4, drawn from the seed for each life of each node. A depth of d means d-1
  // change points.
  kPct,
  kFifo,  // first in, first out, without interruptions: easiest to read
  kMix,   // drawn per seed: random for 60% of the seeds, PCT for the others
};

// "random", "pct", "fifo", "mix".
std::string_view StrategyName(StrategyKind kind);
std::optional<StrategyKind> StrategyFromName(std::string_view name);

// Resolves kMix for this seed. Returns other kinds unchanged.
StrategyKind ResolveStrategy(StrategyKind kind, uint64_t seed);

// One node's schedule.
class Strategy {
 public:
  // The effect on a fiber at a point where it may be interrupted.
  struct Interruption {
    bool yield = false;  // other ready fibers go first
    Nanos stall = 0;     // the fiber stops this long, as if its thread had lost the processor
  };

  // REQUIRES: not kMix.
  Strategy(StrategyKind kind, Choices choices);

  // Returns the priority of a new fiber. A larger priority runs first (PCT only).
  uint64_t DrawPriority();
  // Returns the index of the fiber to run. REQUIRES: ready is not empty.
  size_t PickReady(const std::vector<Fiber*>& ready);
  // Returns the index of the waiter to wake, of n waiters in order of arrival.
  size_t PickWaiter(size_t n);
  Interruption AtLock(Fiber& running, bool others_ready);
  // The fiber has ended. A later fiber may get its address, depending on the other nodes of this
  // process. That must not change the schedule.
  void Forget(const Fiber* fiber) {
    if (fiber == last_picked_) last_picked_ = nullptr;
  }

 private:
  size_t PickByPriority(const std::vector<Fiber*>& ready);
  Interruption AtLockPct(Fiber& running, bool others_ready);

  StrategyKind kind_;
  Choices choices_;
  uint64_t steps_ = 0;                   // dispatches and locks so far
  std::vector<uint64_t> change_points_;  // PCT: steps at which the running fiber loses its priority
  uint64_t fallen_ = 0;                  // PCT: number of change points passed
  const Fiber* last_picked_ = nullptr;
  int picked_in_a_row_ = 0;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_STRATEGY_H_
