// Part of Raftlab, under the MIT License (see LICENSE).
//
// Closes the program's access to the real world, or redirects it to the virtual one. Each function
// here has the name of a function in libc or libstdc++, and the linker finds this definition first.
// Outside of a world, it calls the real function. system_random.cc does the same for random numbers.
//
// Not covered: system calls without libc, and an absl::Mutex held across a wait. Such a mutex stops
// the program, and the watchdog reports it.

#include <algorithm>
#include <cstdlib>
#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <string>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "absl/base/config.h"
#include "absl/time/clock.h"
#include "sim/clock.h"
#include "sim/failure.h"
#include "sim/machine.h"
#include "sim/rules.h"
#include "sim/system_random.h"

namespace sim {
namespace {

constexpr Nanos kSecond = 1'000'000'000;
constexpr int64_t kEpochSeconds = 1'000'000'000;
constexpr int64_t kBootSeconds = 1'000;  // monotonic clocks begin with some uptime

bool g_in_world = false;
Nanos g_world_time = 0;

template <class Function>
Function* Real(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

Nanos VirtualNow() {
  const Machine* machine = Machine::Current();
  return machine != nullptr ? machine->clock() : g_world_time;
}

bool IsWallClock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
}

bool IsCpuClock(clockid_t clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

bool HasVirtualClocks() { return g_in_world || AgeOfLoading().has_value(); }

timespec VirtualTimespec(clockid_t clock) {
  NoteLookAtClock();
  const Nanos start = (IsWallClock(clock) ? kEpochSeconds : kBootSeconds) * kSecond;
  const Nanos now = start + VirtualNow() - AgeOfLoading().value_or(0) % start;
  timespec result;
  result.tv_sec = now / kSecond;
  result.tv_nsec = now % kSecond;
  return result;
}

void SleepVirtual(absl::Duration duration) {
  Machine* machine = Machine::Current();
  machine->SleepUntil(DeadlineAfter(machine->clock(), duration), WaitKind::kSleep,
                      {"(a standard sleep)", 0});
}

bool InFiber() { return g_in_world && CurrentFiber() != nullptr; }

// The judge's own fibers may wait for the files of isolated servers.
bool IsWaitOfProgram(bool has_files) {
  return InFiber() && (!has_files || Machine::Current()->id() != kJudge);
}

// A wait for no file is a sleep.
int WaitForFiles(const char* function, bool has_files, absl::Duration timeout) {
  if (has_files) {
    Failure failure = FailureOf(
        run_rules::kInterface,
        std::string("the program called ") + function +
            " to wait for a file or a socket: a run has none, because they do not follow virtual "
            "time. Use labrpc for messages");
    failure.backtrace = CaptureBacktrace();
    Fail(std::move(failure));
  }
  SleepVirtual(timeout);
  return 0;
}

// POSIX lets a wait for a condition end early without a reason. So a short sleep stands for it, and the
// caller looks at its condition again.
int WaitForCondition(pthread_mutex_t* mutex, clockid_t clock, const timespec& deadline) {
  const auto left = [&] {
    return absl::DurationFromTimespec(deadline) -
           absl::DurationFromTimespec(VirtualTimespec(clock));
  };
  pthread_mutex_unlock(mutex);
  SleepVirtual(std::clamp(left(), absl::ZeroDuration(), absl::Milliseconds(1)));
  pthread_mutex_lock(mutex);
  return left() > absl::ZeroDuration() ? 0 : ETIMEDOUT;
}

// A server must not end the program. The framework leaves the world before it ends a run.
void RefuseExit(const char* function) {
  if (!g_in_world) return;
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message = std::string("the program called ") + function +
                    " in the middle of the test; a server must not exit";
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

template <class Function>
[[noreturn]] void CallExit(const char* name, int status) {
  Real<Function>(name)(status);
  std::abort();  // not reached
}

}  // namespace

absl::Time WorldEpoch() { return absl::FromUnixSeconds(kEpochSeconds); }
void EnterWorld() { g_in_world = true; }
void LeaveWorld() { g_in_world = false; }
bool InWorld() { return g_in_world; }
void SetWorldTime(Nanos now) { g_world_time = now; }

}  // namespace sim

extern "C" {

int clock_gettime(clockid_t clock, timespec* out) noexcept {
  if (!sim::HasVirtualClocks() || sim::IsCpuClock(clock)) {
    static auto* real = sim::Real<int(clockid_t, timespec*)>("clock_gettime");
    return real(clock, out);
  }
  *out = sim::VirtualTimespec(clock);
  return 0;
}

#if __GLIBC_PREREQ(2, 31)
using SystemZone = void;
#else
using SystemZone = struct timezone;
#endif

int gettimeofday(timeval* out, SystemZone* zone) noexcept {
  if (!sim::HasVirtualClocks()) {
    static auto* real = sim::Real<int(timeval*, void*)>("gettimeofday");
    return real(out, zone);
  }
  const timespec now = sim::VirtualTimespec(CLOCK_REALTIME);
  out->tv_sec = now.tv_sec;
  out->tv_usec = now.tv_nsec / 1000;
  return 0;
}

time_t time(time_t* out) noexcept {
  timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (out != nullptr) *out = now.tv_sec;
  return now.tv_sec;
}

int timespec_get(timespec* out, int base) noexcept {
  return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, out) == 0 ? base : 0;
}

int nanosleep(const timespec* duration, timespec* left) {
  if (!sim::InFiber()) {
    static auto* real = sim::Real<int(const timespec*, timespec*)>("nanosleep");
    return real(duration, left);
  }
  sim::SleepVirtual(absl::DurationFromTimespec(*duration));
  return 0;
}

int clock_nanosleep(clockid_t clock, int flags, const timespec* duration, timespec* left) {
  if (!sim::InFiber()) {
    static auto* real =
        sim::Real<int(clockid_t, int, const timespec*, timespec*)>("clock_nanosleep");
    return real(clock, flags, duration, left);
  }
  absl::Duration wait = absl::DurationFromTimespec(*duration);
  if (flags == TIMER_ABSTIME) wait -= absl::DurationFromTimespec(sim::VirtualTimespec(clock));
  if (wait > absl::ZeroDuration()) sim::SleepVirtual(wait);
  return 0;
}

int usleep(useconds_t microseconds) {
  timespec duration;
  duration.tv_sec = microseconds / 1'000'000;
  duration.tv_nsec = static_cast<long>(microseconds % 1'000'000) * 1000;
  return nanosleep(&duration, nullptr);
}

unsigned sleep(unsigned seconds) {
  timespec duration;
  duration.tv_sec = seconds;
  duration.tv_nsec = 0;
  return nanosleep(&duration, &duration) == 0 ? 0 : static_cast<unsigned>(duration.tv_sec);
}

int poll(pollfd* files, nfds_t count, int millis) {
  if (!sim::IsWaitOfProgram(count > 0)) {
    static auto* real = sim::Real<int(pollfd*, nfds_t, int)>("poll");
    return real(files, count, millis);
  }
  return sim::WaitForFiles("poll()", count > 0,
                           millis < 0 ? absl::InfiniteDuration() : absl::Milliseconds(millis));
}

int select(int count, fd_set* reads, fd_set* writes, fd_set* errors, timeval* timeout) {
  const bool has_files = count > 0 && (reads != nullptr || writes != nullptr || errors != nullptr);
  if (!sim::IsWaitOfProgram(has_files)) {
    static auto* real = sim::Real<int(int, fd_set*, fd_set*, fd_set*, timeval*)>("select");
    return real(count, reads, writes, errors, timeout);
  }
  return sim::WaitForFiles("select()", has_files,
                           timeout == nullptr
                               ? absl::InfiniteDuration()
                               : absl::DurationFromTimeval(std::exchange(*timeout, {})));
}

int epoll_wait(int poller, epoll_event* events, int most, int millis) {
  if (sim::IsWaitOfProgram(true)) return sim::WaitForFiles("epoll_wait()", true, {});
  return epoll_pwait(poller, events, most, millis, nullptr);
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const timespec* deadline) {
  if (!sim::InFiber()) {
    // On x86-64, dlsym may find a version from before 2003.
    void* const versioned = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    using Wait = int(pthread_cond_t*, pthread_mutex_t*, const timespec*);
    Wait* const real = versioned != nullptr ? reinterpret_cast<Wait*>(versioned)
                                            : sim::Real<Wait>("pthread_cond_timedwait");
    return real(condition, mutex, deadline);
  }
  // The condition does not tell its clock. But the two virtual clocks are decades apart.
  return sim::WaitForCondition(
      mutex, deadline->tv_sec < sim::kEpochSeconds / 2 ? CLOCK_MONOTONIC : CLOCK_REALTIME,
      *deadline);
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* deadline) {
  if (sim::InFiber()) return sim::WaitForCondition(mutex, clock, *deadline);
  static auto* real = sim::Real<int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*)>(
      "pthread_cond_clockwait");
  return real(condition, mutex, clock, deadline);
}

int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*body)(void*),
                   void* argument) noexcept {
  if (!sim::g_in_world) {
    static auto* real = sim::Real<int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)>(
        "pthread_create");
    return real(thread, attributes, body, argument);
  }
  sim::Failure failure = sim::FailureOf(sim::run_rules::kInterface);
  failure.message =
      "a thread was created (std::thread, std::async or pthread_create): a run has one thread, so "
      "that it can be replayed. Use sim::Go, which starts a fiber";
  failure.backtrace = sim::CaptureBacktrace();
  sim::Fail(std::move(failure));
}

