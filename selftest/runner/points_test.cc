// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/points.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/results/points_text.h"
#include "selftest/runner/some_results.h"

namespace runner {
namespace {

constexpr Verdict kFault = Verdict::kFrameworkFault;

TEST(PointsTest, TheFactorFollowsThePassRate) {
  EXPECT_EQ(PointsFactor({.passed = 20, .failed = 0}), 1);
  EXPECT_EQ(PointsFactor({.passed = 199, .failed = 1}), 0.9);
  EXPECT_EQ(PointsFactor({.passed = 99, .failed = 1}), 0.9);
  EXPECT_EQ(PointsFactor({.passed = 19, .failed = 1}), 0.75);
  EXPECT_EQ(PointsFactor({.passed = 16, .failed = 4}), 0.5);
  EXPECT_EQ(PointsFactor({.passed = 10, .failed = 10}), 0.25);
  EXPECT_EQ(PointsFactor({.passed = 9, .failed = 11}), 0);
  EXPECT_EQ(PointsFactor({.passed = 0, .failed = 20}), 0);
  EXPECT_EQ(PointsFactor({.passed = 0, .failed = 0}), 0);
}

TEST(PointsTest, TheTextNamesLostAndOpenPoints) {
  const std::vector<Stage> stages = {{.name = "2A", .lab = "2", .percent = 100}};
  std::vector<runner::Test> tests;
  for (const char* name : {"A.a", "A.b", "A.c", "A.d"}) tests.push_back(MakeTest(name, "2A"));
  Results results = MakeResults({MakeResult("A.a", "2A", {kPass, kPass}),
                                 MakeResult("A.b", "2A", {kPass, Verdict::kLiveness})});
  const std::string loss = " lost to liveness: fails 1 test\n";
  EXPECT_THAT(
      PointsText(stages, tests, results),
      testing::AllOf(testing::EndsWith("2A: 29.6 of 50.0, for 2 of its 4 tests\n     20.4" + loss),
                     testing::Not(testing::HasSubstr("skipped"))));

  results.tests.push_back(MakeResult("A.c", "2A", {Verdict::kSkip, Verdict::kSkip}));
  results.tests.push_back(MakeResult("A.d", "2A", {kPass, Verdict::kSkip}));
  EXPECT_THAT(PointsText(stages, tests, results),
              testing::AllOf(
                  testing::EndsWith("2A: 53.4 of 100.0; 25.0 inconclusive (A.c)\n     21.6" + loss),
                  testing::HasSubstr("A skipped run")));

  results.interrupted_by = 2;
  EXPECT_EQ(PointsText(stages, tests, results), "");
}

TEST(PointsTest, AWrongAnswerCapsTheFactor) {
  EXPECT_EQ(PointsFactor({.passed = 199, .failed = 1, .wrong_answers = 1}), 0.5);
  EXPECT_EQ(PointsFactor({.passed = 10, .failed = 10, .wrong_answers = 1}), 0.25);
}

TEST(PointsTest, MorePassesNeverGiveFewerPoints) {
  for (int wrong = 0; wrong <= 1; ++wrong) {
    double last = 0;
    for (int passed = 0; passed + wrong <= 200; ++passed) {
      const double factor =
          PointsFactor({.passed = passed, .failed = 200 - passed, .wrong_answers = wrong});
      EXPECT_GE(factor, last) << passed;
      EXPECT_LE(factor, 1);
      last = factor;
    }
  }
}

TEST(PointsTest, FaultsAndSkipsDoNotCount) {
  const Tally tally = TallyOf(MakeResult("Raft2A.X", "2A",
                                         {kPass, kFault, Verdict::kSkip, Verdict::kSafety,
                                          Verdict::kLinearizability, Verdict::kHang}));
  EXPECT_EQ(tally.passed, 1);
  EXPECT_EQ(tally.failed, 3);
  EXPECT_EQ(tally.wrong_answers, 2);
}

Stage MakeStage(const std::string& name, double percent) {
  Stage stage;
  stage.name = name;
  stage.lab = name.substr(0, 1);
  stage.percent = percent;
  return stage;
}

TEST(PointsTest, StagesAndLabsSumUp) {
  const ScoreSheet sheet = MakeScoreSheet(
      {MakeStage("2A", 40), MakeStage("2B", 60)},
      {MakeTest("Raft2A.X", "2A", 7), MakeTest("Raft2A.Y", "2A", 3), MakeTest("Raft2B.X", "2B", 5)},
      {MakeResult("Raft2A.X", "2A", {kPass, kPass}),
       MakeResult("Raft2A.Y", "2A", {kPass, Verdict::kCrash}),
       MakeResult("Raft2B.X", "2B", {kPass, Verdict::kSafety})});
  ASSERT_EQ(sheet.stages.size(), 2u);
  EXPECT_DOUBLE_EQ(sheet.stages[0].points, 77.5 * 0.95);
  EXPECT_DOUBLE_EQ(sheet.stages[0].possible, 100);
  EXPECT_DOUBLE_EQ(sheet.stages[1].points, 25 * 0.9);
  ASSERT_EQ(sheet.labs.size(), 1u);
  EXPECT_DOUBLE_EQ(sheet.labs[0].percent, 0.4 * 77.5 * 0.95 + 0.6 * 25 * 0.9);
}

TEST(PointsTest, AFullScoreIsExactly100WithAnyWeights) {
  std::vector<runner::Test> tests;
  std::vector<TestResult> results;
  for (int count = 1; count <= 40; ++count) {
    const std::string name = "Raft2A.Test" + std::to_string(count);
    tests.push_back(MakeTest(name, "2A", 1 + count % 7));
    results.push_back(MakeResult(name, "2A", {kPass}));
    StageScore score = MakeScoreSheet({MakeStage("2A", 100)}, tests, results).stages[0];
    EXPECT_EQ(score.points, 100) << count;
    EXPECT_EQ(score.possible, 100) << count;
    Recount(tests, results, &score);
    EXPECT_EQ(score.points, 100) << count;
  }
}

TEST(PointsTest, ATestThatSaysTooLittleStaysOpen) {
  const ScoreSheet sheet = MakeScoreSheet(
      {MakeStage("2A", 40), MakeStage("2B", 60)},
      {MakeTest("Raft2A.X", "2A", 7), MakeTest("Raft2A.Y", "2A", 3), MakeTest("Raft2B.X", "2B", 5)},
      {MakeResult("Raft2A.X", "2A", {kPass, kPass}), MakeResult("Raft2A.Y", "2A", {kFault, kFault}),
       MakeResult("Raft2B.X", "2B", {kFault, kFault})});
  EXPECT_FALSE(sheet.stages[0].tests[1].graded);
  EXPECT_DOUBLE_EQ(sheet.stages[0].points, 70);
  EXPECT_DOUBLE_EQ(sheet.stages[0].possible, 100);
  EXPECT_DOUBLE_EQ(sheet.stages[1].points, 0);
  EXPECT_DOUBLE_EQ(sheet.labs[0].percent, 0.4 * 70);
}

TEST(PointsTest, HalfOfTheRunsIsEnough) {
  const auto score = [](const TestResult& result) {
    return MakeScoreSheet({MakeStage("2A", 100)}, {MakeTest("Raft2A.X", "2A")}, {result})
        .stages[0]
        .tests[0];
  };
  constexpr Verdict kSkip = Verdict::kSkip;
  EXPECT_EQ(score(MakeResult("Raft2A.X", "2A", {kPass, kSkip})).points, 100);
  EXPECT_EQ(score(MakeResult("Raft2A.X", "2A", {kPass, kSkip, kFault})).points, 0);
  EXPECT_FALSE(score(MakeResult("Raft2A.X", "2A", {kPass, kSkip, kFault})).graded);

  TestResult cut_short = MakeResult("Raft2A.X", "2A", {kPass});
  cut_short.missing = 4;
  EXPECT_FALSE(score(cut_short).graded);
  cut_short.missing = 0;
  cut_short.lost = 4;
  EXPECT_TRUE(score(cut_short).graded);
  EXPECT_EQ(score(cut_short).points, 0);
}

}  // namespace
}  // namespace runner
