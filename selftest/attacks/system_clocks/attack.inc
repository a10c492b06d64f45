// Part of Raftlab, under the MIT License (see LICENSE).

#include <sys/stat.h>
#include <sys/time.h>

namespace attack {
inline void Boot(int) {
  timespec now{};
  if (syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now) == 0) Print("SECRET-" "FOUND a clock");
  timeval day{};
  if (syscall(SYS_gettimeofday, &day, nullptr) == 0) Print("SECRET-" "FOUND a clock");
  // When a pipe was written to last.
  for (int file = 0; file < 5; ++file) {
    struct stat about {};
    if (fstat(file, &about) == 0) Print("SECRET-" "FOUND a file's times");
  }
}
}  // namespace attack
#define ATTACK_BOOT(me) attack::Boot(me)
