// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/deductions.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "runner/results/by_mistake.h"

namespace grading {
namespace {

struct Share {
  double percent;
  const char* kind;
};

Share ShareOf(const Run& run, const std::string& stage) {
  const sim::BrokenRule& rule = run.rule;
  if (!rule.is_conduct)
    return IsWrongAnswer(run.verdict) ? Share{10, "wrong answer"} : Share{5, "outcome"};
  const bool is_earlier = !rule.stage.empty() && rule.stage != "all" && rule.stage != stage;
  if (is_earlier) return {2.5, "conduct of an earlier stage"};
  return rule.is_own_work ? Share{50, "own work"} : Share{5, "conduct"};
}

// A rule pays once, even if it has several causes, as crashes in several places are.
void DeductByShare(std::vector<Cause> causes, StageScore* score) {
  std::ranges::sort(causes, {}, &Cause::key);
  std::map<std::string, const Cause*> rules;
  for (const Cause& cause : causes) rules.emplace(cause.name(), &cause);
  for (const auto& [name, cause] : rules) {
    if (score->points <= 0) return;
    const Share share = ShareOf(cause->first(), score->stage.name);
    score->deductions.push_back({.cause = cause->key,
                                 .why = absl::StrFormat("%s: %s takes %g%% of %.2f", share.kind,
                                                        name, share.percent, score->points),
                                 .points = score->points * share.percent / 100});
    score->points -= score->deductions.back().points;
  }
}

}  // namespace

void Deduct(const std::vector<TestResult>& results, StageScore* score) {
  std::vector<Cause> causes = FindCauses(results);
  std::erase_if(causes, [score](const Cause& cause) {
    return std::ranges::none_of(cause.tests, [score](const Cause::In& in) {
      return std::ranges::count(score->tests, in.test->test.name, &TestScore::test) > 0;
    });
  });
  score->deductions.clear();
  switch (score->way) {
    case Way::kByShare:
      return DeductByShare(std::move(causes), score);
    case Way::kByMistake:
      return DeductByMistake(std::move(causes), score);
    case Way::kStrict:
      return;
  }
}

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

double PriceOf(const Cause& cause, const StageScore& score) {
  double price = LossInTests(cause, score);
  for (const Deduction& deduction : score.deductions) {
    price += deduction.cause == cause.key ? deduction.points : 0;
  }
  return price;
}

}  // namespace grading
