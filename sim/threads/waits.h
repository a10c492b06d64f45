// Part of Raftlab, under the MIT License (see LICENSE).
//
// All waits of a thread besides those for a lock: futexes, semaphores, barriers, first uses and spins.
// libstdc++ builds its futures, semaphores, latches, barriers and atomic waits on futexes.

#ifndef RAFTLAB_SIM_THREADS_WAITS_H_
#define RAFTLAB_SIM_THREADS_WAITS_H_

#include <cstdint>
#include <ctime>
#include <semaphore.h>

#include "sim/fiber.h"

namespace sim::threads {

struct Process;

// A deadline is a time of the machine, kNever, or this.
inline constexpr Nanos kOnlyTry = -1;
// Null means kNever.
Nanos DeadlineAt(clockid_t clock, const timespec* time);
// Returns 0 after a wake-up, and otherwise EBUSY or ETIMEDOUT.
int Await(WaitQueue* queue, WaitKind kind, Nanos deadline);

// A value that a thread has read from an atomic variable.
struct Look {
  const void* at = nullptr;
  size_t bytes = 0;
  __uint128_t value = 0;
};

// A thread may wait in a loop. Then it gets short sleeps, so that other threads and the clock go on.
struct Spinning {
  Look last;
  Nanos looked_at = 0;
  int looks = 0;  // at that time
  Nanos yielded_at = 0;
  int yields = 0;  // in a row
};
void BeforeLook(const void* atomic, size_t bytes);
void BeforeClockRead();
void YieldThread();

// A thread in a futex.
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

// Only one thread at a time may initialise a static variable, or run the function of a once_flag.
void BeginFirstUse(const void* object);
void EndFirstUse(const void* object);
void AbandonFirstUses(const Process* process);

// Fails the run if the calling fiber is about to wait inside of Abseil (abseil.cc).
void RefuseWaitOfAbseil();

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_WAITS_H_
