// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/excuses.h"

#include <functional>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/sim/scenario.h"

namespace sim {
namespace {

constexpr Conduct kFirstDuty{"a.first", Verdict::kSafety, "2A", "a book", "Be polite."};
constexpr Conduct kSecondDuty{"a.second", Verdict::kBudget, "2B", "a book", "Be brief."};
constexpr Rule kHarm{"a.harm", Verdict::kSafety, "2B", "a book", "Lose nothing."};
constexpr Rule kLaterHarm{"a.later", Verdict::kSafety, "2C", "a book", "Forget nothing."};

void BreakEachRule() {
  FailUnlessExcused(kLaterHarm, "later");
  for (const char* words : {"first", "first again"}) FailUnlessExcused(kFirstDuty, words);
  FailUnlessExcused(kSecondDuty, "second");
  FailUnlessExcused(kHarm, "harm");
}

RunResult RunInStage(const std::string& stage, const World::Variation& variation,
                     const std::function<void()>& test = BreakEachRule) {
  return RunScenario({.options = {.variation = variation}, .test = [&](World&) {
                        SetStageOfTest(stage);
                        test();
                      }});
}

TEST(Excuses, APlainRunEndsAtTheFirstRuleOfItsStageOrAnEarlierOne) {
  const RunResult result = RunInStage("2B", {});
  EXPECT_EQ(result.rule, kFirstDuty.Broken());
  EXPECT_THAT(TextsOfWarnings(result.remarks),
              testing::ElementsAre(testing::HasSubstr("--stop-at a.later")));
  EXPECT_EQ(RunInStage("2C", {}).rule.id, "a.later");
  EXPECT_EQ(RunInStage("3A", {}).rule.id, "a.later");
}

TEST(Excuses, ARunGoesOnUntilAnOutcomeAndKeepsEachFirstSlip) {
  const RunResult result = RunInStage("2B", {.stop_at = kFirstOutcome});
  EXPECT_EQ(result.rule, kHarm.Broken());
  ASSERT_EQ(result.slips.size(), 2u);
  EXPECT_EQ(result.slips[0].rule, kFirstDuty.Broken());
  EXPECT_EQ(result.slips[0].message, "first");
  EXPECT_EQ(result.slips[0].hash, RunInStage("2B", {}).hash);
  EXPECT_EQ(result.slips[1].verdict, Verdict::kBudget);
}

TEST(Excuses, LaterRulesAreNoSlips) {
  const RunResult result = RunInStage("2A", {.stop_at = kFirstOutcome});
  EXPECT_EQ(result.verdict, Verdict::kPass);
  EXPECT_EQ(result.slips.size(), 1u);
  EXPECT_EQ(result.remarks.size(), 3u);
}

TEST(Excuses, ARunCanStopAtAnyRule) {
  for (const std::string id : {"a.first", "a.second", "a.harm", "a.later"}) {
    EXPECT_EQ(RunInStage("2B", {.stop_at = id}).rule.id, id);
  }
}

TEST(Excuses, ATestExcusesNoRuleThatItIsAbout) {
  const RunResult result = RunInStage("2B", {.stop_at = kFirstOutcome}, [] {
    Enforce(kSecondDuty);
    BreakEachRule();
  });
  EXPECT_EQ(result.rule.id, "a.second");
}

TEST(Excuses, AStrictRunExcusesNothing) {
  EXPECT_EQ(RunInStage("2A", {.is_strict = true}).rule.id, "a.later");
}

}  // namespace
}  // namespace sim
