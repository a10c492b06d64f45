// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/deductions.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "runner/results/by_mistake.h"
#include "runner/results/main_task.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

struct Share {
  double percent;
  const char* kind;
};
constexpr Share kShareOfMainTask = {50, "main task"};

// One deduction, before its points are known.
struct Charge {
  Share share;
  const Cause* cause;
  const sim::Occasions* occasions = nullptr;
};
using Charges = std::map<std::string, Charge>;  // by the name of the rule

Share ShareOf(const Run& run, const std::string& stage) {
  const sim::BrokenRule& rule = run.rule;
  if (!rule.is_conduct)
    return IsWrongAnswer(run.verdict) ? Share{10, "wrong answer"} : Share{5, "outcome"};
  const bool is_earlier = !rule.stage.empty() && rule.stage != "all" && rule.stage != stage;
  if (is_earlier) return {2.5, "conduct of an earlier stage"};
  return rule.is_own_work ? kShareOfMainTask : Share{5, "conduct"};
}

// A run may miss a main task that most occasions show. That is one mistake in the task, so it costs
// as the ordinary rule of which the task's rule is a case.
void ChargeRule(const Cause& cause, const StageScore& score, Charges* charges) {
  const std::string name = cause.name();
  const sim::Occasions* const occasions = OccasionsOf(score, name);
  if (occasions == nullptr || IsMissing(*occasions)) {
    charges->emplace(name, Charge{ShareOf(cause.first(), score.stage.name), &cause, occasions});
  } else {
    charges->emplace(sim::WithoutCase(name), Charge{{5, "conduct"}, &cause, occasions});
  }
}

// An imitation of the task may break only the ordinary rule in each run. Without any such rule, the
// student would have no failure to replay, and so the task costs nothing.
void ChargeMissingTask(const sim::Occasions& task, const std::vector<Cause>& causes,
                       Charges* charges) {
  const auto shows_it = [&task](const Cause& cause) {
    return sim::WithoutCase(cause.first().rule.id) == sim::WithoutCase(task.rule);
  };
  const auto cause = std::ranges::find_if(causes, shows_it);
  if (cause != causes.end()) charges->emplace(task.rule, Charge{kShareOfMainTask, &*cause, &task});
}

// A rule pays once, even if it has several causes, as crashes in several places are.
void DeductByShare(std::vector<Cause> causes, StageScore* score) {
  Sort(causes, {}, &Cause::key);
  Charges charges;
  for (const Cause& cause : causes) ChargeRule(cause, *score, &charges);
  for (const sim::Occasions& task : score->occasions) {
    if (IsMissing(task)) ChargeMissingTask(task, causes, &charges);
  }
  for (const auto& [name, charge] : charges) {
    if (score->points <= 0) return;
    std::string why = absl::StrFormat("%s: %s takes %g%% of %.2f", charge.share.kind, name,
                                      charge.share.percent, score->points);
    if (charge.occasions != nullptr) why += "; the task was " + HowOftenDone(*charge.occasions);
    score->deductions.push_back({.cause = charge.cause->key,
                                 .why = std::move(why),
                                 .points = score->points * charge.share.percent / 100});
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
    case ScoringPolicy::kByShare:
      return DeductByShare(std::move(causes), score);
    case ScoringPolicy::kByMistake:
      return DeductByMistake(std::move(causes), score);
    case ScoringPolicy::kStrict:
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

}  // namespace runner
