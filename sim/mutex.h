// Part of Raftlab, under the MIT License (see LICENSE).
//
// sim::Mutex and sim::CondVar work like std::mutex and std::condition_variable. You may use both kinds.
//
//   class Counter {
//    public:
//     void Add(int n) {
//       sim::MutexLock lock(&mu_);
//       count_ += n;
//       changed_.WakeAll();
//     }
//     void AwaitAtLeast(int n) {
//       sim::MutexLock lock(&mu_);
//       changed_.Wait(&mu_, [&] { return count_ >= n; });
//     }
//
//    private:
//     sim::Mutex mu_;
//     sim::CondVar changed_;
//     int count_ ABSL_GUARDED_BY(mu_) = 0;
//   };
//
// Fiber rules. A mutex belongs to the fiber that locked it, and is not recursive. A second lock by
// the same fiber is reported as a deadlock. So is a cycle of fibers that wait for each other.
//
// Other fibers may run at every lock and every unlock. Check a condition again if you saw it under
// an earlier lock. A value that you computed under a lock may be out of date after the unlock.
// Never hold a mutex across a remote call or a channel's Send: the fiber that would let you
// continue may need the mutex.
//
// With clang, -Wthread-safety checks the ABSL_GUARDED_BY annotations at compile time.

#ifndef RAFTLAB_SIM_MUTEX_H_
#define RAFTLAB_SIM_MUTEX_H_

#include <concepts>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "sim/fiber.h"

namespace sim {

namespace threads {
class Lock;
}

class ABSL_LOCKABLE Mutex {
 public:
  Mutex() = default;
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;

  // Waits until the mutex is free and takes it. The arguments name the caller for reports.
  void Lock(const char* file = __builtin_FILE(), int line = __builtin_LINE())
      ABSL_EXCLUSIVE_LOCK_FUNCTION();
  void Unlock() ABSL_UNLOCK_FUNCTION();
  // Takes the mutex if it is free; never waits.
  bool TryLock(const char* file = __builtin_FILE(), int line = __builtin_LINE())
      ABSL_EXCLUSIVE_TRYLOCK_FUNCTION(true);
  // Fails the run with a contract violation unless the calling fiber holds the mutex.
  void AssertHeld() const ABSL_ASSERT_EXCLUSIVE_LOCK();

  // Standard names, so that std::lock_guard and std::unique_lock work.
  void lock() ABSL_EXCLUSIVE_LOCK_FUNCTION() { Lock("(std::lock_guard or std::unique_lock)", 0); }
  void unlock() ABSL_UNLOCK_FUNCTION() { Unlock(); }
  bool try_lock() ABSL_EXCLUSIVE_TRYLOCK_FUNCTION(true) { return TryLock(); }

  // For reports: the fiber that holds the mutex, and the place where it was locked.
  const Fiber* holder() const { return holder_; }
  Place held_at() const { return held_at_; }

 private:
  friend class CondVar;
  friend class threads::Lock;

  void AwaitFree(Fiber* self, Place place);
  void Take(Fiber* self, Place place);
  // Unlocks, but lets no other fiber run. So a CondVar's wait begins before any other fiber runs.
  void Release() ABSL_UNLOCK_FUNCTION() ABSL_NO_THREAD_SAFETY_ANALYSIS;
  void CheckNoCircle(const Fiber* self, Place place) const;

  Fiber* holder_ = nullptr;
  Place held_at_;
  WaitQueue waiters_;
};

// Holds a mutex until the end of a block.
class ABSL_SCOPED_LOCKABLE MutexLock {
 public:
  [[nodiscard("an unnamed lock is released immediately; write `sim::MutexLock lock(&mutex);`")]]  //
  explicit MutexLock(Mutex* mutex, const char* file = __builtin_FILE(), int line = __builtin_LINE())
      ABSL_EXCLUSIVE_LOCK_FUNCTION(mutex)
      : mutex_(mutex) {
    mutex_->Lock(file, line);
  }
  ~MutexLock() ABSL_UNLOCK_FUNCTION() { mutex_->Unlock(); }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

 private:
  Mutex* mutex_;
};

// Lets fibers wait until guarded data changes. A woken fiber holds the mutex again, but must check
// the data again: another fiber may have run first. The predicate overload does this.
class CondVar {
 public:
  CondVar() = default;
  CondVar(const CondVar&) = delete;
  CondVar& operator=(const CondVar&) = delete;

  // Unlocks the mutex, waits for a wake-up, locks the mutex.
  void Wait(Mutex* mutex, const char* file = __builtin_FILE(), int line = __builtin_LINE())
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex);
  // Like Wait, but waits at most `timeout`. Returns false on timeout.
  [[gnu::always_inline]] bool WaitFor(Mutex* mutex, absl::Duration timeout,
                                      const char* file = __builtin_FILE(),
                                      int line = __builtin_LINE())
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    return WaitAtMost(mutex, timeout, {file, line});
  }
  // Waits until `predicate()`, which is called with the mutex held.
  template <class Predicate>
  requires std::predicate<Predicate&>
  void Wait(Mutex* mutex, Predicate predicate, const char* file = __builtin_FILE(),
            int line = __builtin_LINE()) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex)
      ABSL_NO_THREAD_SAFETY_ANALYSIS {  // the predicate may use another name for the mutex
    while (!predicate()) Wait(mutex, file, line);
  }

  void WakeOne();
  void WakeAll();

 private:
  bool WaitAtMost(Mutex* mutex, const absl::Duration& timeout, Place place)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex);

  WaitQueue waiters_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_MUTEX_H_
