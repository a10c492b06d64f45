// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each kind of standard mutex is a sim::Mutex with some additions. So strategies, windows, races and
// deadlocks are the same for both. The functions return 0, or the error of POSIX.

#ifndef RAFTLAB_SIM_THREADS_LOCK_H_
#define RAFTLAB_SIM_THREADS_LOCK_H_

#include <pthread.h>
#include <vector>

#include "sim/mutex.h"

namespace sim::threads {

class Lock {
 public:
  // The lock that stands for the program's object.
  static Lock& At(const volatile void* object);

  // waits.h explains deadlines.
  int Take(Nanos deadline) { return Take(/*is_shared=*/false, deadline); }
  int Share(Nanos deadline) { return Take(/*is_shared=*/true, deadline); }
  // A further lock of a recursive mutex. REQUIRES: is_mine().
  int TakeAgain();
  int Give();
  int Wait(CondVar* condition, Nanos deadline);
  bool is_mine() const;

 private:
  int Take(bool is_shared, Nanos deadline);
  int AwaitChange(Nanos deadline, Place place);

  Mutex mutex_;
  int depth_ = 0;  // further locks
  std::vector<const Fiber*> readers_;
  WaitQueue changed_;  // for all waits that a sim::Mutex does not have
};

int LockMutex(pthread_mutex_t* mutex, Nanos deadline);
int UnlockMutex(pthread_mutex_t* mutex);
CondVar& ConditionAt(const pthread_cond_t* condition);

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_LOCK_H_
