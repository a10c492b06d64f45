// Part of Raftlab, under the MIT License (see LICENSE).
//
// Mistakes that stop a server: deadlocks and endless loops. Each gets its own verdict, and a message
// that leads to the mistake.

#include <csignal>
#include <cstdlib>
#include <mutex>
#include <sys/resource.h>
#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "selftest/sim/scenario.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// ---- Deadlocks. ----

TEST(Deadlock, LockingAMutexTwice) {
  const RunResult result = RunStudent([] {
    Mutex mutex;
    mutex.Lock();
    mutex.Lock();
  });
  EXPECT_EQ(VerdictName(result.verdict), "deadlock");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("n0"), HasSubstr("\"student\""), HasSubstr("that it has held since"),
                    HasSubstr("selftest/sim/hangs_test.cc:"), HasSubstr("not recursive")));
}

TEST(Deadlock, TwoMutexesInTwoOrders) {
  const RunResult result = RunScenario({.program = [](const BootImage&) {
    auto* first = new Mutex;
    auto* second = new Mutex;
    const auto lock_both = [](Mutex* one, Mutex* two) {
      MutexLock outer(one);
      sim::SleepFor(absl::Milliseconds(1));
      MutexLock inner(two);
    };
    Go("left", [=] { lock_both(first, second); });
    Go("right", [=] { lock_both(second, first); });
  }});
  EXPECT_EQ(VerdictName(result.verdict), "deadlock");
  EXPECT_THAT(result.WholeMessage(), AllOf(HasSubstr("\"left\""), HasSubstr("\"right\""),
                                           HasSubstr("in the same order everywhere")));
  EXPECT_THAT(absl::StrJoin(result.detail, "\n"), HasSubstr("waits for a mutex"));
}

TEST(Deadlock, SendingWhileHoldingWhatTheReceiverNeeds) {
  const RunResult result = RunScenario({.program = [](const BootImage&) {
    auto* mutex = new Mutex;
    auto* channel = new Channel<int>;
    Go("applier", [=] {
      MutexLock lock(mutex);
      channel->Send(1);
    });
    Go("service", [=] {
      sim::SleepFor(absl::Milliseconds(1));
      MutexLock lock(mutex);
      channel->Receive();
    });
  }});
  EXPECT_EQ(VerdictName(result.verdict), "deadlock");
  EXPECT_THAT(result.WholeMessage(), HasSubstr("deadlock on n0: no fiber can run"));
  EXPECT_THAT(result.WholeMessage() + absl::StrJoin(result.detail, "\n"),
              AllOf(HasSubstr("\"applier\" waits for room in a channel"),
                    HasSubstr("\"service\" waits for a mutex"),
                    HasSubstr("\"applier\" has held it since")));
}

TEST(Deadlock, AStdMutexLockedTwice) {
  const RunResult result = RunStudent([] {
    std::mutex mutex;
    mutex.lock();
    mutex.lock();
  });
  EXPECT_EQ(VerdictName(result.verdict), "deadlock");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("not recursive"), HasSubstr("hangs_test.cc:")));
}

// ---- Loops. ----

TEST(Loops, OneThatOnlyComputesIsAHang) {
  const RunResult result = RunStudent([] {
    volatile bool forever = true;
    while (forever) {
    }
  });
  EXPECT_EQ(VerdictName(result.verdict), "hang");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("\"student\" on n0"), HasSubstr("endless loop")));
  EXPECT_THAT(BacktraceOf(result), HasSubstr("hangs_test.cc:"));
}

TEST(Loops, AFiberThatLocksAgainAndAgain) {
  const RunResult result = RunStudent([] {
    Mutex mutex;
    while (true) MutexLock lock(&mutex);
  });
  EXPECT_EQ(VerdictName(result.verdict), "hang");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("\"student\" on n0 polls without a pause"),
                    HasSubstr("selftest/sim/hangs_test.cc:"), HasSubstr("condition variable")));
}

void LookOnNewFiber(Mutex* mutex) {
  MutexLock lock(mutex);
  Go("look", [mutex] { LookOnNewFiber(mutex); });
}

TEST(Loops, ANewFiberForEachLook) {
  const RunResult result = RunStudent([] {
    Mutex mutex;
    LookOnNewFiber(&mutex);
    sim::SleepFor(absl::Seconds(2));
  });
  EXPECT_THAT(result.WholeMessage(), HasSubstr("\"look\" on n0 polls without a pause"));
}

