// Part of Raftlab, under the MIT License (see LICENSE).
//
// Things that a server must not do: leave the program, or share memory with other
// servers. Each gets a message that leads to the mistake.

#include <cstdio>
#include <stdlib.h>
#include <string>
#include <sys/syscall.h>
#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/sim/scenario.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// ---- Leaving. ----

TEST(Exits, EveryWayOutIsNamed) {
  const struct {
    const char* name;
    void (*leave)();
  } kWays[] = {
      {"exit()", [] { exit(0); }},
      {"_exit()", [] { _exit(0); }},
      {"_Exit()", [] { _Exit(0); }},
      {"quick_exit()", [] { quick_exit(0); }},
  };
  for (const auto& way : kWays) {
    const RunResult result = RunStudent(way.leave);
    EXPECT_EQ(VerdictName(result.verdict), "contract") << way.name;
    EXPECT_THAT(result.WholeMessage(),
                AllOf(HasSubstr(way.name), HasSubstr("A server must not exit")));
    EXPECT_THAT(BacktraceOf(result), HasSubstr("forbidden_test.cc:")) << way.name;
  }
}

TEST(Exits, ASystemCallIsNoPassEither) {
  const RunResult result = RunStudent([] { syscall(SYS_exit_group, 0); });
  EXPECT_EQ(VerdictName(result.verdict), "contract");
  EXPECT_THAT(result.WholeMessage(), HasSubstr("the program exited with status 0"));
}

TEST(Exits, PrintingAGigabyteIsStopped) {
  const RunResult result = RunStudent([] {
    const std::string line(1000, 'x');
    for (int i = 0; i < 1'000'000; ++i) std::puts(line.c_str());
  });
  EXPECT_EQ(VerdictName(result.verdict), "contract");
  EXPECT_THAT(result.WholeMessage(), AllOf(HasSubstr("\"student\" on n0 printed more than 16 MiB"),
                                           HasSubstr("Use sim::Log")));
  EXPECT_EQ(result.output.size(), size_t{64} << 10);
}

TEST(Exits, AFullLogFileIsOnlyAWarning) {
  const RunResult result = RunStudent([] {
    FILE* const log = std::tmpfile();
    std::fseek(log, kOutputLimitBytes, SEEK_SET);
    std::fputs("one more line", log);
    std::fclose(log);
  });
  EXPECT_EQ(VerdictName(result.verdict), "pass") << result.WholeMessage();
  EXPECT_THAT(TextsOfWarnings(result.warnings),
              ::testing::ElementsAre(HasSubstr("has reached 16 MiB")));
}

// ---- Shared memory. ----

TEST(SharedMemory, WakingAnotherNodesFiberIsNamed) {
  const RunResult result = RunScenario({
      .nodes = 2,
      .program =
          [](const BootImage& image) {
            static Channel<int> shared;
            if (image.node == 0) {
              shared.Receive();
            } else {
              sim::SleepFor(absl::Milliseconds(1));
              shared.Send(1);
            }
          },
  });
  EXPECT_EQ(VerdictName(result.verdict), "contract");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("n1 woke the fiber \"main\" of n0"), HasSubstr("share no memory"),
                    HasSubstr("static variable")));
}

TEST(SharedMemory, LockingAMutexThatAnotherNodeHoldsIsNamed) {
  const RunResult result = RunScenario({
      .nodes = 2,
      .program =
          [](const BootImage&) {
            static Mutex shared;
            MutexLock lock(&shared);
            sim::SleepFor(absl::Milliseconds(1));
          },
  });
  EXPECT_EQ(VerdictName(result.verdict), "contract");
  EXPECT_THAT(result.WholeMessage(), AllOf(HasSubstr("servers share no memory"), HasSubstr("n0"),
                                           HasSubstr("n1"), HasSubstr("static variable")));
}

TEST(SharedMemory, ANodeThatWakesADeadOnesFiberDoesNothing) {
  const RunResult result = RunAndExpectPass({
      .nodes = 2,
      .program =
          [](const BootImage& image) {
            static Channel<int> shared(10);
            if (image.node == 0) {
              shared.Receive();
              Report("ran after its crash", 1);
            } else {
              sim::SleepFor(absl::Milliseconds(10));
              shared.Send(1);
            }
          },
      .test =
          [](World& world) {
            BootAll(world);
            sim::SleepFor(absl::Milliseconds(5));
            world.Crash(0);
            sim::SleepFor(absl::Milliseconds(100));
          },
  });
  EXPECT_EQ(result.stats.count("ran after its crash"), 0u);
}

}  // namespace
}  // namespace sim
