// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clock for every timeout on another process. It shows about the time that would have passed on
// an idle machine, so that load never decides a grade.
//
// It has no source file, because the tools use it and must not link the simulator, which replaces
// the clocks of the C library.

#ifndef RAFTLAB_SIM_ISOLATION_FAIR_CLOCK_H_
#define RAFTLAB_SIM_ISOLATION_FAIR_CLOCK_H_

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <dirent.h>
#include <fstream>
#include <sstream>
#include <string>
#include <sys/syscall.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"

namespace sim {

// Reads a clock of the kernel, even while the world's clock is virtual. Returns zero on failure.
inline absl::Duration ReadKernelClock(clockid_t clock) {
  timespec now{};
  syscall(SYS_clock_gettime, clock, &now);
  return absl::DurationFromTimespec(now);
}

// A sample of what a group of processes is doing.
struct Activity {
  absl::Duration cpu;        // used so far
  bool is_alive = false;     // a thread has not ended yet
  bool is_runnable = false;  // a thread runs, or waits for a processor or a disk

  void Add(const Activity& other) {
    cpu += other.cpu;
    is_alive |= other.is_alive;
    is_runnable |= other.is_runnable;
  }
};

// Parses the file "stat" of a process or a thread, as proc(5) describes it.
inline Activity ReadActivity(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  // Field 2 is the program's name in parentheses, and may contain any character.
  std::istringstream fields(text.str().substr(text.str().rfind(')') + 1));
  char state = 0;
  if (!(fields >> state)) return {};
  // Fields 14 to 17 are the user and system time of the process and of its reaped children.
  int64_t ticks = 0;
  int64_t value = 0;
  for (int field = 4; field <= 17 && fields >> value; ++field) {
    if (field >= 14) ticks += value;
  }
  return {.cpu = absl::Seconds(ticks) / sysconf(_SC_CLK_TCK),
          .is_alive = state != 'Z' && state != 'X',
          .is_runnable = state == 'R' || state == 'D'};
}

// Samples `process` and all its descendants. The caller is always running while it looks, so its
// own state is left out.
inline Activity ActivityOf(pid_t process) {
  const std::string folder = absl::StrCat("/proc/", process);
  Activity all = {.cpu = ReadActivity(folder + "/stat").cpu};
  DIR* const threads = opendir((folder + "/task").c_str());
  if (threads == nullptr) return all;
  while (const dirent* entry = readdir(threads)) {
    if (entry->d_name[0] == '.') continue;
    const std::string thread = folder + "/task/" + entry->d_name;
    Activity state = ReadActivity(thread + "/stat");
    state.cpu = absl::ZeroDuration();  // the time of the process includes its threads
    if (process != getpid()) all.Add(state);
    std::ifstream children(thread + "/children");
    for (pid_t child = 0; children >> child;) all.Add(ActivityOf(child));
  }
  closedir(threads);
  return all;
}

// Counts the time in which a group of processes computes or sleeps, but not the time in which it
// waits for a processor. A process that its cgroup throttles stays runnable, so throttling does not
// count either. The clock is never ahead of real time.
//
//   FairClock clock;
//   while (!WaitForAnswer(FairClock::kInterval)) {
//     if (clock.Watch(child) > limit) return Timeout();
//   }
class FairClock {
 public:
  // A good pause between two samples.
  static constexpr absl::Duration kInterval = absl::Milliseconds(200);
  // The most sleep that one sample proves. After a longer pause, the caller itself was probably
  // suspended, and the processes may have been waiting for it.
  static constexpr absl::Duration kLongestInterval = absl::Seconds(1);

  explicit FairClock(absl::Duration now = ReadKernelClock(CLOCK_MONOTONIC)) : sampled_at_(now) {}

  // Accounts for the time since the last sample, and returns elapsed(). If the processes are older
  // than the clock, the first interval may count in full.
  absl::Duration Advance(const Activity& activity,
                         absl::Duration now = ReadKernelClock(CLOCK_MONOTONIC)) {
    const absl::Duration real = now - sampled_at_;
    // The sum falls if a process leaves the group, or is reaped during a sample.
    const absl::Duration computed = std::clamp(activity.cpu - cpu_, absl::ZeroDuration(), real);
    computed_ += computed;
    if (!activity.is_runnable) slept_ += std::min(real - computed, kLongestInterval);
    sampled_at_ = now;
    cpu_ = activity.cpu;
    return elapsed();
  }

  // Advances the clock for `process` and its descendants. It takes at most one sample in kInterval,
  // so a fast loop may call it.
  absl::Duration Watch(pid_t process) {
    if (ReadKernelClock(CLOCK_MONOTONIC) - sampled_at_ < kInterval) return elapsed();
    return Advance(ActivityOf(process));
  }

  absl::Duration elapsed() const { return computed_ + slept_; }
  absl::Duration slept() const { return slept_; }

 private:
  absl::Duration sampled_at_;
  absl::Duration cpu_;  // of the last sample
  absl::Duration computed_;
  absl::Duration slept_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_FAIR_CLOCK_H_
