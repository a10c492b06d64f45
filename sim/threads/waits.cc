// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/waits.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <linux/futex.h>
#include <map>
#include <utility>

#include "sim/check.h"
#include "sim/entry.h"
#include "sim/races/lifetimes.h"
#include "sim/real.h"
#include "sim/threads/places.h"
#include "sim/threads/thread.h"

namespace sim::threads {
namespace {

constexpr Nanos kSpinPause = 1'000'000;
constexpr int kLooksOfASpin = 200'000;  // far more than a computation needs in one turn
constexpr int kLooksBetweenPauses = 1'000;
// A read of the clock counts as several polls, because it is slower, and loops on the clock are common.
constexpr int kLooksOfAClockRead = 20;
constexpr int kYieldsOfASpin = 64;

// The fiber that is initialising each object. There is one table for all machines, because machines
// in one process share static variables. It is a plain pointer, and no function-local static: the
// initialisation guard of such a static would itself use this table.
std::map<const void*, const Fiber*>* g_first_users = nullptr;

Nanos DeadlineIn(absl::Duration left) {
  return DeadlineAfter(Self()->machine->clock(), std::max(left, absl::ZeroDuration()));
}

void PauseSpin() {
  Machine& machine = *Self()->machine;
  OwnProcess().cpu_time += kSpinPause;
  machine.SleepUntil(machine.clock() + kSpinPause, WaitKind::kSleep, PlaceOfCaller());
}

// Counts polls, and lets the fiber sleep if it has polled too often at one instant of virtual time.
// If it goes on polling after the sleep, the next sleep comes much sooner.
[[gnu::always_inline]] inline void CountLooks(const Fiber& self, int looks) {
  Spinning& spinning = self.thread->spinning;
  if (spinning.looked_at != self.machine->clock()) spinning.looks = 0;
  spinning.looks += looks;
  if (spinning.looks >= kLooksOfASpin) {
    const Entry entry;
    PauseSpin();
    spinning.looks -= kLooksBetweenPauses;
  }
  spinning.looked_at = self.machine->clock();
}

int WithErrno(int error) {
  if (error != 0) errno = error;
  return error != 0 ? -1 : 0;
}

// True if the atomic variable still has the value that the fiber has read.
bool IsStillTrue(const Look& look) {
  return look.at != nullptr && std::memcmp(look.at, &look.value, look.bytes) == 0;
}

// Returns the atomic for which the fiber really waits, or an empty Look if that is the futex word
// itself. An atomic that is no int cannot be a futex, so libstdc++ hashes its address to one of a
// few static futexes. Collisions cause spurious wake-ups, and would make the run depend on
// addresses. The library spins on the atomic just before it sleeps, so the fiber's last load
// identifies the atomic.
Look AwaitedThrough(const int* word) {
  const Spinning spun = std::exchange(Self()->thread->spinning, {});
  const bool has_spun_elsewhere = spun.yields > 0 && spun.last.at != word;
  const bool is_proxy = has_spun_elsewhere && ModuleOf(word) != nullptr;
  return is_proxy ? spun.last : Look{};
}

int SleepInFutex(const int* word, int value, Nanos deadline) {
  RefuseWaitOfAbseil();
  Sleeper sleeper{word, AwaitedThrough(word)};
  const bool is_proxy = sleeper.awaits.at != nullptr;
  const bool is_unchanged = is_proxy ? IsStillTrue(sleeper.awaits) : *word == value;
  if (!is_unchanged) return EAGAIN;
  OwnProcess().sleepers.push_back(&sleeper);
  const int error = Await(&sleeper.queue, WaitKind::kSignal, deadline);
  std::erase(OwnProcess().sleepers, &sleeper);
  return error;
}

int WakeInFutex(const int* word, int most) {
  int woken = 0;
  for (Sleeper* const sleeper : OwnProcess().sleepers) {
    if (woken == most) break;
    const bool sleeps_here = sleeper->word == word && !sleeper->queue.empty();
    if (!sleeps_here || IsStillTrue(sleeper->awaits)) continue;
    sleeper->queue.WakeOne();
    ++woken;
  }
  return woken;
}

}  // namespace

Nanos DeadlineAt(clockid_t clock, const timespec* time) {
  if (time == nullptr) return kNever;
  timespec now;
  clock_gettime(clock, &now);
  return DeadlineIn(absl::DurationFromTimespec(*time) - absl::DurationFromTimespec(now));
}

int Await(WaitQueue* queue, WaitKind kind, Nanos deadline) {
  if (deadline == kOnlyTry) return EBUSY;
  if (deadline != kNever) return queue->WaitUntil(deadline, kind, PlaceOfCaller()) ? 0 : ETIMEDOUT;
  queue->Wait(kind, PlaceOfCaller());
  return 0;
}

void BeforeLook(const void* atomic, size_t bytes) {
  const Fiber* const self = Self();
  if (self == nullptr || self->entry != nullptr) return;
  CountLooks(*self, 1);
  Spinning& spinning = self->thread->spinning;
  spinning.last = {atomic, bytes};
  std::memcpy(&spinning.last.value, atomic, bytes);
}

void BeforeClockRead() {
  if (!IsOnNode()) return;  // an oracle may run on the test's fiber, and must not wait
  const Fiber& self = *Self();
  const bool is_in_library = self.entry != nullptr || self.native_locks > 0;
  if (!is_in_library) CountLooks(self, kLooksOfAClockRead);
}

void YieldThread() {
  Machine& machine = *Self()->machine;
  Spinning& spinning = Self()->thread->spinning;
  if (machine.clock() - spinning.yielded_at >= kSpinPause) spinning.yields = 0;
  if (++spinning.yields > kYieldsOfASpin) {
    PauseSpin();
  } else {
    machine.Yield();
  }
  spinning.yielded_at = machine.clock();
}

int Futex(int* word, int operation, int value, const timespec* time) {
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE) return WakeInFutex(word, value);
  SIM_REQUIRE(command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET,
              "a run can only wait for a futex, or wake its waiters");
  SIM_REQUIRE(Self() != nullptr, "only a fiber can wait");
  const clockid_t clock =
      (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  const bool is_relative = command == FUTEX_WAIT && time != nullptr;
  return WithErrno(SleepInFutex(
      word, value,
      is_relative ? DeadlineIn(absl::DurationFromTimespec(*time)) : DeadlineAt(clock, time)));
}

int TakeSemaphore(sem_t* semaphore, Nanos deadline) {
  races::CheckObject(semaphore);
  while (SIM_REAL(sem_trywait)(semaphore) != 0) {
    const int error = Await(&OwnProcess().queues[semaphore], WaitKind::kSignal, deadline);
    if (error != 0) return WithErrno(error == EBUSY ? EAGAIN : error);
  }
  races::Acquire(semaphore);
  return 0;
}

int GiveSemaphore(sem_t* semaphore) {
  races::CheckObject(semaphore);
  races::Release(semaphore);
  OwnProcess().queues[semaphore].WakeOne();
  return SIM_REAL(sem_post)(semaphore);
}

int PassBarrier(const void* object) {
  Barrier& barrier = OwnProcess().barriers[object];
  SIM_REQUIRE(barrier.size > 0,
              "pthread_barrier_wait needs a pthread_barrier_init on the same machine");
  const races::Section section(&barrier);
  if (++barrier.arrived < barrier.size) return Await(&barrier.queue, WaitKind::kSignal, kNever);
  barrier.arrived = 0;
  barrier.queue.WakeAll();
  return PTHREAD_BARRIER_SERIAL_THREAD;
}

void BeginFirstUse(const void* object) {
  const races::Uninstrumented unwatched;
  if (g_first_users == nullptr) g_first_users = new std::map<const void*, const Fiber*>;
  while (!g_first_users->emplace(object, Self()).second) {
    const Entry entry;
    const Fiber* const user = g_first_users->at(object);
    SIM_REQUIRE(user != Self(),
                "the initialiser of a static variable, or the function of a call_once, needs its "
                "own result");
    // A fiber of another machine cannot wake this one, so in that case this fiber polls.
    Await(&OwnProcess().queues[object], WaitKind::kFirstUse,
          user->machine == Self()->machine ? kNever : Self()->machine->clock() + kSpinPause);
  }
}

void EndFirstUse(const void* object) {
  const races::Uninstrumented unwatched;
  g_first_users->erase(object);
  if (const auto waiters = OwnProcess().queues.extract(object)) waiters.mapped().WakeAll();
}

void AbandonFirstUses(const Process* process) {
  if (g_first_users == nullptr) return;
  std::erase_if(*g_first_users, [process](const auto& entry) {
    return entry.second->machine->process() == process;
  });
}

}  // namespace sim::threads
