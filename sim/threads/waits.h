// Part of Raftlab, under the MIT License (see LICENSE).
//
// All waits of a thread besides those for a lock: futexes, semaphores, barriers, static
// initialisation and busy-waiting. libstdc++ builds its futures, semaphores, latches, barriers and
// atomic waits on futexes.

#ifndef RAFTLAB_SIM_THREADS_WAITS_H_
#define RAFTLAB_SIM_THREADS_WAITS_H_

#include <cstdint>
#include <ctime>
#include <semaphore.h>

#include "sim/fiber.h"

namespace sim::threads {

struct Process;

// A deadline is a time of the machine, kNever, or kOnlyTry for a call that must not wait, such as
// try_lock.
inline constexpr Nanos kOnlyTry = -1;
// Converts an absolute POSIX timeout to a deadline. Without a timeout, returns kNever.
Nanos DeadlineAt(clockid_t clock, const timespec* time);
// Returns 0 after a wake-up, and otherwise EBUSY or ETIMEDOUT.
int Await(WaitQueue* queue, WaitKind kind, Nanos deadline);

// A value that a thread has read from an atomic variable.
struct Look {
  const void* at = nullptr;
  size_t bytes = 0;
  __uint128_t value = 0;
};

// Detects busy-waiting: a loop that polls an atomic or the clock, or that yields. Fibers are not
// preempted, so such a loop would stop all other fibers and virtual time. After many polls, the
// fiber therefore gets short sleeps.
struct Spinning {
  Look last;
  Nanos looked_at = 0;
  int looks = 0;  // the number of polls at the virtual time `looked_at`
  Nanos yielded_at = 0;
  int yields = 0;  // in a row
};
// The three kinds of poll: an atomic load, a read of the clock, and sched_yield. Each may suspend
// the fiber.
void BeforeLook(const void* atomic, size_t bytes);
void BeforeClockRead();
void YieldThread();

// A thread that waits in FUTEX_WAIT.
struct Sleeper {
  const int* word;
  Look awaits;  // if set, only a change of this variable ends the wait
  WaitQueue queue = {};
};
// These three return -1 and set errno after an error.
int Futex(int* word, int operation, int value, const timespec* time);
int TakeSemaphore(sem_t* semaphore, Nanos deadline);
int GiveSemaphore(sem_t* semaphore);

struct Barrier {
  unsigned size = 0;
  unsigned arrived = 0;
  WaitQueue queue = {};
};
int PassBarrier(const void* object);

// A lock around static initialisation and std::call_once, keyed by the address of the guard or
// flag. BeginFirstUse waits while another fiber initialises the object.
void BeginFirstUse(const void* object);
void EndFirstUse(const void* object);
// Releases the locks of a machine that has crashed in the middle of an initialisation.
void AbandonFirstUses(const Process* process);

// Fails the run if the calling fiber is about to wait inside of Abseil (abseil.cc).
void RefuseWaitOfAbseil();

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_WAITS_H_
