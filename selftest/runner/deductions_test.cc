// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/deductions.h"

#include <random>
#include <regex>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/results/by_mistake.h"
#include "runner/results/points_text.h"
#include "selftest/runner/some_results.h"

namespace runner {
namespace {

constexpr sim::Conduct kSaveTerm{"save-term", Verdict::kSafety, "2C", "", ""};
constexpr sim::Conduct kSaveVote{"save-vote", Verdict::kSafety, "2C", "", ""};
constexpr sim::Conduct kSaveLog{"save-log", Verdict::kSafety, "2C", "", ""};
constexpr sim::Conduct kOneVote{"one-vote", Verdict::kSafety, "2A", "", ""};
constexpr sim::Conduct kOldTerm{"old-term", Verdict::kSafety, "2A", "", ""};
constexpr sim::Conduct kUpToDate{"up-to-date", Verdict::kSafety, "2B", "", ""};
constexpr sim::Conduct kFewCalls{"few-calls", Verdict::kBudget, "2A", "", ""};
constexpr sim::Rule kSameEntry{"same-entry", Verdict::kSafety, "2B", "", ""};
constexpr sim::Rule kAgreement{"agreement", Verdict::kLiveness, "2B", "", ""};
constexpr sim::Rule kSkipped{"", Verdict::kSkip, "", "", ""};

using RuleList = std::vector<const sim::Rule*>;

// Stage 2C with 20 tests of 5 points. Each has passed with two seeds.
class DeductionsTest : public testing::Test {
 protected:
  DeductionsTest() {
    for (int i = 0; i < 20; ++i) {
      results_.push_back(MakeResult("Raft2C.T" + std::to_string(i), "2C", {kPass, kPass}));
      tests_.push_back(results_.back().test);
    }
  }

  // The run has broken the excused rules, and then `end`, unless that is null.
  void Break(size_t test, size_t seed, RuleList excused, const sim::Rule* end = nullptr) {
    std::vector<runner::Run> parts;
    if (end != nullptr) excused.push_back(end);
    for (const sim::Rule* rule : excused) {
      parts.push_back(MakeRun(tests_[test].name, seed, rule->verdict));
      parts.back().rule = {.id = std::string(rule->id),
                           .stage = std::string(rule->stage),
                           .is_conduct = rule->is_conduct,
                           .is_own_work = rule->is_own_work};
      parts.back().is_excused = true;
    }
    parts.back().is_excused = end == nullptr;
    runner::Run& run = results_[test].runs[seed - 1] = parts.front();
    run.behind.assign(parts.begin() + 1, parts.end());
  }
  void BreakInBoth(size_t test, const RuleList& excused, const sim::Rule* end = nullptr) {
    for (const size_t seed : {1, 2}) Break(test, seed, excused, end);
  }

  StageScore Score() const {
    return MakeScoreSheet({stage_}, tests_, results_, {{"2C", way_}}).stages[0];
  }