TEST(Loops, TinyPausesGetAWarning) {
  const auto warnings_for = [](absl::Duration pause) {
    const RunResult result = RunStudent([pause] {
      for (int look = 0; look < 5000; ++look) sim::SleepFor(pause);
    });
    return TextsOfWarnings(result.warnings);
  };
  EXPECT_THAT(warnings_for(absl::Microseconds(50)),
              testing::ElementsAre(HasSubstr("polls at selftest/sim/hangs_test.cc:")));
  EXPECT_THAT(warnings_for(absl::Milliseconds(1)), testing::IsEmpty());
}

TEST(Loops, AFiberThatYieldsOrSleepsForNoTime) {
  EXPECT_EQ(VerdictName(RunStudent([] {
                          while (true) Yield();
                        }).verdict),
            "hang");
  EXPECT_EQ(VerdictName(RunStudent([] {
                          while (true) sim::SleepFor(absl::ZeroDuration());
                        }).verdict),
            "hang");
}

TEST(Loops, AFiberThatLooksEveryMillisecondIsFine) {
  const RunResult result = RunStudent([] {
    Mutex mutex;
    for (int look = 0; look < 5000; ++look) {
      { MutexLock lock(&mutex); }
      sim::SleepFor(absl::Milliseconds(1));
    }
  });
  EXPECT_EQ(VerdictName(result.verdict), "pass") << result.WholeMessage();
}

TEST(Loops, OneThatMakesFibersMovesTime) {
  RunAndExpectPass({
      .program =
          [](const BootImage&) {
            for (;;) {
              Go("child", [] {});
              Yield();
            }
          },
      .duration = absl::Milliseconds(100),
  });
}

// The CPU limit is the last resort against a run that switches fibers all the time.
TEST(Loops, TooMuchCpuTimeIsAHang) {
  const RunResult result = RunScenario({
      .program =
          [](const BootImage&) {
            rlimit limit{};
            getrlimit(RLIMIT_CPU, &limit);
            if (limit.rlim_cur >= limit.rlim_max)
              Fail(Verdict::kSafety, "the kernel would only kill");
            limit.rlim_cur = 1;
            setrlimit(RLIMIT_CPU, &limit);
            for (int i = 0; i < 2; ++i) {
              Go("student", [] {
                for (;;) {
                  for (int work = 0; work < 10'000'000; ++work) asm volatile("");
                  sim::SleepFor(absl::Microseconds(50));
                }
              });
            }
          },
      .duration = absl::Hours(1),
  });
  EXPECT_EQ(VerdictName(result.verdict), "hang");
  EXPECT_THAT(result.WholeMessage(), HasSubstr("real CPU time"));
  EXPECT_EQ(BacktraceOf(result), "");  // the fiber that runs at that moment may be a correct one
}

// The watchdogs nearly always interrupt this function inside malloc or free.
void ChurnHeap() {
  static void* volatile blocks[64];
  for (size_t i = 0; i < 10'000; ++i) {
    void* volatile& block = blocks[i * i % std::size(blocks)];
    std::free(block);
    block = std::malloc(16 + i * 37 % 3000);
  }
}

TEST(Loops, ALoopThatAllocatesIsAHang) {
  const RunResult result = RunStudent([] {
    for (;;) ChurnHeap();
  });
  EXPECT_EQ(VerdictName(result.verdict), "hang") << result.WholeMessage();
  EXPECT_THAT(BacktraceOf(result), HasSubstr("hangs_test.cc"));
}

TEST(Loops, TheCpuLimitEndsARunBetweenTwoSteps) {
  const RunResult result = RunStudent([] {
    raise(SIGXCPU);
    Count("went on");
    sim::SleepFor(absl::Milliseconds(1));
  });
  EXPECT_EQ(result.rule.id, "run.real-time");
  EXPECT_TRUE(result.stats.contains("went on"));
}

// On an overloaded machine, the watchdog's ticks arrive with hardly any CPU time between them.
TEST(Loops, WaitingForAProcessorIsNotAHang) {
  const RunResult result = RunStudent([] {
    for (int tick = 0; tick < 10; ++tick) raise(SIGALRM);
  });
  EXPECT_EQ(VerdictName(result.verdict), "pass") << result.WholeMessage();
}

// The watchdog needs about fifteen seconds of real time to be sure.
TEST(Loops, BlockingInTheSystemIsAHang) {
  const RunResult result = RunStudent([] {
    int ends[2];
    char byte;
    if (pipe(ends) == 0) (void)!read(ends[0], &byte, 1);
  });
  EXPECT_EQ(VerdictName(result.verdict), "hang");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("\"student\" on n0"), HasSubstr("blocked in the operating system")));
}

}  // namespace
}  // namespace sim
