// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clock gets made-up samples and times, so no test here depends on the machine's speed.

#include "sim/isolation/fair_clock.h"

#include <csignal>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include <gtest/gtest.h>

namespace sim {
namespace {

// Returns the clock after a minute in which the processes have used this share of a processor.
absl::Duration AfterAMinute(double share, bool is_runnable) {
  FairClock clock(absl::ZeroDuration());
  for (int second = 1; second <= 60; ++second) {
    const absl::Duration now = absl::Seconds(second);
    clock.Advance({.cpu = now * share, .is_runnable = is_runnable}, now);
  }
  return clock.elapsed();
}

TEST(FairClock, WaitingForAProcessorDoesNotCount) {
  EXPECT_EQ(AfterAMinute(0, /*is_runnable=*/true), absl::ZeroDuration());
  EXPECT_EQ(AfterAMinute(0.05, /*is_runnable=*/true), absl::Seconds(3));
}

TEST(FairClock, ComputingAndSleepingCount) {
  EXPECT_EQ(AfterAMinute(1, /*is_runnable=*/true), absl::Minutes(1));
  EXPECT_EQ(AfterAMinute(0, /*is_runnable=*/false), absl::Minutes(1));
  EXPECT_EQ(AfterAMinute(0.5, /*is_runnable=*/false), absl::Minutes(1));
}

TEST(FairClock, ParallelWorkCountsOnce) {
  EXPECT_EQ(AfterAMinute(8, /*is_runnable=*/true), absl::Minutes(1));
}

TEST(FairClock, ASuspensionCountsAsOneInterval) {
  FairClock clock(absl::ZeroDuration());
  EXPECT_EQ(clock.Advance({}, absl::Hours(8)), FairClock::kLongestInterval);
}

TEST(FairClock, AProcessThatLeavesTakesNoTimeBack) {
  FairClock clock(absl::ZeroDuration());
  clock.Advance({.cpu = absl::Seconds(1), .is_runnable = true}, absl::Seconds(1));
  EXPECT_EQ(clock.Advance({.cpu = {}, .is_runnable = true}, absl::Seconds(2)), absl::Seconds(1));
}

// Uses 50 ms of CPU time, closes `pipe`, and then computes for ever.
void ComputeAndClose(int pipe) {
  while (ReadKernelClock(CLOCK_PROCESS_CPUTIME_ID) < absl::Milliseconds(50)) {
  }
  close(pipe);
  while (true) getppid();
}

TEST(Activity, FollowsAThreadOfADescendant) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    prctl(PR_SET_NAME, "a) R\n(b");  // must not be taken for the state
    std::thread(ComputeAndClose, ends[1]).join();
  }
  close(ends[1]);
  char byte = 0;
  EXPECT_EQ(read(ends[0], &byte, 1), 0);
  close(ends[0]);
  EXPECT_TRUE(ActivityOf(getpid()).is_runnable);
  EXPECT_GT(ActivityOf(child).cpu, absl::ZeroDuration());

  kill(child, SIGSTOP);
  waitpid(child, nullptr, WUNTRACED);
  EXPECT_TRUE(ActivityOf(child).is_alive);
  EXPECT_FALSE(ActivityOf(getpid()).is_runnable);

  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  EXPECT_FALSE(ActivityOf(child).is_alive);
}

}  // namespace
}  // namespace sim
