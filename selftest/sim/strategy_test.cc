// Part of Raftlab, under the MIT License (see LICENSE).
//
// The schedules that each strategy finds, over many seeds.

#include "sim/strategy.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "selftest/sim/scenario.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace sim {
namespace {

using ::testing::Gt;
using ::testing::IsSupersetOf;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

constexpr uint64_t kStrategySeeds = 40;

// Returns the different outputs of the program on one node, over the seeds.
std::set<std::string> OutputsOf(StrategyKind strategy, std::function<void()> program,
                                uint64_t seeds = kStrategySeeds) {
  std::set<std::string> outputs;
  const Scenario scenario = {.options = {.strategy = strategy},
                             .program = [&](const BootImage&) { program(); }};
  for (const RunResult& result : RunSeedsAndExpectPass(seeds, scenario)) {
    outputs.insert(result.output);
  }
  return outputs;
}

void TwoFibers() {
  Go("a", [] { Print("a"); });
  Go("b", [] { Print("b"); });
}

TEST(Strategy, RandomAndPctSeeBothOrdersOfTwoFibers) {
  EXPECT_THAT(OutputsOf(StrategyKind::kRandom, TwoFibers), UnorderedElementsAre("ab", "ba"));
  EXPECT_THAT(OutputsOf(StrategyKind::kPct, TwoFibers), UnorderedElementsAre("ab", "ba"));
}

TEST(Strategy, FifoSeesOneOrder) {
  EXPECT_THAT(OutputsOf(StrategyKind::kFifo, TwoFibers), UnorderedElementsAre("ab"));
}

// Each fiber reads under one lock and writes under the next: the classic lost update.
void GapBetweenTwoCriticalSections() {
  struct Shared {
    Mutex mu;
    int value = 0;
    int done = 0;
  };
  auto* shared = new Shared;
  for (int fiber = 0; fiber < 2; ++fiber) {
    Go("adder", [shared] {
      for (int i = 0; i < 4; ++i) {
        int seen;
        {
          MutexLock lock(&shared->mu);
          seen = shared->value;
        }
        MutexLock lock(&shared->mu);
        shared->value = seen + 1;
      }
      if (++shared->done == 2) Print(shared->value == 8 ? "all counted" : "lost");
    });
  }
}

TEST(Strategy, RandomAndPctFindAGapBetweenTwoCriticalSections) {
  EXPECT_THAT(OutputsOf(StrategyKind::kRandom, GapBetweenTwoCriticalSections),
              UnorderedElementsAre("all counted", "lost"));
  EXPECT_THAT(OutputsOf(StrategyKind::kPct, GapBetweenTwoCriticalSections),
              UnorderedElementsAre("all counted", "lost"));
}

// Each fiber counts under a lock and reports after it, like the two appliers of known bug A01.
void GapBehindACriticalSection() {
  struct Shared {
    Mutex mu;
    int counted = 0;
    std::string said;
  };
  auto* shared = new Shared;
  for (int fiber = 0; fiber < 2; ++fiber) {
    Go("counter", [shared] {
      for (int i = 0; i < 4; ++i) {
        int number;
        {
          MutexLock lock(&shared->mu);
          number = ++shared->counted;
        }
        shared->said += absl::StrCat(number);
      }
      if (shared->said.size() == 8) Print(shared->said == "12345678" ? "in order" : "mixed up");
    });
  }
}

TEST(Strategy, RandomAndPctFindAGapBehindACriticalSection) {
  EXPECT_THAT(OutputsOf(StrategyKind::kRandom, GapBehindACriticalSection),
              UnorderedElementsAre("in order", "mixed up"));
  EXPECT_THAT(OutputsOf(StrategyKind::kPct, GapBehindACriticalSection),
              UnorderedElementsAre("in order", "mixed up"));
}

TEST(Strategy, FifoDoesNotInterrupt) {
  EXPECT_THAT(OutputsOf(StrategyKind::kFifo, GapBetweenTwoCriticalSections),
              UnorderedElementsAre("all counted"));
}

// To overtake, the slow fiber must take all its thirty steps before the fast one, which began
// earlier, takes its second. Independent random picks need about 2^30 seeds for this.
void SlowFiberOvertakesFastOne() {
  auto* fast_steps = new int(0);
  Go("fast", [=] {
    for (int i = 0; i < 2; ++i) {
      Yield();
      ++*fast_steps;
    }
  });
  Go("slow", [=] {
    for (int i = 0; i < 30; ++i) Yield();
    Print(*fast_steps == 0 ? "overtaken" : "as usual");
  });
}

// Returns the choices that a PCT schedule draws when it is made.
std::vector<Tape::Choice> PctChoices(uint64_t seed) {
  Tape tape;
  const Strategy strategy(StrategyKind::kPct,
                          Choices(ChoiceSource{.seed = seed, .record = &tape}, "n0.1-schedule"));
  return tape.Stream("n0.1-schedule");
}

TEST(Strategy, PctDrawsItsDepthFromTheSeed) {
  std::map<int64_t, int> seeds_with;  // by number of change points
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const std::vector<Tape::Choice> choices = PctChoices(seed);
    ++seeds_with[std::ranges::count(choices, "pct-point", &Tape::Choice::site)];
  }
  EXPECT_THAT(seeds_with, UnorderedElementsAre(Pair(1, Gt(70)), Pair(2, Gt(70)), Pair(3, Gt(70))));
}

