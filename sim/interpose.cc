// Part of Raftlab, under the MIT License (see LICENSE).
//
// Closes the program's access to the real world, or redirects it to the virtual one. Each function
// here has the name of a function in libc or libstdc++, and the linker finds this definition first.
// Outside of a world, it calls the real function. system_random.cc does the same for random numbers,
// and threads/posix.cc for threads. System calls without libc are not covered.

#include <cstdlib>
#include <errno.h>
#include <poll.h>
#include <string>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "absl/base/config.h"
#include "absl/time/clock.h"
#include "sim/clock.h"
#include "sim/clock_starts.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/machine.h"
#include "sim/real.h"
#include "sim/rules.h"
#include "sim/system_random.h"
#include "sim/threads/places.h"
#include "sim/threads/thread.h"

namespace sim {
namespace {

constexpr Nanos kSecond = 1'000'000'000;

bool g_in_world = false;
Nanos g_world_time = 0;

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

// A test may measure its real CPU time. That of a server must follow from the seed.
bool IsVirtual(clockid_t clock) {
  return IsCpuClock(clock) ? threads::IsOnNode() || AgeOfLoading().has_value() : HasVirtualClocks();
}

// How far the standard clocks of this machine are ahead. Programs seed generators from a clock, and
// expect different numbers on machines that boot together. So the machine's number sets both the
// microseconds and the last digits. The skew is less than the 50 us of the fastest message, so no
// message seems to arrive before it was sent.
Nanos ClockSkew() {
  if (!threads::IsOnNode()) return 0;
  const Nanos node = Machine::Current()->id();
  const auto random = static_cast<Nanos>(threads::OwnProcess().random_bits % 30);
  return node % 7 * 7'000 + random * 100 + node % 100;
}

// As on a real machine, this clock stands still during a sleep. It starts at a value from the seed.
Nanos VirtualCpuTime() {
  if (!threads::IsOnNode()) return AgeOfLoading().value_or(0) % kSecond;
  threads::Process& process = threads::OwnProcess();
  process.cpu_time += kTurnCost;
  return static_cast<Nanos>(process.random_bits % kSecond) + process.cpu_time;
}

Nanos VirtualTimeOf(clockid_t clock) {
  if (IsCpuClock(clock)) return VirtualCpuTime();
  const Nanos start = (IsWallClock(clock) ? kEpochSeconds : kBootSeconds) * kSecond;
  return start + VirtualNow() + ClockSkew() - AgeOfLoading().value_or(0) % start;
}

timespec VirtualTimespec(clockid_t clock) {
  threads::BeforeClockRead();
  NoteLookAtClock();
  const Nanos now = VirtualTimeOf(clock);
  timespec result;
  result.tv_sec = now / kSecond;
  result.tv_nsec = now % kSecond;
  return result;
}

[[gnu::always_inline]] inline void SleepVirtual(absl::Duration duration) {
  const Entry entry;
  Machine* machine = Machine::Current();
  machine->SleepUntil(DeadlineAfter(machine->clock(), duration), WaitKind::kSleep,
                      threads::PlaceOfCaller());
}

bool InFiber() { return g_in_world && CurrentFiber() != nullptr; }

// The judge's own fibers may wait for the files of isolated servers.
bool IsWaitOfProgram(bool has_files) {
  return InFiber() && (!has_files || Machine::Current()->id() != kJudge);
}

bool HasFiles(int count, const fd_set* reads, const fd_set* writes, const fd_set* errors) {
  const bool has_sets = reads != nullptr || writes != nullptr || errors != nullptr;
  return count > 0 && has_sets;
}

// A wait for no file is a sleep.
int WaitForFiles(const char* function, bool has_files, absl::Duration timeout) {
  if (has_files) {
    Failure failure = FailureOf(run_rules::kInterface,
                                std::string("the program called ") + function +
                                    " to wait for a file or a socket: the simulator has neither, "
                                    "because they do not follow virtual time",
                                {.advice = "Use labrpc for messages."});
    failure.backtrace = CaptureBacktrace();
    Fail(std::move(failure));
  }
  SleepVirtual(timeout);
  return 0;
}

// A server must not end the program. The framework leaves the world before it ends a run.
void RefuseExit(const char* function) {
  if (!g_in_world) return;
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message = std::string("the program called ") + function + " in the middle of the test";
  failure.explanation.advice = "A server must not exit.";
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

[[noreturn]] void CallExit(void (*real)(int), int status) {
  real(status);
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
  if (!sim::IsVirtual(clock)) return SIM_REAL(clock_gettime)(clock, out);
  *out = sim::VirtualTimespec(clock);
  return 0;
}

// glibc's version calls clock_gettime directly, where no replacement applies. It is weak, so that a
// solution may still have a variable with this name.
[[gnu::weak]] clock_t clock() noexcept {
  timespec used;
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return used.tv_sec * CLOCKS_PER_SEC + used.tv_nsec / (sim::kSecond / CLOCKS_PER_SEC);
}

#if __GLIBC_PREREQ(2, 31)
using SystemZone = void;
#else
using SystemZone = struct timezone;
#endif

int gettimeofday(timeval* out, SystemZone* zone) noexcept {
  if (!sim::HasVirtualClocks()) return SIM_REAL(gettimeofday)(out, zone);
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
  if (!sim::InFiber()) return SIM_REAL(nanosleep)(duration, left);
  sim::SleepVirtual(absl::DurationFromTimespec(*duration));
  return 0;
}

int clock_nanosleep(clockid_t clock, int flags, const timespec* duration, timespec* left) {
  if (!sim::InFiber()) return SIM_REAL(clock_nanosleep)(clock, flags, duration, left);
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
  if (!sim::IsWaitOfProgram(count > 0)) return SIM_REAL(poll)(files, count, millis);
  return sim::WaitForFiles("poll()", count > 0,
                           millis < 0 ? absl::InfiniteDuration() : absl::Milliseconds(millis));
}

int select(int count, fd_set* reads, fd_set* writes, fd_set* errors, timeval* timeout) {
  const bool has_files = sim::HasFiles(count, reads, writes, errors);
  if (!sim::IsWaitOfProgram(has_files))
    return SIM_REAL(select)(count, reads, writes, errors, timeout);
  return sim::WaitForFiles("select()", has_files,
                           timeout == nullptr
                               ? absl::InfiniteDuration()
                               : absl::DurationFromTimeval(std::exchange(*timeout, {})));
}

int pselect(int count, fd_set* reads, fd_set* writes, fd_set* errors, const timespec* timeout,
            const sigset_t* signals) {
  const bool has_files = sim::HasFiles(count, reads, writes, errors);
  if (!sim::IsWaitOfProgram(has_files))
    return SIM_REAL(pselect)(count, reads, writes, errors, timeout, signals);
  return sim::WaitForFiles(
      "pselect()", has_files,
      timeout == nullptr ? absl::InfiniteDuration() : absl::DurationFromTimespec(*timeout));
}

int epoll_wait(int poller, epoll_event* events, int most, int millis) {
  if (sim::IsWaitOfProgram(true)) return sim::WaitForFiles("epoll_wait()", true, {});
  return epoll_pwait(poller, events, most, millis, nullptr);
}

void exit(int status) noexcept {
  sim::RefuseExit("exit()");
  sim::CallExit(SIM_REAL(exit), status);
}

void quick_exit(int status) noexcept {
  sim::RefuseExit("quick_exit()");
  sim::CallExit(SIM_REAL(quick_exit), status);
}

void _exit(int status) {
  sim::RefuseExit("_exit()");
  sim::CallExit(SIM_REAL(_exit), status);
}

void _Exit(int status) noexcept {
  sim::RefuseExit("_Exit()");
  sim::CallExit(SIM_REAL(_Exit), status);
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
