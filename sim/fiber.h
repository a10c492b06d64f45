// Part of Raftlab, under the MIT License (see LICENSE).
//
// Fibers as the framework sees them: their state, their reasons to wait, and queues of waiting
// fibers. Students use sim/sim.h. Mutexes, channels and remote calls are built on this header.

#ifndef RAFTLAB_SIM_FIBER_H_
#define RAFTLAB_SIM_FIBER_H_

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"
#include "sim/border.h"
#include "sim/fiber_wait.h"
#include "sim/race_hooks.h"

namespace sim {

class Machine;
class Mutex;
class WaitQueue;
struct FrameRecord;

// A place in the source, such as the line of a lock or of a wait.
struct Place {
  const char* file = "";
  int line = 0;

  // "raft/raft.cc:120".
  std::string ToString() const;
};

struct HeldLock {
  const Mutex* mutex = nullptr;
  Place place;
  bool is_shared = false;
};

// The return addresses of a fiber, innermost first. Unused places are null.
using Trail = std::array<const void*, 12>;

// The state of a fiber in the race detector, and as a standard thread.
namespace races {
struct Actor;
struct StackHistory;
}  // namespace races
namespace threads {
struct Thread;
}

// One thread of control on one machine. Fibers are recycled. `epoch` changes with each use and with
// each wait, so code that remembers a fiber must remember its epoch too.
struct Fiber {
  void* context = nullptr;  // Boost.Fiber's
  char* stack = nullptr;    // lowest usable byte
  std::string name;
  std::function<void()> body;
  Machine* machine = nullptr;
  size_t live_index = 0;  // in its machine's list
  uint64_t epoch = 0;
  uint64_t priority = 0;
  WaitKind waits = WaitKind::kNone;
  bool timed_out = false;
  const Mutex* awaited_mutex = nullptr;
  Place waits_at;
  Nanos waits_since = 0;
  WaitQueue* queue = nullptr;
  std::vector<HeldLock> held;
  int64_t turns = 0;     // locks, unlocks, waits and yields since turns_since
  int64_t timeouts = 0;  // sleeps and waits that a timer has ended since turns_since
  Nanos turns_since = 0;
  int native_locks = 0;              // locks that it holds inside of the C++ runtime
  const void* started_by = nullptr;  // an address in the student's code
  Trail last_lock = {};              // only in a run with a log
  Nanos last_lock_at = 0;
  int windows = 0;  // number of windows that it has passed
  races::Actor* actor = nullptr;
  races::StackHistory* history = nullptr;
  threads::Thread* thread = nullptr;
  const FrameRecord* entry = nullptr;  // its program's call of the framework, if any (entry.h)
  void* sanitizer_stack = nullptr;     // AddressSanitizer keeps local variables there

  FiberWait Wait() const;
};

// Returns the fiber that runs now, or null outside of every fiber.
Fiber* CurrentFiber();

// Returns `now` + `duration`, or kNever if the sum is too large.
inline Nanos DeadlineAfter(Nanos now, absl::Duration duration) {
  const int64_t nanos = absl::ToInt64Nanoseconds(duration);
  return nanos >= kNever - now ? kNever : now + nanos;
}

// Warns if the calling fiber holds a sim::Mutex at `place`, where it begins an operation
// that may take long. `what` and `which` together name the operation, as in "the call of "
// and "Raft.RequestVote".
void WarnOfHeldLocks(std::string_view what, std::string_view which, Place place);

// Fibers that wait for the same event, in order of arrival. The strategy picks the fiber to wake.
class WaitQueue {
 public:
  WaitQueue() = default;
  WaitQueue(const WaitQueue&) = delete;
  WaitQueue& operator=(const WaitQueue&) = delete;
  // It is a contract violation to destroy the queue while a node's fiber waits in it. Fibers of a
  // test may still wait at its end.
  ~WaitQueue();

  // Suspends the calling fiber until it is woken.
  void Wait(WaitKind kind, Place place, const Mutex* mutex = nullptr);
  // Like Wait, but waits until `deadline` at most. Returns false on timeout.
  bool WaitUntil(Nanos deadline, WaitKind kind, Place place);
  void WakeOne();
  void WakeAll();
  bool empty() const { return waiters_.empty(); }

 private:
  friend class Machine;
  struct Waiter {
    Fiber* fiber;
    uint64_t epoch;
  };
  void Remove(const Fiber* fiber);
  void DropDead();

  std::vector<Waiter> waiters_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_FIBER_H_
