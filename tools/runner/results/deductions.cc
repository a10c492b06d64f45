// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/deductions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

namespace grading {
namespace {

// All in points of a whole stage.
constexpr double kShareOfConduct = 5;  // half of it for a rule of an earlier stage
constexpr double kMostForConduct = 25;
constexpr double kMostForEarlierConduct = 10;
constexpr double kLeastForWrongAnswers = 20;

// The points that the cause costs in the tests of the stage. Causes share a test by their runs.
double LossInTests(const Cause& cause, const StageScore& score) {
  double loss = 0;
  for (const Cause::In& in : cause.tests) {
    const auto test = std::ranges::find(score.tests, in.test->test.name, &TestScore::test);
    if (test == score.tests.end() || !test->graded || test->tally.failed == 0) continue;
    const bool counts_stalled = test->tally.failed > in.test->losses() + in.test->lost;
    const int runs = in.losses + (counts_stalled ? in.stalled : 0);
    loss += (test->weight - test->points) * runs / test->tally.failed;
  }
  return loss;
}

class Deductions {
 public:
  Deductions(const std::vector<TestResult>& results, StageScore* score)
      : score_(*score), causes_(FindCauses(results)) {
    std::erase_if(causes_, [this](const Cause& cause) {
      return std::ranges::none_of(cause.tests, [this](const Cause::In& in) {
        return std::ranges::count(score_.tests, in.test->test.name, &TestScore::test) > 0;
      });
    });
    // The stage's own rules pay first. The order must not depend on the results of other stages.
    std::ranges::sort(
        causes_, {}, [this](const Cause& cause) { return std::pair(IsEarlier(cause), cause.key); });
  }

  void ForConduct() {
    double left = kMostForConduct;
    double left_for_earlier = kMostForEarlierConduct;
    const auto spend = [&](const Cause& cause, double points) {
      left -= points;
      if (IsEarlier(cause)) left_for_earlier -= points;
    };
    for (const Cause& cause : causes_) {
      if (cause.first().rule.is_conduct) spend(cause, LossInTests(cause, score_));
    }
    for (const Cause& cause : causes_) {
      const sim::BrokenRule& rule = cause.first().rule;
      if (!rule.is_conduct) continue;
      const double share =
          IsEarlier(cause) ? std::min(kShareOfConduct / 2, left_for_earlier) : kShareOfConduct;
      spend(cause, Take(cause, "conduct: " + rule.id, std::min(share, left)));
    }
  }

  void ForWrongAnswers() {
    const auto cause = std::ranges::find_if(causes_, [](const Cause& it) {
      return IsWrongAnswer(it.first().verdict) && !it.first().rule.is_conduct;
    });
    if (cause == causes_.end()) return;
    // Open points may still be earned.
    double lost = 0;
    for (const TestScore& test : score_.tests) lost += test.graded ? test.weight - test.points : 0;
    for (const Deduction& deduction : score_.deductions) lost += deduction.points;
    const std::string& rule = cause->first().rule.id;
    Take(*cause, absl::StrCat("wrong answer", rule.empty() ? "" : ": ", rule),
         kLeastForWrongAnswers - lost);
  }

 private:
  bool IsEarlier(const Cause& cause) const {
    return cause.first().rule.stage != score_.stage.name && cause.first().rule.stage != "all";
  }

  // Returns the points that it has taken.
  double Take(const Cause& cause, const std::string& why, double points) {
    constexpr double kRoundingError = 1e-9;
    points = std::min(points, score_.points);
    if (points < kRoundingError) return 0;
    score_.deductions.push_back({.cause = cause.key, .why = why, .points = points});
    score_.points -= points;
    return points;
  }

  StageScore& score_;
  std::vector<Cause> causes_;  // of this stage
};

}  // namespace

void Deduct(const std::vector<TestResult>& results, StageScore* score) {
  score->deductions.clear();
  if (score->is_strict) return;
  Deductions deductions(results, score);
  deductions.ForConduct();
  deductions.ForWrongAnswers();
}

double PriceOf(const Cause& cause, const StageScore& score) {
  double price = LossInTests(cause, score);
  for (const Deduction& deduction : score.deductions) {
    price += deduction.cause == cause.key ? deduction.points : 0;
  }
  return price;
}

}  // namespace grading
