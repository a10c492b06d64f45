// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/points.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/results/deductions.h"
#include "runner/results/main_task.h"
#include "sim/rules.h"

namespace runner {
namespace {

// The pass rate earns the highest step that it reaches. Whole percents make 19 of 20 exactly 95%.
struct Step {
  int percent;
  double factor;
};
constexpr Step kSteps[] = {{100, 1.0}, {99, 0.9}, {95, 0.75}, {80, 0.5}, {50, 0.25}};
constexpr double kWrongAnswerCap = 0.5;

const char* PolicyOf(ScoringPolicy way) {
  if (way == ScoringPolicy::kStrict)
    return "only the factors count, and each violated rule fails its test.";
  if (way == ScoringPolicy::kByMistake) {
    return "a wrong answer also caps the stage at 80. A conduct rule fails only the tests that are "
           "about it, and costs up to 5 points of the stage, once. A rule of a later stage costs "
           "nothing.";
  }
  return "each violated rule then deducts a percentage of the remaining points: 10% for a wrong "
         "answer, 2.5% for conduct of an earlier stage, and 5% otherwise. The stage's main task "
         "deducts 50% if it is missing most of the times that it is needed. A conduct rule fails "
         "only the tests that are about it. A rule of a later stage costs nothing.";
}

// Divides the 100 points of a stage among its tests, whose own points add up to `sum`. Each weight
// is a multiple of 2^-40. Such doubles add up without rounding, so a full score is exactly 100.
class Weights {
 public:
  explicit Weights(double sum) : sum_(sum) {}

  double Next(const Test& test) {
    const double before = Scaled(given_);
    given_ += test.points;
    return Scaled(given_) - before;
  }

 private:
  double Scaled(double points) const {
    constexpr double kUnit = 0x1p-40;
    return sum_ > 0 ? std::round(points * 100 / sum_ / kUnit) * kUnit : 0;
  }

