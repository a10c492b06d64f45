// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clock of the student's server. Raft's timeouts are made for tests, where code takes no time. For
// real, a snapshot or a slow disk can take longer than an election timeout. So the clock of a server
// that does not lead may stand still. The clock of a leader never does, so its leases stay safe.

#ifndef RAFTLAB_SERVE_NODE_SERVER_CLOCK_H_
#define RAFTLAB_SERVE_NODE_SERVER_CLOCK_H_

#include <algorithm>

#include "sim/border.h"

namespace serve {

// All arguments called `real` are real times, and never decrease.
class ServerClock {
 public:
  // Somebody must call Now() this often.
  static constexpr sim::Nanos kTick = 30'000'000;
  // The length of one hold. A longer gap between two ticks counts only this much, because the process
  // was paused, and messages may be waiting for it.
  static constexpr sim::Nanos kHold = 5 * kTick;

  sim::Nanos Now(sim::Nanos real) {
    const sim::Nanos running = real - std::clamp(held_until_, read_at_, real);
    now_ += leads_ ? real - read_at_ : std::min(running, kHold);
    read_at_ = real;
    return now_;
  }

  // The real time until the clock shows `time`, if no further hold comes.
  sim::Nanos Until(sim::Nanos time, sim::Nanos real) {
    const sim::Nanos left = time - Now(real);
    if (left <= 0) return 0;
    return leads_ ? left : left + std::max<sim::Nanos>(0, held_until_ - real);
  }

  void Hold(sim::Nanos real) {
    Now(real);
    held_until_ = real + kHold;
  }

  bool leads() const { return leads_; }
  void set_leads(bool leads) { leads_ = leads; }

 private:
  sim::Nanos now_ = 0;
  sim::Nanos read_at_ = 0;
  sim::Nanos held_until_ = 0;
  bool leads_ = false;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NODE_SERVER_CLOCK_H_
