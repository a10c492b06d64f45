// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run.

#include "sim/world/report.h"

#include <cstdio>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/sim/scenario.h"
#include "sim/check.h"
#include "sim/sim.h"
#include "sim/world/diagnoser.h"

namespace sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(Report, SaysWhatHappenedWhereAndHowToSeeItAgain) {
  const Scenario scenario = {
      .options = {.seed = 17, .strategy = StrategyKind::kFifo, .verbose = true},
      .program =
          [](const BootImage&) {
            Log(Topic::kRole, "follower -> candidate term=1");
            std::puts("hello from the program");
            sim::SleepFor(absl::Milliseconds(250));
            volatile int* volatile pointer = nullptr;
            *pointer = 1;
          },
  };
  const std::string report =
      FormatReport(RunScenario(scenario), "Raft2A.InitialElection", scenario.options,
                   "./lab replay Raft2A.InitialElection --seed 17");
  EXPECT_THAT(report,
              HasSubstr("crash: Raft2A.InitialElection, seed 17, fifo schedule, at 0.250 s of "
                        "virtual time\n  \"main\" on node 0 used a null pointer.\n"));
  EXPECT_THAT(report, HasSubstr("  rule run.no-crash (Raftlab):\n    A server or client"));
  EXPECT_THAT(report, HasSubstr("where it happened:\n    selftest/sim/report_test.cc:"));
  EXPECT_THAT(report, HasSubstr("n0  ROLE  follower -> candidate term=1"));
  EXPECT_THAT(report, HasSubstr("hello from the program"));
  EXPECT_THAT(report, HasSubstr("\n  replay: ./lab replay Raft2A.InitialElection --seed 17\n"));
  EXPECT_THAT(report, Not(HasSubstr("warnings")));
}

TEST(Report, ARuleHasItsLimitsInItsSentence) {
  constexpr Rule kRule{
      "a.b",    Verdict::kBudget,    "2A",
      "a book", "{2}, {1} and {0}.", {absl::Seconds(5), absl::Microseconds(33'333), 1'234'567}};
  EXPECT_EQ(kRule.Broken(), (BrokenRule{"a.b", "1,234,567, 33.333 ms and 5 s.", "a book", "2A"}));
}

TEST(Report, TheRuleDecidesWhetherSavesAreShown) {
  RunResult result;
  result.message = "nothing was saved";
  result.last_lines = {"0.100s n0 DISK  12 bytes", "0.200s n0 ROLE a", "0.300s n0 ROLE b"};
  Rule rule{.id = "a.b"};
  SetBroken(rule, &result);
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"), Not(HasSubstr("DISK")));
  rule.subject = Rule::kAboutSaves;
  SetBroken(rule, &result);
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"), HasSubstr("DISK"));
}

TEST(Report, TheDiagnosisChoosesTheServersOfTheEvents) {
  RunResult result;
  result.message = "n0 is named here";
  result.diagnosis = {.seen = {"It was late."}, .step = "The timer.", .servers = {1}};
  result.last_lines = {"0.100s n0 ROLE a", "0.100s n1 ROLE b"};
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"), HasSubstr(R"(what the judge saw:
    It was late.
  where to look:
    The timer.
  the events before it:
    0.100s n1 ROLE b
  replay)"));
}

TEST(Report, ADiagnoserKnowsTheNodeThatHasFailed) {
  const Diagnoser diagnoser([](const Failure&, std::optional<NodeId> in_step) {
    return Diagnosis{.step = "The boot.", .servers = {in_step.value_or(-1)}};
  });
  const RunResult result = RunScenario({.program = [](const BootImage&) {
    sim::SleepFor(absl::Milliseconds(1));
    Fail(Verdict::kSafety, "wrong");
  }});
  EXPECT_EQ(result.diagnosis.step, "The boot.");
  EXPECT_THAT(result.diagnosis.servers, testing::ElementsAre(0));
}

TEST(Report, AWarningAppearsOnce) {
  RunResult result;
  result.warnings = {"n0 polls at a.cc:7", "n1 polls at a.cc:7", "n1 polls at a.cc:9"};
  result.last_lines = {"0.100s n0 WARN n0 polls at a.cc:7"};
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"),
              testing::EndsWith("time\n\n  warnings:\n    n0 polls at a.cc:7\n    n1 polls at "
                                "a.cc:9\n  replay: again\n"));
}

TEST(Report, ASentenceEndsOnlyAtItsFullStop) {
  EXPECT_THAT(SplitSentences("it got \"a. B\"; it lacks c (see 5. Rules). n1 has it"),
              testing::Pair("it got \"a. B\"; it lacks c (see 5. Rules).", "n1 has it"));
}

TEST(Report, LeavesOutTheSetUpAndHeartbeatsThatSucceed) {
  RunResult result;
  result.verdict = Verdict::kLiveness;
  result.message = "nothing happens";
  result.last_lines = {"0.000s n0 NETW link to n1 mended",
                       "0.000s -- TEST connect n0",
                       "0.100s n0 SEND #1 Args{entries: [], commit: 0}",
                       "0.100s n0 SEND #2 Args{entries: [], commit: 0}",
                       "0.101s n0 RPLY #1 Reply{success: true}",
                       "0.101s n0 RPLY #2 Reply{success: false}",
                       "0.150s n0 NETW link to n1 cut",
                       "0.150s -- TEST disconnect n0",
                       "0.160s n1 ROLE candidate term=2"};
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"), HasSubstr(R"(the events before it:
    0.100s n0 SEND #2 Args{entries: [], commit: 0}
    0.101s n0 RPLY #2 Reply{success: false}
    0.150s -- TEST disconnect n0
    0.160s n1 ROLE candidate term=2
  replay)"));
}

TEST(Report, LateWorkShowsTheFibersOfTheNodeToBlame) {
  const Scenario scenario{
      .nodes = 2,
      .program =
          [](const BootImage& image) {
            for (int i = 0; i < 3; ++i) {
              Go(image.node == 1 ? "caller" : "other", [] { sim::SleepFor(absl::Hours(1)); });
            }
          },
      .test =
          [](World& world) {
            BootAll(world);
            sim::SleepFor(absl::Seconds(1));
            Fail({.verdict = Verdict::kLiveness, .diagnosis = {.step = "A", .servers = {1, 0}}});
          }};
  EXPECT_THAT(
      FormatReport(RunScenario(scenario), "Raft2A.X", {}, "again"),
      testing::ContainsRegex("the fibers of n1:\n    \"caller\" sleeps, at [^\n]*, for 1.000 s "
                             "\\(and 2 like it\\)\n    If the step's fiber is missing"));
}

[[gnu::noinline]] void Refuse(const std::vector<std::string>& words) {
  SIM_REQUIRE(!words.empty(), "no words");
}

TEST(Report, ABacktraceHasNamesAsTheyAreWritten) {
  const RunResult result = RunStudent([] { Refuse({}); });
  EXPECT_THAT(BacktraceOf(result),
              testing::AllOf(HasSubstr(" sim::Refuse()"), testing::Not(HasSubstr("std::"))));
}

}  // namespace
}  // namespace sim
