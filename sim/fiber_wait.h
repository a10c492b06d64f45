// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a fiber waits for, as plain data for reports.

#ifndef RAFTLAB_SIM_FIBER_WAIT_H_
#define RAFTLAB_SIM_FIBER_WAIT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "sim/border.h"

namespace sim {

// A lab's code is compiled with -Wshadow, for which g++ takes kJudge to hide sim::kJudge.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wshadow"
enum class WaitKind : uint8_t {
  kNone,       // running, or ready to run
  kMutex,      // for a mutex
  kCondVar,    // for a condition variable
  kSend,       // for room in a sim::Channel
  kReceive,    // for a value from a sim::Channel
  kSleep,      // for time to pass
  kCall,       // for a remote call's reply
  kJudge,      // for the judge, or for the service above
  kJoin,       // for the end of a thread
  kTimedLock,  // for a standard mutex, with a timeout
  kSignal,     // for a future, a semaphore, a latch, a barrier or an atomic
  kFirstUse,   // for another fiber's call_once, or its initialisation of a static variable
};
#pragma GCC diagnostic pop

struct FiberWait {
  struct State {
    std::string fiber = {};  // its name
    WaitKind waits = WaitKind::kNone;
    std::string place = {};  // "raft/raft.cc:88"; empty if the fiber does not wait
  };

  // `waits for a mutex, at raft/raft.cc:88, for 2.100 s; "main" has held it since ...`
  std::string Predicate(bool with_time = true) const;
  // The same, after the fiber's name.
  std::string Describe(bool with_time = true) const;
  // Those that the text names.
  std::vector<std::string> Places() const;

  NodeId node = 0;
  State self = {};
  Nanos waited = 0;
  // Both are empty unless another fiber holds the awaited mutex.
  State holder = {};
  std::string held_at = {};
};

}  // namespace sim

#endif  // RAFTLAB_SIM_FIBER_WAIT_H_
