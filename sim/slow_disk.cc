// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/slow_disk.h"

#include "sim/race_hooks.h"
#include "sim/sim.h"

namespace sim {

void SlowDisk::Wait() {
  if (slowest_save_ <= absl::ZeroDuration()) return;
  const races::Uninstrumented unwatched;
  const uint64_t turn = begun_++;
  sim::SleepFor(Random::Duration(absl::ZeroDuration(), slowest_save_));
  while (ended_ != turn) save_ended_.Wait(WaitKind::kSleep, {__FILE__, __LINE__});
  ++ended_;
  save_ended_.WakeAll();
}

}  // namespace sim
