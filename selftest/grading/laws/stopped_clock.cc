// Part of Raftlab, under the MIT License (see LICENSE).
//
// A library for LD_PRELOAD that stops the calendar at $STOPPED_CLOCK, in microseconds since 1970. So
// a test decides which commands run in the same second, however fast the machine is. Timeouts use the
// monotonic clock, which keeps running.
//
// The programs that the tool starts, such as the judge, run without this library.

#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

constexpr int64_t kMicrosPerSecond = 1'000'000;
int64_t stopped_micros = 0;

[[gnu::constructor]] void ReadEnvironment() {
  const char* const text = getenv("STOPPED_CLOCK");
  if (text == nullptr) abort();
  stopped_micros = strtoll(text, nullptr, 10);
  unsetenv("LD_PRELOAD");
}

}  // namespace

extern "C" int StoppedClock(clockid_t clock, timespec* time) __asm__("clock_gettime");
int StoppedClock(clockid_t clock, timespec* time) {
  if (clock != CLOCK_REALTIME) return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
  time->tv_sec = stopped_micros / kMicrosPerSecond;
  time->tv_nsec = stopped_micros % kMicrosPerSecond * 1000;
  return 0;
}
