// Part of Raftlab, under the MIT License (see LICENSE).
//
// Mistakes that crash a server. Each gets a message that leads to the mistake.

#include <csignal>
#include <functional>
#include <optional>
#include <stdexcept>
#include <stdlib.h>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_format.h"
#include "selftest/sim/scenario.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// ---- Crashes. ----

// Expects that the mistake is a crash, with these words in its message.
RunResult ExpectCrash(const std::string& words, const std::function<void()>& mistake) {
  RunResult result = RunStudent(mistake);
  EXPECT_EQ(VerdictName(result.verdict), "crash");
  EXPECT_THAT(result.WholeMessage(), HasSubstr(words));
  return result;
}

TEST(Crashes, ANullPointer) {
  const RunResult result = ExpectCrash("\"student\" on n0 used a null pointer.", [] {
    volatile int* volatile pointer = nullptr;
    *pointer = 1;
  });
  EXPECT_THAT(BacktraceOf(result), HasSubstr("program_crash_test.cc:"));
}

TEST(Crashes, AWildPointer) {
  ExpectCrash("accessed invalid memory at address 0x123456789000", [] {
    int* volatile pointer = reinterpret_cast<int*>(0x123456789000);
    *pointer = 1;
  });
}

TEST(Crashes, AnIndexOutOfRange) {
  const RunResult result = RunStudent([] {
    std::vector<int> log(3);
    volatile size_t index = log.size();
    log[index] = 1;
  });
  EXPECT_EQ(VerdictName(result.verdict), "crash");
  EXPECT_THAT(result.WholeMessage(), AllOf(HasSubstr("vector"), HasSubstr("operator[]"),
                                           HasSubstr("an index out of range")));
  EXPECT_THAT(BacktraceOf(result), HasSubstr("program_crash_test.cc:"));
}

TEST(Crashes, AnEmptyOptional) {
  const RunResult result = ExpectCrash("the value of an empty std::optional", [] {
    std::optional<int> reply;
    if (Random::Int(0, 0) > 0) reply = 1;
    Report("reply", *reply);
  });
  EXPECT_FALSE(result.may_be_memory_error);
}