  ScoringPolicy way_ = ScoringPolicy::kByShare;
  const Stage stage_ = {.name = "2C", .lab = "2", .percent = 100};
  std::vector<runner::Test> tests_;
  std::vector<TestResult> results_;
};

TEST_F(DeductionsTest, ConductCostsTheSameHoweverOftenItShows) {
  Break(0, 1, {&kSaveTerm});
  EXPECT_EQ(Score().points, 95);
  for (size_t test = 0; test < tests_.size(); ++test) BreakInBoth(test, {&kSaveTerm});
  EXPECT_EQ(Score().points, 95);
}

class ByMistakeTest : public DeductionsTest {
 protected:
  ByMistakeTest() { way_ = ScoringPolicy::kByMistake; }
};

TEST_F(ByMistakeTest, ARunEndsAtARuleThatIsNoConductInThisCounting) {
  constexpr sim::Conduct kRepeat{"raft.snapshot-order.repeat", Verdict::kContract, "2C", "", ""};
  BreakInBoth(0, {&kSaveTerm, &kRepeat, &kSaveVote}, &kSameEntry);
  for (runner::Run& run : results_[0].runs) run = AsCountedByMistake(run);
  EXPECT_EQ(Score().tests[0].points, 0);
  EXPECT_EQ(Score().points, 90);
}

TEST_F(ByMistakeTest, ARuleOfAnEarlierStageCostsHalfAndHasALowerBound) {
  Break(0, 1, {&kOneVote});
  EXPECT_EQ(Score().points, 97.5);
  BreakInBoth(0, {&kOneVote, &kOldTerm, &kFewCalls}, &kUpToDate);
  EXPECT_EQ(Score().points, 90);
}

TEST_F(ByMistakeTest, TheTestsAboutADutyCountTowardsTheBound) {
  BreakInBoth(0, {}, &kSaveTerm);
  EXPECT_EQ(Score().points, 90);
  for (const size_t test : {1, 2, 3}) BreakInBoth(test, {&kSaveVote, &kSaveLog}, &kSaveTerm);
  EXPECT_EQ(Score().points, 75);
}

TEST_F(ByMistakeTest, AWrongAnswerCostsMoreThanASlip) {
  Break(0, 1, {}, &kSameEntry);
  EXPECT_EQ(Score().points, 80);
  for (const size_t test : {0, 1, 2, 3, 4}) BreakInBoth(test, {}, &kSameEntry);
  EXPECT_EQ(Score().points, 75);
  EXPECT_THAT(Score().deductions, testing::IsEmpty());
}

TEST_F(DeductionsTest, StrictCountingHasNoDeductions) {
  BreakInBoth(0, {}, &kSameEntry);
  BreakInBoth(1, {}, &kSaveTerm);
  way_ = ScoringPolicy::kStrict;
  StageScore score = Score();
  EXPECT_EQ(score.points, 90);
  Recount(tests_, results_, &score);
  EXPECT_EQ(score.points, 90);
}

TEST_F(DeductionsTest, ASkipBehindASlipLeavesNoPointsOpen) {
  Break(0, 1, {&kSaveTerm}, &kSkipped);
  EXPECT_EQ(Score().points, 95);
  Break(0, 2, {&kSaveTerm}, &kSkipped);
  EXPECT_TRUE(Score().tests[0].graded);
  EXPECT_EQ(Score().points, 90.25);
}

TEST_F(DeductionsTest, TheTerminalAddsUpByMistake) {
  BreakInBoth(0, {&kSaveTerm}, &kAgreement);
  BreakInBoth(1, {}, &kSaveTerm);
  EXPECT_THAT(
      PointsText({stage_}, tests_, MakeResults(results_)),
      testing::EndsWith("  2C: 81.2 of 100.0\n"
                        "      9.5 lost to agreement: fails 1 test\n"
                        "      9.3 lost to save-term (conduct): seen in 2 tests, fails 1\n"));
}

TEST_F(DeductionsTest, EachRuleTakesItsShareOfWhatIsLeft) {
  constexpr sim::MainTask kWork{"work", Verdict::kBudget, "2C", "", ""};
  constexpr sim::MainTask kEarlierWork{"earlier-work", Verdict::kBudget, "2B", "", ""};
  BreakInBoth(0, {&kSaveTerm, &kOneVote, &kWork, &kEarlierWork}, &kSameEntry);
  EXPECT_NEAR(Score().points, 95 * 0.95 * 0.975 * 0.5 * 0.975 * 0.9, 1e-9);
  const std::string text = PointsText({stage_}, tests_, MakeResults(results_));
  EXPECT_THAT(text, testing::HasSubstr("lost to work (main task):"));
  EXPECT_THAT(text, testing::HasSubstr("lost to earlier-work (conduct):"));
}

constexpr sim::Conduct kBounded{"raft.bounded", Verdict::kBudget, "2C", "", ""};
constexpr sim::MainTask kEverBounded{"raft.bounded.never", Verdict::kBudget, "2C", "", ""};

class MainTaskTest : public DeductionsTest {
 protected:
  // Call this after Break(), which replaces the run.
  void Count(size_t test, int64_t needed, int64_t done) {
    results_[test].runs[0].occasions = {{std::string(kEverBounded.id), needed, done}};
  }
};

TEST_F(MainTaskTest, OneEventDoesNotProveTheTask) {
  Break(0, 1, {&kBounded});
  Count(0, 30, 1);
  Count(1, 10, 0);
  EXPECT_EQ(Score().points, 47.5);
  EXPECT_THAT(Score().deductions.back().why, testing::EndsWith("done at 1 of 40 occasions"));
  EXPECT_THAT(PointsText({stage_}, tests_, MakeResults(results_)),
              testing::EndsWith("52.5 lost to raft.bounded (conduct): seen in 1 test, fails 0\n"
                                "          the main task (raft.bounded.never) was done at 1 of 40 "
                                "occasions\n"));
}

TEST_F(MainTaskTest, OneRunWithoutTheTaskCostsOnlyItsOrdinaryRule) {
  Break(0, 1, {&kEverBounded});
  Count(0, 1, 0);
  Count(1, 1, 1);
  EXPECT_EQ(Score().points, 95);
  Break(2, 1, {&kBounded});
  EXPECT_EQ(Score().points, 95);
  Count(2, 1, 0);
  EXPECT_EQ(Score().points, 47.5);
}

TEST_F(MainTaskTest, MissedOccasionsCostNothingWithoutTheirBrokenRule) {
  Count(0, 10, 0);
  EXPECT_EQ(Score().points, 100);
  Break(1, 1, {&kSaveTerm});
  EXPECT_EQ(Score().points, 95);
}

TEST_F(MainTaskTest, TheOccasionsOfPassedRunsOutlastThoseRuns) {
  Break(0, 1, {&kEverBounded});
  Count(0, 1, 0);
  Count(1, 5, 5);
  StageScore score = Score();
  Recount(tests_, {results_[0]}, &score);
  EXPECT_EQ(score.points, 95);
  score.occasions.clear();  // as in a result of an earlier release
  Recount(tests_, {results_[0]}, &score);
  EXPECT_EQ(score.points, 50);
}

TEST_F(DeductionsTest, ARunWithoutGradedTestsPrintsNoPoints) {
  EXPECT_EQ(PointsText({stage_}, tests_, MakeResults({MakeResult("Mine.Test", "2C", {kPass})})),
            "");
}

TEST_F(DeductionsTest, ARunOfSomeTestsLosesAShareOfTheirPoints) {
  BreakInBoth(0, {}, &kSameEntry);
  results_.resize(3);
  EXPECT_EQ(Score().possible, 15);
  EXPECT_EQ(Score().points, 9);
}

// Made-up solutions, in which each run may show a rule of conduct and an outcome.
class FormulaTest : public DeductionsTest {
 protected:
  struct Breach {
    const sim::Rule* excused;
    const sim::Rule* end;
  };
  using Solution = std::map<std::pair<size_t, size_t>, Breach>;  // by test and seed

