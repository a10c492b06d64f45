// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/steps.h"

#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/runner/some_results.h"

namespace grading {
namespace {

constexpr Verdict kStuck = Verdict::kLiveness;

std::vector<PageStep> ThreeSteps() {
  return {{.title = "asking", .text = {"Write `Ask()`."}, .reaches = {"asks"}},
          {.title = "new terms", .text = {"Step down."}, .keeps = {"terms"}},
          {.title = "leading", .text = {"Lead."}, .passes = {"Raft2A.Leads"}}};
}

// 0 if all steps work.
size_t NextStep(const std::vector<Verdict>& verdicts, const std::set<std::string>& reached,
                const std::string& rule = "elects") {
  Results results = MakeResults({MakeResult("Raft2A.Leads", "2A", verdicts)});
  for (Run& run : results.tests.front().runs) {
    if (run.verdict != kPass) run.rule = {.id = rule, .stage = "2A"};
  }
  return FindMissingStep("2A", ThreeSteps(), results, reached).value_or(MissingStep()).number;
}

TEST(StepsTest, TheFirstStepWithoutItsSignsIsNext) {
  EXPECT_EQ(NextStep({kStuck}, {}, "terms"), 1);
  EXPECT_EQ(NextStep({kStuck}, {"asks"}, "terms"), 2);
  EXPECT_EQ(NextStep({kStuck}, {"asks"}), 3);
}

TEST(StepsTest, AnotherDesignNeedNotReachTheSituations) { EXPECT_EQ(NextStep({kPass}, {}), 0); }

TEST(StepsTest, ARareFailureIsNoMissingStep) { EXPECT_EQ(NextStep({kPass, kStuck, kPass}, {}), 0); }

TEST(StepsTest, TellsWhatWorks) {
  EXPECT_EQ(StepText({"2A", 1, ThreeSteps()[0]}),
            "\n2A: No step works yet. Next: step 1, asking.\n  Write Ask().\n");
  EXPECT_THAT(StepText({"2A", 4, ThreeSteps()[2]}),
              testing::HasSubstr("Steps 1 to 3 work. Next: step 4, leading."));
}

TEST(StepsTest, AMissingStepReplacesOnlyTheGuess) {
  Results results = MakeResults({MakeResult("Raft2A.Leads", "2A", {kStuck})});
  std::string& report = results.tests.front().runs.front().report;
  report = "no leader\n  where to look:\n    Our guess: the\n    timer.\n  replay: here\n";
  BlameStep({"2A", 3, ThreeSteps()[2]}, &results);
  EXPECT_THAT(report, testing::StartsWith("no leader\n  where to look:\n    Step 3 of page 2A"));
  EXPECT_THAT(report, testing::Not(testing::HasSubstr("timer")));
  EXPECT_THAT(report, testing::EndsWith("\n  replay: here\n"));
}

}  // namespace
}  // namespace grading
