// Part of Raftlab, under the MIT License (see LICENSE).
//
// The framework tells the race detector (races/detector.h) about its own synchronisation. A solution
// needs none of this: it uses sim::Mutex, sim::Channel or std::atomic.

#ifndef RAFTLAB_SIM_RACE_HOOKS_H_
#define RAFTLAB_SIM_RACE_HOOKS_H_

#include <cstddef>

#include "absl/base/config.h"

namespace sim::races {

// The calling fiber's past comes before the future of each fiber that later acquires the object.
void Release(const void* object);
void Acquire(const void* object);

// The caller reads the object through code that the detector does not see.
void Read(const volatile void* object, size_t bytes);

// While this object lives, the detector ignores the memory accesses of the calling fiber.
class Uninstrumented {
 public:
  Uninstrumented();
  ~Uninstrumented();
  Uninstrumented(const Uninstrumented&) = delete;
  Uninstrumented& operator=(const Uninstrumented&) = delete;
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
  const Uninstrumented uninstrumented_;
};

}  // namespace sim::races

#ifdef __SANITIZE_THREAD__
#define SIM_IS_INSTRUMENTED 1
#elif defined(__has_feature)
#define SIM_IS_INSTRUMENTED __has_feature(thread_sanitizer)
#else
#define SIM_IS_INSTRUMENTED 0
#endif

// The system's libraries are not instrumented. So an instrumented source calls the detector's versions of
// these functions (races/runtime.cc). The assembler renames them, so each way of linking works.
#if SIM_IS_INSTRUMENTED
asm(R"(
.set memcpy, __tsan_memcpy
.set memmove, __tsan_memmove
.set memset, __tsan_memset
.set memcmp, __tsan_memcmp
.set _ZSt18_Rb_tree_incrementPSt18_Rb_tree_node_base, __tsan_tree_next
.set _ZSt18_Rb_tree_incrementPKSt18_Rb_tree_node_base, __tsan_tree_next
.set _ZSt18_Rb_tree_decrementPSt18_Rb_tree_node_base, __tsan_tree_previous
.set _ZSt18_Rb_tree_decrementPKSt18_Rb_tree_node_base, __tsan_tree_previous
.set _ZSt29_Rb_tree_insert_and_rebalancebPSt18_Rb_tree_node_baseS0_RS_, __tsan_tree_insert
.set _ZSt28_Rb_tree_rebalance_for_erasePSt18_Rb_tree_node_baseRS_, __tsan_tree_erase
)");

// The same for absl::Mutex (threads/abseil.cc), with its names in old and in new versions. A symbol has
// the length of Abseil's namespace, so the macro covers all usual lengths.
#if ABSL_OPTION_USE_INLINE_NAMESPACE
#define SIM_ABSEIL_VERSION "\\length\\()" ABSL_INTERNAL_TOKEN_STR(ABSL_OPTION_INLINE_NAMESPACE_NAME)
#else
#define SIM_ABSEIL_VERSION
#endif
#define SIM_RENAME(old_name, length, name)                                    \
  ".set _ZN4absl" SIM_ABSEIL_VERSION "5Mutex" old_name "Ev, __sim_absl_" name \
  "\n"                                                                        \
  ".set _ZN4absl" SIM_ABSEIL_VERSION "5Mutex" length name "Ev, __sim_absl_" name "\n"
// clang-format off
asm(".irp length, 7, 8, 12\n"
    SIM_RENAME("4Lock", "4", "lock")
    SIM_RENAME("6Unlock", "6", "unlock")
    SIM_RENAME("7TryLock", "8", "try_lock")
    SIM_RENAME("10ReaderLock", "11", "lock_shared")
    SIM_RENAME("12ReaderUnlock", "13", "unlock_shared")
    SIM_RENAME("13ReaderTryLock", "15", "try_lock_shared")
    ".endr");
// clang-format on
#undef SIM_RENAME
#undef SIM_ABSEIL_VERSION
#endif

#endif  // RAFTLAB_SIM_RACE_HOOKS_H_