  // Returns false if the chosen run has failed before.
  bool FailAnotherRun(Solution* solution) {
    const RuleList duties = {&kSaveTerm, &kSaveVote, &kSaveLog, &kOneVote, &kOldTerm, &kFewCalls};
    const RuleList ends = {nullptr, nullptr, &kSameEntry, &kAgreement, &kUpToDate};
    return solution
        ->insert({{chance_() % tests_.size(), 1 + chance_() % 2},
                  {duties[chance_() % duties.size()], ends[chance_() % ends.size()]}})
        .second;
  }

  double PointsOf(const Solution& solution, const sim::Rule* repaired = nullptr) {
    results_ = clean_;
    for (const auto& [run, breach] : solution) {
      const RuleList excused = breach.excused == repaired ? RuleList{} : RuleList{breach.excused};
      const sim::Rule* const end = breach.end == repaired ? nullptr : breach.end;
      if (!excused.empty() || end != nullptr) Break(run.first, run.second, excused, end);
    }
    return Score().points;
  }

  double SumOfPrintedPointsAndCosts() const {
    static const std::regex number(R"(([0-9.]+) (of 100|lost to))");
    const std::string text = PointsText({stage_}, tests_, MakeResults(results_));
    double sum = 0;
    for (std::sregex_iterator it(text.begin(), text.end(), number), end; it != end; ++it)
      sum += std::stod((*it)[1]);
    return sum;
  }

  const std::vector<TestResult> clean_ = results_;
  std::mt19937 chance_;
};

TEST_F(FormulaTest, EachRepairEarnsPointsAndNoRunIsACliff) {
  for (unsigned seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    chance_.seed(seed);
    Solution solution;
    double points = 100;
    while (FailAnotherRun(&solution)) {
      const double before = std::exchange(points, PointsOf(solution));
      ASSERT_LE(points, before + 1e-9);
      ASSERT_GE(points, (before - 5) * 0.95 * 0.9);
      ASSERT_NEAR(SumOfPrintedPointsAndCosts(), 100, 1e-6);
    }
    for (const auto& [run, breach] : solution) {
      ASSERT_GT(PointsOf(solution, breach.excused), points);
      if (breach.end == nullptr) continue;
      ASSERT_GT(PointsOf(solution, breach.end), points);
    }
  }
}

TEST_F(ByMistakeTest, PricesAddUpAndAnotherMistakeNeverGainsPoints) {
  const RuleList duties = {&kSaveTerm, &kSaveVote, &kSaveLog, &kOneVote, &kOldTerm, &kFewCalls};
  const RuleList ends = {nullptr, nullptr, &kSameEntry, &kAgreement, &kSaveVote, &kOldTerm};
  const std::vector<TestResult> clean = results_;
  for (unsigned seed = 1; seed <= 100; ++seed) {
    std::mt19937 chance(seed);
    results_ = clean;
    double before = 100;
    for (size_t test = 0; test < tests_.size(); ++test) {
      Break(test, 1, {duties[chance() % duties.size()]}, ends[chance() % ends.size()]);
      const StageScore score = Score();
      double lost = 0;
      for (const Cause& cause : FindCauses(results_)) lost += PriceOf(cause, score);
      ASSERT_NEAR(lost, 100 - score.points, 1e-6) << seed;
      ASSERT_LE(score.points, before) << seed;
      before = score.points;
    }
  }
}

}  // namespace
}  // namespace runner
