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
          {.title = "leading", .text = {"Lead."}, .passes = {"Raft2A.Leads"}, .keeps = {"elects"}}};
}

// 0 if all steps work.
size_t NextStep(const std::vector<Verdict>& verdicts, const std::set<std::string>& reached,
                const std::string& rule = "elects") {
  Results results = MakeResults({MakeResult("Raft2A.Leads", "2A", verdicts)});
  for (Run& run : results.tests.front().runs) {
    if (run.verdict != kPass) run.rule = {.id = rule, .stage = "2A"};
  }
  return FindMissingStep("2A", ThreeSteps(), results, SeenSteps(ThreeSteps(), results, reached))
      .value_or(MissingStep())
      .number;
}

TEST(StepsTest, TheFirstStepWithoutItsSignsIsNext) {
  EXPECT_EQ(NextStep({kStuck}, {}, "terms"), 1);
  EXPECT_EQ(NextStep({kStuck}, {"asks"}, "terms"), 2);
  EXPECT_EQ(NextStep({kStuck}, {"asks"}), 3);
}

TEST(StepsTest, AnotherDesignNeedNotReachTheSituations) { EXPECT_EQ(NextStep({kPass}, {}), 0); }

TEST(StepsTest, OnePassShowsTheStep) { EXPECT_EQ(NextStep({kStuck, kStuck, kPass}, {}), 0); }

TEST(StepsTest, AFailureOfAnotherKindIsNoMissingStep) {
  EXPECT_EQ(NextStep({kStuck}, {"asks"}, "same-entry"), 0);
}

TEST(StepsTest, NamesTheStepWithoutVouchingForEarlierOnes) {
  EXPECT_EQ(StepText({"2A", 4, ThreeSteps()[2]}),
            "2A: Next: step 4, leading. Its instructions: ./lab read 2A\n");
}

TEST(StepsTest, ACrashInMostTestsIsNoMissingStep) {
  const auto find = [](Verdict verdict) {
    return FindMissingStep("2A", {{.title = "one"}},
                           MakeResults({MakeResult("Raft2A.One", "2A", {verdict})}), {});
  };
  EXPECT_TRUE(find(Verdict::kLiveness).has_value());
  EXPECT_FALSE(find(Verdict::kCrash).has_value());
}

TEST(StepsTest, AMistakeInASeenStepBlamesNoLaterStep) {
  const std::vector<PageStep> steps = {{.title = "one", .passes = {"Raft2A.One"}},
                                       {.title = "two", .passes = {"Raft2A.Two"}}};
  const Results results = MakeResults(
      {MakeResult("Raft2A.One", "2A", {kStuck}), MakeResult("Raft2A.Two", "2A", {kStuck})});
  EXPECT_TRUE(FindMissingStep("2A", steps, results, {}).has_value());
  EXPECT_FALSE(FindMissingStep("2A", steps, results, {"one"}).has_value());
}

}  // namespace
}  // namespace grading