int pthread_mutex_trylock(pthread_mutex_t* mutex) noexcept {
  static auto* real = sim::Real<int(pthread_mutex_t*)>("pthread_mutex_trylock");
  const int error = real(mutex);
  if (error != 0 || !sim::InFiber()) return error;
  ++sim::CurrentFiber()->native_locks;
  sim::races::Acquire(mutex);
  return error;
}

int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  static auto* real = sim::Real<int(pthread_mutex_t*)>("pthread_mutex_lock");
  if (!sim::InFiber()) return real(mutex);
  if (pthread_mutex_trylock(mutex) == 0) return 0;
  sim::Failure failure = sim::FailureOf(sim::run_rules::kNoDeadlock);
  failure.message =
      "a std::mutex is locked while it is already held: the run has one thread, so it would wait "
      "for ever. Use sim::Mutex";
  failure.backtrace = sim::CaptureBacktrace();
  sim::Fail(std::move(failure));
}

int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  static auto* real = sim::Real<int(pthread_mutex_t*)>("pthread_mutex_unlock");
  if (sim::InFiber() && sim::CurrentFiber()->native_locks > 0) --sim::CurrentFiber()->native_locks;
  if (sim::InFiber()) sim::races::Release(mutex);
  return real(mutex);
}

void exit(int status) noexcept {
  sim::RefuseExit("exit()");
  sim::CallExit<void(int)>("exit", status);
}

void quick_exit(int status) noexcept {
  sim::RefuseExit("quick_exit()");
  sim::CallExit<void(int)>("quick_exit", status);
}

void _exit(int status) {
  sim::RefuseExit("_exit()");
  sim::CallExit<void(int)>("_exit", status);
}

void _Exit(int status) noexcept {
  sim::RefuseExit("_Exit()");
  sim::CallExit<void(int)>("_Exit", status);
}

// Replaces absl::SleepFor.
void ABSL_INTERNAL_C_SYMBOL(AbslInternalSleepFor)(absl::Duration duration) {
  timespec left = absl::ToTimespec(duration);
  while (duration > absl::ZeroDuration() && nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
}

}  // extern "C"

// Replaces Abseil's clock, which uses the cycle counter between two reads of the system's clock.
namespace absl {
ABSL_NAMESPACE_BEGIN
int64_t GetCurrentTimeNanos() {
  timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * sim::kSecond + now.tv_nsec;
}
Time Now() { return FromUnixNanos(GetCurrentTimeNanos()); }
ABSL_NAMESPACE_END
}  // namespace absl
