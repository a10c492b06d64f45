// Part of Raftlab, under the MIT License (see LICENSE).
//
// Interposes the thread functions of libc and libstdc++: each function here has the symbol of the
// original, and the linker finds this definition first. Outside of a run, it forwards to the
// original.

#include <cerrno>
#include <cstdio>
#include <sched.h>
#include <string>
#include <sys/syscall.h>
#include <system_error>
#include <thread>
#include <unistd.h>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/races/detector.h"
#include "sim/real.h"
#include "sim/rules.h"
#include "sim/system_random.h"
#include "sim/threads/thread.h"

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and lists

// Defines Our_NAME with the symbol NAME. A definition under the C++ name would have to match the
// system's declaration, which differs between versions of glibc.
#define SIM_DEFINE(Result, name, parameters) \
  Result Our_##name parameters asm(#name);   \
  Result Our_##name parameters

// Interposes `name`. If `condition` holds, the call returns the expression in the macro's last
// arguments. Otherwise it forwards to the original.
#define SIM_REPLACE_IF(condition, Result, name, parameters, arguments, ...) \
  SIM_DEFINE(Result, name, parameters) {                                    \
    if (!(condition)) return SIM_REAL_LIKE(Our_##name, name) arguments;     \
    const Entry entry;                                                      \
    const races::Uninstrumented unwatched;                                  \
    return __VA_ARGS__;                                                     \
  }
#define SIM_REPLACE(...) SIM_REPLACE_IF(Self() != nullptr, int, __VA_ARGS__)
// For functions that never wait. They need no fiber, so a test's callback may call them, too.
#define SIM_REPLACE_IN_WORLD(...) SIM_REPLACE_IF(InWorld(), int, __VA_ARGS__)

// Interposes the four POSIX forms of a wait, as in pthread_mutex_lock, _trylock, _timedlock and
// _clocklock.
#define SIM_REPLACE_WAITS(prefix, verb, Type, wait)                                 \
  SIM_REPLACE(prefix##verb, (Type * object), (object), wait(object, kNever))        \
  SIM_REPLACE(prefix##try##verb, (Type * object), (object), wait(object, kOnlyTry)) \
  SIM_REPLACE(prefix##timed##verb, (Type * object, Time time), (object, time),      \
              wait(object, DeadlineAt(CLOCK_REALTIME, time)))                       \
  SIM_REPLACE(prefix##clock##verb, (Type * object, clockid_t clock, Time time),     \
              (object, clock, time), wait(object, DeadlineAt(clock, time)))

// In a run, an ignored function succeeds without an effect, and a refused one fails the run. Three
// integer parameters are enough to forward the arguments of each.
#define SIM_IGNORE(name) SIM_REPLACE(name, (long a, long b, long c), (a, b, c), 0)
#define SIM_REFUSE(name) SIM_REPLACE(name, (long a, long b, long c), (a, b, c), Refuse(#name), 0)

// NOLINTEND(bugprone-macro-parentheses)

namespace sim::threads {
namespace {

using Time = const timespec*;

constexpr int kProcessors = 4;
bool g_has_early_thread = false;

int LockForWriting(const volatile void* lock, Nanos deadline) {
  return Lock::At(lock).Take(deadline);
}
int LockForReading(const void* lock, Nanos deadline) { return Lock::At(lock).Share(deadline); }

// pthread_cond_timedwait uses the clock of the condition's attributes, which no public function
// returns. But the virtual monotonic and real-time clocks are decades apart, so the deadline shows
// its clock.
clockid_t ClockOf(Time time) {
  return time->tv_sec < absl::ToUnixSeconds(WorldEpoch()) / 2 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
}

bool HasVirtualProcessors() { return InWorld() || AgeOfLoading().has_value(); }

int GetProcessors(size_t bytes, cpu_set_t* set) {
  CPU_ZERO_S(bytes, set);
  for (int processor = 0; processor < kProcessors; ++processor) CPU_SET_S(processor, bytes, set);
  return 0;
}

// Only the calling thread learns the address of its stack. All stacks have the same size.
int GetAttributes(pthread_t id, pthread_attr_t* attributes) {
  if (const int error = pthread_attr_init(attributes)) return error;
  if (id != Self()->thread->id) return pthread_attr_setstacksize(attributes, StackBytes());
  return pthread_attr_setstack(attributes, Self()->stack, StackBytes());
}

[[noreturn]] void Refuse(const std::string& function) {
  Failure failure =
      FailureOf(run_rules::kInterface, "the simulator does not support " + function + "()",
                {.advice = "docs/world.md lists the limits of threads."});
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

// The signal 0 only asks whether the thread exists.
int SendSignal(int number) {
  if (number != 0) Refuse("pthread_kill");
  return 0;
}

// Without pthread_cond_clockwait, libstdc++ converts a deadline to the system's clock. For
// steady_clock::time_point::max(), this sum overflows to a date in the 18th century. No program means it.
Nanos DeadlineOfCondition(Time time) {
  const bool has_overflowed = time->tv_sec > -9'000'000'000 && time->tv_sec < -8'000'000'000;
  return has_overflowed ? kNever : DeadlineAt(ClockOf(time), time);
}

int InitBarrier(const void* barrier, unsigned size) {
  OwnProcess().barriers[barrier].size = size;
  return size > 0 ? 0 : EINVAL;
}

int SetName(pthread_t id, const char* name) {
  if (id == Self()->thread->id) Self()->name = std::string_view(name).substr(0, kLongestName);
  return 0;
}

int GetPriority(int* policy, sched_param* priority) {
  RefuseWaitOfAbseil();  // Abseil asks for the priority just before it blocks
  *policy = SCHED_OTHER;
  *priority = {};
  return 0;
}

// __cxa_guard_acquire: returns 1 if the caller must initialise the function-local static. C++
// orders that initialisation before each use, so the race detector ignores its accesses.
int BeginStatic(const char* guard) {
  BeginFirstUse(guard);
  const bool is_initialised = *guard != 0;
  if (is_initialised) {
    EndFirstUse(guard);
    return 0;
  }
  races::Ignore(+1);
  return 1;
}

void EndStatic(char* guard, char is_done) {
  *guard = is_done;
  races::Ignore(-1);
  EndFirstUse(guard);
}

}  // namespace

bool HasEarlyThread() { return g_has_early_thread; }

// ---- Threads. ----

SIM_DEFINE(int, pthread_create,
           (pthread_t * id, const pthread_attr_t* attributes, void* (*body)(void*),
            void* argument)) {
  if (!InWorld()) {
    if (AgeOfLoading().has_value()) g_has_early_thread = true;
    return SIM_REAL(pthread_create)(id, attributes, body, argument);
  }
  SIM_REQUIRE(Self() != nullptr,
              "only a fiber can start a thread, and not the initialiser of a global variable");
  const Entry entry;
  const races::Uninstrumented unwatched;
  return Create(id, attributes, body, argument);
}

SIM_DEFINE(void, pthread_exit, (void* result)) {
  if (Self() != nullptr) Exit(result);
  SIM_REAL(pthread_exit)(result);
}

SIM_REPLACE(pthread_join, (pthread_t id, void** result), (id, result), Join(id, result, kNever))
SIM_REPLACE(pthread_tryjoin_np, (pthread_t id, void** result), (id, result),
            Join(id, result, kOnlyTry))
SIM_REPLACE(pthread_timedjoin_np, (pthread_t id, void** result, Time time), (id, result, time),
            Join(id, result, DeadlineAt(CLOCK_REALTIME, time)))
SIM_REPLACE(pthread_clockjoin_np, (pthread_t id, void** result, clockid_t clock, Time time),
            (id, result, clock, time), Join(id, result, DeadlineAt(clock, time)))
SIM_REPLACE(pthread_detach, (pthread_t id), (id), Detach(id))
SIM_REPLACE_IF(Self() != nullptr, pthread_t, pthread_self, (), (), Self()->thread->id)
SIM_REPLACE(sched_yield, (), (), YieldThread(), 0)
SIM_REPLACE_IF(HasVirtualProcessors(), int, get_nprocs, (), (), kProcessors)
SIM_REPLACE_IF(HasVirtualProcessors(), int, get_nprocs_conf, (), (), kProcessors)
// The judge needs the real answers, to stay on the processor of its isolated servers.
SIM_REPLACE_IF(IsOnNode(), int, sched_getcpu, (), (), 0)
SIM_REPLACE_IF(IsOnNode(), int, sched_getaffinity, (pid_t id, size_t bytes, cpu_set_t* set),
               (id, bytes, set), GetProcessors(bytes, set))

// A sanitizer calls sysconf during its own start, when dlsym is not safe yet. So this function
// forwards to glibc's alias __sysconf.
extern "C" long __sysconf(int name) noexcept;  // NOLINT(bugprone-reserved-identifier)
[[gnu::no_sanitize_address]] long OurSysconf(int name) asm("sysconf");
long OurSysconf(int name) {
  const bool counts_processors = name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF;
  return counts_processors && HasVirtualProcessors() ? kProcessors : __sysconf(name);
}

// glibc treats a pthread_t as a pointer, and our ids are plain numbers. So each function that takes
// an id must be interposed, or it would crash.
SIM_REPLACE(pthread_setname_np, (pthread_t id, const char* name), (id, name), SetName(id, name))
SIM_REPLACE(pthread_getname_np, (pthread_t id, char* name, size_t bytes), (id, name, bytes),
            std::snprintf(name, bytes, "thread"), 0)
SIM_REPLACE(pthread_getschedparam, (pthread_t id, int* policy, sched_param* priority),
            (id, policy, priority), GetPriority(policy, priority))
SIM_IGNORE(pthread_setschedparam)
SIM_IGNORE(pthread_setschedprio)
SIM_IGNORE(pthread_setaffinity_np)
SIM_REPLACE(pthread_getaffinity_np, (pthread_t id, size_t bytes, cpu_set_t* set), (id, bytes, set),
            GetProcessors(bytes, set))
SIM_REPLACE(pthread_getattr_np, (pthread_t id, pthread_attr_t* attributes), (id, attributes),
            GetAttributes(id, attributes))
SIM_REPLACE(pthread_getcpuclockid, (pthread_t id, clockid_t* clock), (id, clock),
            *clock = CLOCK_THREAD_CPUTIME_ID, 0)
SIM_REPLACE(pthread_kill, (pthread_t id, int number), (id, number), SendSignal(number))
SIM_REFUSE(pthread_cancel)
SIM_REFUSE(pthread_sigqueue)

// These would block or start a real thread.
SIM_REFUSE(thrd_create)
SIM_REFUSE(thrd_sleep)
SIM_REFUSE(cnd_wait)
SIM_REFUSE(cnd_timedwait)
SIM_REFUSE(sigwait)
SIM_REFUSE(sigtimedwait)
SIM_REFUSE(sigsuspend)

// ---- Locks and conditions. ----

SIM_REPLACE_WAITS(pthread_mutex_, lock, pthread_mutex_t, LockMutex)
SIM_REPLACE(pthread_mutex_unlock, (pthread_mutex_t * mutex), (mutex), UnlockMutex(mutex))
SIM_REPLACE_WAITS(pthread_rwlock_, rdlock, pthread_rwlock_t, LockForReading)
SIM_REPLACE_WAITS(pthread_rwlock_, wrlock, pthread_rwlock_t, LockForWriting)
SIM_REPLACE(pthread_rwlock_unlock, (pthread_rwlock_t * lock), (lock), Lock::At(lock).Give())
SIM_REPLACE(pthread_spin_lock, (pthread_spinlock_t * lock), (lock), LockForWriting(lock, kNever))
SIM_REPLACE(pthread_spin_trylock, (pthread_spinlock_t * lock), (lock),
            LockForWriting(lock, kOnlyTry))
SIM_REPLACE(pthread_spin_unlock, (pthread_spinlock_t * lock), (lock), Lock::At(lock).Give())

SIM_REPLACE(pthread_cond_wait, (pthread_cond_t * condition, pthread_mutex_t* mutex),
            (condition, mutex), Lock::At(mutex).Wait(&ConditionAt(condition), kNever))
SIM_REPLACE(pthread_cond_timedwait, (pthread_cond_t * condition, pthread_mutex_t* mutex, Time time),
            (condition, mutex, time),
            Lock::At(mutex).Wait(&ConditionAt(condition), DeadlineOfCondition(time)))
SIM_REPLACE(pthread_cond_clockwait,
            (pthread_cond_t * condition, pthread_mutex_t* mutex, clockid_t clock, Time time),
            (condition, mutex, clock, time),
            Lock::At(mutex).Wait(&ConditionAt(condition), DeadlineAt(clock, time)))
SIM_REPLACE_IN_WORLD(pthread_cond_signal, (pthread_cond_t * condition), (condition),
                     ConditionAt(condition).WakeOne(), 0)
SIM_REPLACE_IN_WORLD(pthread_cond_broadcast, (pthread_cond_t * condition), (condition),
                     ConditionAt(condition).WakeAll(), 0)
SIM_REPLACE_IN_WORLD(pthread_cond_destroy, (pthread_cond_t * condition), (condition),
                     OwnProcess().conditions.erase(condition), 0)

// ---- Other waits. ----

SIM_REPLACE_WAITS(sem_, wait, sem_t, TakeSemaphore)
SIM_REPLACE_IN_WORLD(sem_post, (sem_t * semaphore), (semaphore), GiveSemaphore(semaphore))
SIM_REPLACE(pthread_barrier_init, (void* barrier, const void* attributes, unsigned size),
            (barrier, attributes, size), InitBarrier(barrier, size))
SIM_REPLACE(pthread_barrier_wait, (void* barrier), (barrier), PassBarrier(barrier))
SIM_IGNORE(pthread_barrier_destroy)

// libstdc++ reaches futexes through the variadic syscall(). Any other system call is forwarded,
// with all six possible arguments.
SIM_REPLACE_IF(number == SYS_futex && InWorld(), long, syscall,
               (long number, int* word, long operation, long value, Time time, long fifth,
                long sixth),
               (number, word, operation, value, time, fifth, sixth),
               Futex(word, static_cast<int>(operation), static_cast<int>(value), time))

// std::async runs its whole task inside of pthread_once. So `function` may wait, and the race
// detector must see it, which rules out SIM_REPLACE.
SIM_DEFINE(int, pthread_once, (pthread_once_t * once, void (*function)())) {
  constexpr int kDone = 2;  // as in glibc
  if (Self() == nullptr) return SIM_REAL(pthread_once)(once, function);
  const Module* const owner = ModuleOf(once);
  if (owner != nullptr && owner->is_runtime) return SIM_REAL(pthread_once)(once, function);
  BeginFirstUse(once);
  const absl::Cleanup end = [once] { EndFirstUse(once); };
  races::Acquire(once);
  if (*once == kDone) return 0;
  const absl::Cleanup release = [once] { races::Release(once); };
  function();
  *once = kDone;
  return 0;
}

SIM_REPLACE(__cxa_guard_acquire, (char* guard), (guard), BeginStatic(guard))
SIM_REPLACE_IF(Self() != nullptr, void, __cxa_guard_release, (char* guard), (guard),
               EndStatic(guard, 1))
SIM_REPLACE_IF(Self() != nullptr, void, __cxa_guard_abort, (char* guard), (guard),
               EndStatic(guard, 0))

// ---- A thread's own variables. ----

SIM_REPLACE(__cxa_thread_atexit, (Destructor destroy, void* object, void* owner),
            (destroy, object, owner), Self()->thread->storage->AtExit(destroy, object), 0)
SIM_REPLACE(pthread_setspecific, (pthread_key_t key, const void* value), (key, value),
            Self()->thread->storage->SetKey(key, value))

SIM_DEFINE(int, pthread_key_create, (pthread_key_t * key, Destructor destroy)) {
  const int error = SIM_REAL(pthread_key_create)(key, destroy);
  if (error == 0) Storage::NoteNewKey(*key, destroy);
  return error;
}

SIM_DEFINE(int, pthread_key_delete, (pthread_key_t key)) {
  const int error = SIM_REAL(pthread_key_delete)(key);
  if (error == 0) Storage::NoteDeletedKey(key);
  return error;
}

}  // namespace sim::threads

// The function in libstdc++ has no frame pointer, which would hide the line that starts the thread.
void std::thread::_M_start_thread(_State_ptr state, void (* /*unused*/)()) {
  const sim::Entry entry;
  const auto run = [](void* own) -> void* {
    _State_ptr(static_cast<_State*>(own))->_M_run();
    return nullptr;
  };
  if (const int error =
          sim::threads::Our_pthread_create(&_M_id._M_thread, nullptr, run, state.get()))
    throw system_error(error, generic_category());
  [[maybe_unused]] const _State* const owned_by_thread = state.release();
}
