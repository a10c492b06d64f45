// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns runs into points. docs/points.md has the rules.
//
// More passes never give fewer points, and the same results always give the same points.

#ifndef RAFTLAB_RUNNER_RESULTS_POINTS_H_
#define RAFTLAB_RUNNER_RESULTS_POINTS_H_

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "runner/results/results.h"
#include "runner/results/scoring_policy.h"

namespace runner {

// The rules in short, for the reports of a grading.
std::string PointsPolicy(const StagePolicies& countings);

// The number of a test's runs by their end. An excused rule does not count here.
struct Tally {
  int passed = 0;
  int failed = 0;         // wrong answers included
  int wrong_answers = 0;  // safety, linearizability
  int left_out = 0;       // skipped runs, framework faults, runs without time

  bool operator==(const Tally&) const = default;
};
BOOST_DESCRIBE_STRUCT(Tally, (), (passed, failed, wrong_answers, left_out))
Tally TallyOf(const TestResult& test);

// False if too few runs count for a grade, so the test's points stay open.
bool HasEnoughRuns(const Tally& tally);

// The share of its weight that a test earns, from 0 to 1.
double PointsFactor(const Tally& tally);

struct TestScore {
  std::string test;
  std::string title;
  Tally tally;
  double weight = 0;
  double points = 0;
  bool graded = true;   // false: too few runs count, so the points are open
  bool hidden = false;  // students see it only in the sum of their stage

  bool operator==(const TestScore&) const = default;
};
BOOST_DESCRIBE_STRUCT(TestScore, (), (test, title, tally, weight, points, graded, hidden))

// Points that do not come from tests, as for a late submission.
struct Change {
  std::string why;
  double points = 0;  // often negative

  bool operator==(const Change&) const = default;
};
BOOST_DESCRIBE_STRUCT(Change, (), (why, points))

// The part of a mistake's price that no test carries (deductions.h).
struct Deduction {
  std::string cause;  // its key (causes.h)
  std::string why;
  double points = 0;  // positive

  bool operator==(const Deduction&) const = default;
};
BOOST_DESCRIBE_STRUCT(Deduction, (), (cause, why, points))

struct StageScore {
  Stage stage;
  std::vector<TestScore> tests;
  std::vector<Change> changes;
  double points = 0;    // of the tests, the deductions and the changes
  double possible = 0;  // 100, or 0 if the framework could not grade the submission at all
  ScoringPolicy way = ScoringPolicy::kByShare;
  std::vector<Deduction> deductions = {};
  // Summed over all runs. A stored result keeps these sums, because it drops the runs that have passed.
  std::vector<sim::Occasions> occasions = {};

  bool operator==(const StageScore&) const = default;
};
BOOST_DESCRIBE_STRUCT(StageScore, (),
                      (stage, tests, changes, points, possible, way, deductions, occasions))

// In a course, the last LabScore of a student's grade has this name, and is the total.
inline constexpr char kWholeCourse[] = "course";

struct LabScore {
  std::string lab;
  double percent = 0;  // of the selected stages

  bool operator==(const LabScore&) const = default;
};
BOOST_DESCRIBE_STRUCT(LabScore, (), (lab, percent))

struct ScoreSheet {
  std::vector<StageScore> stages;
  std::vector<LabScore> labs;

  bool operator==(const ScoreSheet&) const = default;
};
BOOST_DESCRIBE_STRUCT(ScoreSheet, (), (stages, labs))

// The points of the tests that have results. `tests` are all tests of the stages: their points are
// scaled so that those of a stage sum to 100. `countings` are as in the runs' campaign.
ScoreSheet MakeScoreSheet(const std::vector<Stage>& stages, const std::vector<Test>& tests,
                          const std::vector<TestResult>& results,
                          const StagePolicies& countings = {});

// Counts the points of a stage again, from its tallies and from what its tests are worth now. It
// has no changes afterwards. A test that is no longer in `tests` is removed. If none of its tests is
// there, the stage keeps its weights. `results` need only the failed runs.
void Recount(const std::vector<Test>& tests, const std::vector<TestResult>& results,
             StageScore* score);

// Counts the labs' percents again, from the points of the stages.
void CountLabs(ScoreSheet* sheet);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_POINTS_H_