template <int kFrameBytes>
[[gnu::noinline]] int Recurse(int depth) {
  volatile char frame[kFrameBytes];
  frame[0] = static_cast<char>(depth);
  if (depth > 1'000'000'000) return 0;
  return Recurse<kFrameBytes>(depth + 1) + frame[0];
}

TEST(Crashes, AStackOverflow) {
  const RunResult result = ExpectCrash("overflowed its stack of 256 KiB", [] { Recurse<64>(0); });
  EXPECT_THAT(BacktraceOf(result), HasSubstr("Recurse"));
}

// A stack frame may be larger than a page, but must not jump over the guard.
TEST(Crashes, AStackOverflowOfLargeFrames) {
  ExpectCrash("overflowed its stack of 256 KiB", [] { Recurse<20'000>(0); });
}

TEST(Crashes, ADivisionByZero) {
  ExpectCrash("divided an integer by zero", [] {
    volatile int zero = 0;
    Report("quotient", 100 / zero);
  });
}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wreturn-type"
[[gnu::noinline]] bool IsMajority(int votes) {
  if (votes > 1) return true;
}
#pragma GCC diagnostic pop

TEST(Crashes, AFunctionThatEndsWithoutItsValue) {
  const RunResult result = ExpectCrash("end without a return statement?",
                                       [] { Report("won", IsMajority(Random::Int(0, 1))); });
  EXPECT_THAT(BacktraceOf(result), HasSubstr("IsMajority"));
}

TEST(Crashes, Abort) {
  ExpectCrash("called abort()", [] { abort(); });
}

TEST(Crashes, ADeathWithoutAReportMayBeAMemoryError) {
  const RunResult result = ExpectCrash("an object that was destroyed", [] {
    std::signal(SIGSEGV, SIG_DFL);
    std::raise(SIGSEGV);
  });
  EXPECT_TRUE(result.may_be_memory_error);
}

TEST(Crashes, FreeingTwice) {
  const RunResult result = RunStudent([] {
    int* volatile pointer = new int(1);
    delete pointer;
    delete pointer;
  });
  EXPECT_EQ(VerdictName(result.verdict), "crash");
}

TEST(Crashes, AnExceptionThatLeavesAFiber) {
  const RunResult result = RunStudent([] { throw std::out_of_range("index 7 of 3"); });
  EXPECT_EQ(VerdictName(result.verdict), "crash");
  EXPECT_THAT(result.WholeMessage(),
              AllOf(HasSubstr("\"student\" on n0"), HasSubstr("std::out_of_range"),
                    HasSubstr("index 7 of 3")));
  EXPECT_THAT(BacktraceOf(result), HasSubstr("program_crash_test.cc:"));
}

TEST(Crashes, AnExceptionOfNoStandardType) {
  ExpectCrash("an exception of type int escaped from a fiber", [] { throw 42; });
}

TEST(Crashes, AnExceptionThatIsCaughtIsFine) {
  const RunResult result = RunStudent([] {
    for (int i = 0; i < 2; ++i) {
      try {
        sim::SleepFor(absl::Milliseconds(1));
        throw std::runtime_error("handled");
      } catch (const std::exception&) {
        sim::SleepFor(absl::Milliseconds(1));
      }
    }
    Report("done", 1);
  });
  EXPECT_EQ(VerdictName(result.verdict), "pass") << result.WholeMessage();
  EXPECT_EQ(result.stats.at("done"), 1);
}

// ---- Memory errors, with and without a sanitizer. ----

#if defined(__SANITIZE_ADDRESS__)
TEST(Memory, AFindOfTheSanitizerIsACrashWithItsLine) {
  const RunResult result = ExpectCrash("heap-use-after-free", [] {
    std::vector<int64_t> terms(4, 3);
    const volatile int64_t* entry = &terms[2];
    terms.resize(12);
    Report("term", *entry);
  });
  EXPECT_THAT(BacktraceOf(result), HasSubstr("program_crash_test.cc:"));
}
#else
// Small and large blocks come from different heaps.
template <size_t entries>
void UseAMemberWithoutAValue() {
  struct State {
    int64_t terms[entries];
    int voted_for;
  };
  const volatile State* state = new State;
  SIM_REQUIRE(state->voted_for == -1, absl::StrFormat("voted_for is %#x", state->voted_for));
}

TEST(Memory, AMemberWithoutAValueIsNotZero) {
  for (const auto use : {UseAMemberWithoutAValue<2>, UseAMemberWithoutAValue<200>}) {
    EXPECT_THAT(RunStudent(use).message, HasSubstr("voted_for is 0x5a5a5a5a"));
  }
}

TEST(Memory, AnEntryOfALogThatHasGrownIsGone) {
  for (const size_t entries : {4, 400}) {
    const RunResult result = RunStudent([entries] {
      std::vector<int64_t> terms(entries, 3);
      const volatile int64_t* entry = &terms[entries / 2];
      terms.resize(3 * entries);
      SIM_REQUIRE(*entry == 3, absl::StrFormat("its term is %#x", *entry));
    });
    EXPECT_THAT(result.WholeMessage(), HasSubstr("its term is 0xa5a5a5a5a5a5a5a5")) << entries;
  }
}

TEST(Memory, AFailureNamesAnImpossibleValueOfTheLastEvents) {
  const auto program = [](const BootImage&) {
    std::vector<int64_t> terms(4, 3);
    const volatile int64_t* entry = &terms[2];
    terms.resize(12);
    Log(Topic::kTerm, "term=%d", *entry + 1);
    sim::SleepFor(absl::Milliseconds(1));
    SIM_REQUIRE(false, "a rule is broken");
  };
  EXPECT_THAT(RunScenario({.options = {.verbose = true}, .program = program}).WholeMessage(),
              HasSubstr("a rule is broken. This may be a memory error: -6510615555426900570 comes "
                        "from freed memory"));
}

TEST(Memory, AnImpossibleSizeMayBeAMemoryError) {
  const RunResult result = RunStudent([] {
    const volatile size_t size = -1;
    std::vector<int64_t>().reserve(size);
  });
  EXPECT_THAT(result.WholeMessage(), HasSubstr("This may be a memory error"));
  EXPECT_TRUE(result.may_be_memory_error);
}

TEST(Memory, FreeingTwiceIsFoundWhateverWasFreedBetween) {
  const RunResult result = RunStudent([] {
    int* volatile pointer = new int(1);
    int* volatile other = new int(2);
    delete pointer;
    delete other;
    delete pointer;
  });
  EXPECT_EQ(VerdictName(result.verdict), "crash");
  EXPECT_THAT(result.output, HasSubstr("was it freed before?"));
}
#endif

}  // namespace
}  // namespace sim
