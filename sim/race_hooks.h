// Part of Raftlab, under the MIT License (see LICENSE).
//
// The framework tells the race detector (races/detector.h) about its own synchronisation. A solution
// needs none of this: it uses sim::Mutex, sim::Channel or std::atomic.

#ifndef RAFTLAB_SIM_RACE_HOOKS_H_
#define RAFTLAB_SIM_RACE_HOOKS_H_

namespace sim::races {

// The calling fiber's past comes before the future of each fiber that later acquires the object.
void Release(const void* object);
void Acquire(const void* object);

// While this object lives, the detector ignores the memory accesses of the calling fiber.
class Unwatched {
 public:
  Unwatched();
  ~Unwatched();
  Unwatched(const Unwatched&) = delete;
  Unwatched& operator=(const Unwatched&) = delete;
};

// A function of an object that several fibers may use without a lock. The calls order their callers.
class Section {
 public:
  explicit Section(const void* object);
  ~Section();
  Section(const Section&) = delete;
  Section& operator=(const Section&) = delete;

 private:
  const void* const object_;
  const Unwatched unwatched_;
};

}  // namespace sim::races

#ifdef __SANITIZE_THREAD__
#define SIM_IS_WATCHED 1
#elif defined(__has_feature)
#define SIM_IS_WATCHED __has_feature(thread_sanitizer)
#else
#define SIM_IS_WATCHED 0
#endif

// The system's libraries are not instrumented. So a watched source calls the detector's versions of
// these functions (races/runtime.cc). The assembler renames them, so each way of linking works.
#if SIM_IS_WATCHED
asm(R"(
.set memcpy, __tsan_memcpy
.set memmove, __tsan_memmove
.set memset, __tsan_memset
.set memcmp, __tsan_memcmp
.set __cxa_guard_acquire, __tsan_guard_acquire
.set __cxa_guard_release, __tsan_guard_release
.set __cxa_guard_abort, __tsan_guard_abort
.set pthread_once, __tsan_once
.set pthread_rwlock_rdlock, __tsan_read_lock
.set pthread_rwlock_wrlock, __tsan_write_lock
.set pthread_rwlock_tryrdlock, __tsan_try_read_lock
.set pthread_rwlock_trywrlock, __tsan_try_write_lock
.set pthread_rwlock_unlock, __tsan_unlock
.set _ZSt29_Rb_tree_insert_and_rebalancebPSt18_Rb_tree_node_baseS0_RS_, __tsan_tree_insert
.set _ZSt28_Rb_tree_rebalance_for_erasePSt18_Rb_tree_node_baseRS_, __tsan_tree_erase
)");
#endif

#endif  // RAFTLAB_SIM_RACE_HOOKS_H_