  double sum_;
  double given_ = 0;
};

double PointsOf(const TestScore& score) {
  return score.graded ? score.weight * PointsFactor(score.tally) : 0;
}

TestScore ScoreTest(const Test& test, const TestResult& result, double weight) {
  TestScore score = {
      .test = test.name, .title = test.title, .tally = TallyOf(result), .weight = weight};
  score.hidden = test.hidden;
  score.graded = HasEnoughRuns(score.tally);
  score.points = PointsOf(score);
  return score;
}

StageScore ScoreStage(const Stage& stage, const std::vector<Test>& tests,
                      const std::vector<TestResult>& results) {
  double sum = 0;
  for (const Test& test : tests) sum += test.stage == stage.name ? test.points : 0;
  Weights weights(sum);
  StageScore score;
  score.stage = stage;
  for (const Test& test : tests) {
    if (test.stage != stage.name) continue;
    const auto result = std::ranges::find_if(
        results, [&](const auto& each) { return each.test.name == test.name; });
    if (result == results.end()) continue;
    score.tests.push_back(ScoreTest(test, *result, weights.Next(test)));
    score.points += score.tests.back().points;
    score.possible += score.tests.back().weight;
    AddOccasions(*result, &score.occasions);
  }
  return score;
}

}  // namespace

std::string PointsPolicy(const StagePolicies& countings) {
  std::string text =
      R"(Points: a test earns its weight times a factor of its pass rate over the seeds: all of
them 1, from 99% 0.9, from 95% 0.75, from 80% 0.5, from 50% 0.25, else 0.
A wrong answer (safety, linearizability) on any seed caps the factor at 0.5.
By default, a test gets as many seeds as its plan says, and all of them once a run does not pass.
Skipped runs, and runs that the framework could not finish, count neither way. If fewer than
half of a test's runs count, the test is inconclusive and the grade needs review.
If a submission fails a test with each of the first 5 seeds, or hangs with the first, the other
seeds are not run. Seeds that a slow submission loses count as failed.
The tests of a stage sum to 100 points. The lab's lab.json has the share of each stage.)";
  std::map<ScoringPolicy, std::vector<std::string>> stages;
  for (const StagePolicy& counting : countings) stages[counting.way].push_back(counting.stage);
  for (const auto& [way, names] : stages) {
    absl::StrAppend(&text, "\nIn ", absl::StrJoin(names, ", "), ", ", PolicyOf(way));
  }
  return text;
}

Tally TallyOf(const TestResult& test) {
  Tally tally = {.failed = test.lost, .left_out = test.missing};
  int stalled = 0;
  for (const Run& run : test.runs) {
    const bool is_finding = sim::run_rules::DetectorRule(run.rule.id) != nullptr;
    // Under the strict policy, a finding fails its run. Only that run had the detector, so the others
    // must not outvote it.
    if (is_finding && !run.is_excused) return {.failed = 1};
    const Verdict end = run.LastVerdict();
    ++(IsFailure(end) ? tally.failed : IsLeftOut(end) ? tally.left_out : tally.passed);
    tally.wrong_answers += IsWrongAnswer(end) ? 1 : 0;
    stalled += run.is_excused && !is_finding && IsLeftOut(end) ? 1 : 0;
  }
  if (!HasEnoughRuns(tally)) {  // the excused rule keeps the test from its situation
    tally.left_out -= stalled;
    tally.failed += stalled;
  }
  return tally;
}

bool HasEnoughRuns(const Tally& tally) {
  const int counting = tally.passed + tally.failed;
  return counting > 0 && counting >= tally.left_out;
}

double PointsFactor(const Tally& tally) {
  const int runs = tally.passed + tally.failed;
  if (runs == 0) return 0;
  const auto reached = std::ranges::find_if(
      kSteps, [&](const Step& step) { return tally.passed * 100 >= step.percent * runs; });
  const double factor = reached == std::end(kSteps) ? 0 : reached->factor;
  return tally.wrong_answers > 0 ? std::min(factor, kWrongAnswerCap) : factor;
}

ScoreSheet MakeScoreSheet(const std::vector<Stage>& stages, const std::vector<Test>& tests,
                          const std::vector<TestResult>& results, const StagePolicies& countings) {
  ScoreSheet sheet;
  for (const Stage& stage : stages) {
    StageScore score = ScoreStage(stage, tests, results);
    score.way = ScoringPolicyOf(countings, stage.name);
    Deduct(results, &score);
    if (!score.tests.empty()) sheet.stages.push_back(std::move(score));
  }
  CountLabs(&sheet);
  return sheet;
}

void Recount(const std::vector<Test>& tests, const std::vector<TestResult>& results,
             StageScore* score) {
  const auto about = [&](const TestScore& each) {
    return std::ranges::find(tests, each.test, &Test::name);
  };
  const auto is_gone = [&](const TestScore& each) { return about(each) == tests.end(); };
  const bool is_known = !std::ranges::all_of(score->tests, is_gone);
  if (is_known) std::erase_if(score->tests, is_gone);
  double sum = 0;
  for (const TestScore& test : score->tests) sum += is_known ? about(test)->points : 0;
  Weights weights(sum);
  score->changes.clear();
  score->points = 0;
  for (TestScore& test : score->tests) {
    if (is_known) {
      test.title = about(test)->title;
      test.weight = weights.Next(*about(test));
    }
    test.points = PointsOf(test);
    score->points += test.points;
  }
  Deduct(results, score);
}

void CountLabs(ScoreSheet* sheet) {
  sheet->labs.clear();
  double possible = 0;  // percent of the lab
  double earned = 0;
  for (const StageScore& score : sheet->stages) {
    if (sheet->labs.empty() || sheet->labs.back().lab != score.stage.lab) {
      sheet->labs.push_back({.lab = score.stage.lab});
      possible = earned = 0;
    }
    earned += score.stage.percent * score.points / 100;
    possible += score.stage.percent;
    sheet->labs.back().percent = earned * 100 / possible;
  }
}

}  // namespace runner
