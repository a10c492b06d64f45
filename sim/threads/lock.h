// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each kind of standard mutex is a sim::Mutex, plus recursion, shared locking and timeouts. So
// scheduling, preemption points and the detection of races and deadlocks are the same for both. The
// functions return 0, or a POSIX error number.

#ifndef RAFTLAB_SIM_THREADS_LOCK_H_
#define RAFTLAB_SIM_THREADS_LOCK_H_

#include <pthread.h>
#include <vector>

#include "sim/mutex.h"

namespace sim::threads {

class Lock {
 public:
  // The simulated lock for the program's mutex at this address. The first use creates it.
  static Lock& At(const volatile void* object);

  // Take locks exclusively, and Share for reading. A deadline is a time of the machine, kNever or
  // kOnlyTry (waits.h).
  int Take(Nanos deadline) { return Take(/*is_shared=*/false, deadline); }
  int Share(Nanos deadline) { return Take(/*is_shared=*/true, deadline); }
  // A further lock of a recursive mutex. REQUIRES: is_mine().
  int TakeAgain();
  // Unlocks, in whichever mode the calling fiber holds the lock.
  int Give();
  // As pthread_cond_timedwait: unlocks, waits for the condition, and locks again.
  int Wait(CondVar* condition, Nanos deadline);
  bool is_mine() const;

 private:
  int Take(bool is_shared, Nanos deadline);
  int AwaitChange(Nanos deadline, Place place);

  Mutex mutex_;
  int depth_ = 0;  // recursive locks beyond the first
  std::vector<const Fiber*> readers_;
  WaitQueue changed_;  // timed waiters, and writers that wait for readers
};

int LockMutex(pthread_mutex_t* mutex, Nanos deadline);
int UnlockMutex(pthread_mutex_t* mutex);
CondVar& ConditionAt(const pthread_cond_t* condition);

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_LOCK_H_
