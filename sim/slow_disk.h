// Part of Raftlab, under the MIT License (see LICENSE).
//
// The time that saves take.

#ifndef RAFTLAB_SIM_SLOW_DISK_H_
#define RAFTLAB_SIM_SLOW_DISK_H_

#include <cstdint>

#include "absl/time/time.h"
#include "sim/fiber.h"

namespace sim {

class SlowDisk {
 public:
  explicit SlowDisk(absl::Duration slowest_save = absl::ZeroDuration())
      : slowest_save_(slowest_save) {}

  void set_slowest_save(absl::Duration slowest_save) { slowest_save_ = slowest_save; }
  // Waits as long as one save takes. Saves end in the order in which they began.
  void Wait();

 private:
  absl::Duration slowest_save_;
  uint64_t begun_ = 0;  // number of saves
  uint64_t ended_ = 0;
  WaitQueue save_ended_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_SLOW_DISK_H_