TEST(Strategy, PctFindsWhatNeedsOnePriorityThroughout) {
  EXPECT_THAT(OutputsOf(StrategyKind::kPct, SlowFiberOvertakesFastOne),
              IsSupersetOf({"overtaken", "as usual"}));
  EXPECT_THAT(OutputsOf(StrategyKind::kRandom, SlowFiberOvertakesFastOne),
              UnorderedElementsAre("as usual"));
}

class EveryStrategy : public ::testing::TestWithParam<StrategyKind> {};

TEST_P(EveryStrategy, ALoopThatYieldsDoesNotStarveOthers) {
  EXPECT_THAT(OutputsOf(
                  GetParam(),
                  [] {
                    auto* ready = new bool(false);
                    for (int i = 0; i < 3; ++i) {
                      Go("spinner", [ready] {
                        while (!*ready) Yield();
                        Print("s");
                      });
                    }
                    Go("setter", [ready] {
                      for (int i = 0; i < 10; ++i) Yield();
                      *ready = true;
                    });
                  },
                  10),
              UnorderedElementsAre("sss"));
}

TEST_P(EveryStrategy, ALoopThatLocksDoesNotStarveOthers) {
  EXPECT_THAT(OutputsOf(
                  GetParam(),
                  [] {
                    struct Shared {
                      Mutex mu;
                      bool ready = false;
                    };
                    auto* shared = new Shared;
                    Go("poller", [shared] {
                      for (;;) {
                        MutexLock lock(&shared->mu);
                        if (shared->ready) break;
                      }
                      Print("seen");
                    });
                    Go("setter", [shared] {
                      for (int i = 0; i < 3; ++i) {
                        sim::SleepFor(absl::Milliseconds(1));
                        MutexLock lock(&shared->mu);
                        shared->ready = i == 2;
                      }
                    });
                  },
                  10),
              UnorderedElementsAre("seen"));
}

TEST_P(EveryStrategy, TheSameSeedGivesTheSameSchedule) {
  const auto program = [](const BootImage&) {
    auto* mutex = new Mutex;
    for (int i = 0; i < 10; ++i) {
      Go("worker", [mutex, i] {
        for (int step = 0; step < 5; ++step) {
          MutexLock lock(mutex);
          Print(absl::StrCat(i));
        }
      });
    }
  };
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const Scenario scenario = {.options = {.seed = seed, .strategy = GetParam()},
                               .program = program};
    EXPECT_EQ(RunScenario(scenario).output, RunScenario(scenario).output);
  }
}

INSTANTIATE_TEST_SUITE_P(All, EveryStrategy,
                         ::testing::Values(StrategyKind::kRandom, StrategyKind::kPct,
                                           StrategyKind::kFifo, StrategyKind::kMix),
                         [](const auto& info) { return std::string(StrategyName(info.param)); });

// Nodes in one process share a pool of fibers, and isolated nodes do not.
TEST(Strategy, FibersOfAnotherNodeChangeNoSchedule) {
  const auto order = [](uint64_t seed, bool other_takes_fibers) {
    const auto program = [other_takes_fibers](const BootImage& image) {
      Mutex mu;
      for (int round = 0; round < 200; ++round) {
        if (image.node == 0) {
          Go("short", [] { Print("s"); });
          Yield();
          MutexLock lock(&mu);  // here PCT lowers the priority of this fiber
          Print("m");
        } else if (other_takes_fibers) {
          Go("long", [] { sim::SleepFor(absl::Seconds(10)); });
        }
        sim::SleepFor(absl::Milliseconds(1));
      }
    };
    return RunScenario({.options = {.seed = seed, .strategy = StrategyKind::kPct},
                        .nodes = 2,
                        .program = program})
        .output;
  };
  for (uint64_t seed = 1; seed <= 10; ++seed) EXPECT_EQ(order(seed, true), order(seed, false));
}

TEST(StrategyName, ReadsWhatItWrote) {
  for (const StrategyKind kind :
       {StrategyKind::kRandom, StrategyKind::kPct, StrategyKind::kFifo, StrategyKind::kMix}) {
    EXPECT_EQ(StrategyFromName(StrategyName(kind)), kind);
  }
  EXPECT_EQ(StrategyFromName("fair"), std::nullopt);
}

TEST(StrategyName, AMixIsDrawnPerSeed) {
  int random = 0;
  for (uint64_t seed = 1; seed <= 1000; ++seed) {
    random += ResolveStrategy(StrategyKind::kMix, seed) == StrategyKind::kRandom ? 1 : 0;
    EXPECT_EQ(ResolveStrategy(StrategyKind::kFifo, seed), StrategyKind::kFifo);
  }
  EXPECT_NEAR(random, 600, 60);
}

}  // namespace
}  // namespace sim
