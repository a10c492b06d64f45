// Part of Raftlab, under the MIT License (see LICENSE).
//
// A contended absl::Mutex reads the cycle counter and uses tables of the whole process, so a fiber
// must never wait inside of Abseil. Instrumented code calls these wrappers in place of Abseil's
// functions (sim/race_hooks.h). A wrapper first takes a simulated lock for the same address, so
// Abseil's own lock is always free. Abseil's other waits fail the run with an explanation.

#include <utility>

#include "absl/base/internal/thread_identity.h"
#include "absl/synchronization/mutex.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/threads/thread.h"

#pragma GCC diagnostic ignored "-Wdeprecated-declarations"  // later versions prefer other names

namespace sim::threads {
namespace {

// Takes the simulated lock that guards `mutex`. Returns false if a try-lock finds it busy.
[[gnu::always_inline]] inline bool TakeOurs(absl::Mutex* mutex, int (Lock::*take)(Nanos),
                                            Nanos deadline) {
  if (Self() == nullptr) return true;
  const Entry entry;
  const races::Uninstrumented unwatched;
  return (Lock::At(mutex).*take)(deadline) == 0;
}

void GiveOurs(absl::Mutex* mutex) {
  const races::Uninstrumented unwatched;
  // LockWhen has no wrapper, so a fiber may hold Abseil's lock without the simulated one.
  if (Self() != nullptr && Lock::At(mutex).is_mine()) Lock::At(mutex).Give();
}

}  // namespace

void RefuseWaitOfAbseil() {
  const auto* const identity = absl::base_internal::CurrentThreadIdentityIfPresent();
  if (identity == nullptr || identity->per_thread_synch.waitp == nullptr) return;
  Failure failure = FailureOf(run_rules::kInterface,
                              "a run cannot wait inside absl::Mutex, as Await, LockWhen, "
                              "absl::CondVar and absl::Notification do",
                              {.advice = "Use std::mutex and std::condition_variable."});
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

extern "C" {

void __sim_absl_lock(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  if (TakeOurs(mutex, &Lock::Take, kNever)) mutex->Lock();
}
void __sim_absl_lock_shared(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  if (TakeOurs(mutex, &Lock::Share, kNever)) mutex->ReaderLock();
}
bool __sim_absl_try_lock(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  return TakeOurs(mutex, &Lock::Take, kOnlyTry) && mutex->TryLock();
}
bool __sim_absl_try_lock_shared(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  return TakeOurs(mutex, &Lock::Share, kOnlyTry) && mutex->ReaderTryLock();
}
void __sim_absl_unlock(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  mutex->Unlock();
  GiveOurs(mutex);
}
void __sim_absl_unlock_shared(absl::Mutex* mutex) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  mutex->ReaderUnlock();
  GiveOurs(mutex);
}

// With a sanitizer or without NDEBUG, newer headers leave Mutex::Dtor to the library. A library that was
// built with NDEBUG, as conda-forge's is, does not have it. There, the function does nothing.
void __sim_absl_destroy(absl::Mutex* /*mutex*/) {}

}  // extern "C"

// Makes Mutex::Dtor a weak alias of that function. A mangled name contains the length of Abseil's
// inline namespace, which the preprocessor cannot compute. So there is an alias for each usual
// length.
#if ABSL_OPTION_USE_INLINE_NAMESPACE
#define SIM_DTOR \
  "_ZN4absl\\length\\()" ABSL_INTERNAL_TOKEN_STR(ABSL_OPTION_INLINE_NAMESPACE_NAME) "5Mutex4DtorE" \
                                                                                    "v"
asm(".irp length, 7, 8, 12\n.weak " SIM_DTOR "\n.set " SIM_DTOR ", __sim_absl_destroy\n.endr");
#endif

}  // namespace sim::threads
