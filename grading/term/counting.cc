// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/counting.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/old_formats.h"
#include "grading/term/lateness.h"
#include "grading/term/stages.h"

namespace grading {
namespace {

using RemarkSet = std::set<std::string>;
using Kind = Rule::Kind;

void NotUsed(const Rule& rule, const std::string& why, RemarkSet* remarks) {
  remarks->insert(absl::StrCat(rule.place, " is not used, because ", why, "."));
}

// A student's own rule comes before that for everybody, and a later row before an earlier one.
LateTerms TermsOf(const std::vector<const Rule*>& rules, RemarkSet* remarks) {
  std::map<std::tuple<bool, Kind, std::string>, const Rule*> last;
  for (const Rule* rule : rules) {
    if (rule->is_adjustment()) continue;
    const Rule*& place = last[{!rule->who.empty(), rule->kind, rule->stage}];
    if (place != nullptr) NotUsed(*place, absl::StrCat(rule->place, " replaces it"), remarks);
    place = rule;
  }
  LateTerms terms;
  for (const auto& [key, rule] : last) {
    if (rule->kind == Kind::kDeadline) terms.deadlines[rule->stage] = rule->time;
    if (rule->kind == Kind::kHandedIn) terms.handed_in[rule->stage] = rule->time;
    if (rule->kind == Kind::kPercentADay) terms.percent_a_day = rule->number;
    if (rule->kind == Kind::kFreeDays) terms.free_days = rule->number;
  }
  return terms;
}

// Counts the points of the tests with their weights of today. Results of the first formats keep
// their points, because their tests had other names and rules.
void CountTests(const Catalog& catalog, Grade* result, RemarkSet* remarks) {
  StageScore& score = result->sheet.stages[0];
  const auto stage = std::ranges::find(catalog.stages, score.stage.name, &Stage::name);
  if (stage != catalog.stages.end()) score.stage = *stage;
  if (score.possible == 0 || result->origins[0].judge == kUnknownJudge) return;
  const std::vector<TestScore> before = score.tests;
  Recount(catalog.tests, result->results.tests, &score);
  for (const TestScore& test : before) {
    if (std::ranges::count(score.tests, test.test, &TestScore::test) > 0) continue;
    const bool is_dropped = std::ranges::count(catalog.course.dropped, test.test) > 0;
    remarks->insert(absl::StrCat(
        "The test ", test.test, is_dropped ? " is dropped in the course" : " is not in this tree",
        ", so its stored results do not count. The other tests share its points."));
    std::erase_if(result->results.tests,
                  [&](const TestResult& it) { return it.test.name == test.test; });
  }
}

// The stage that an adjustment changes. A student who has not handed it in gets one without tests.
// Null if the adjustment has no effect.
StageScore* AdjustedStage(const Catalog& catalog, const std::set<std::string>& graded,
                          const Rule& rule, Grade* grade, RemarkSet* remarks) {
  std::vector<StageScore>& stages = grade->sheet.stages;
  const auto found = std::ranges::find(stages, rule.stage,
                                       [](const StageScore& score) { return score.stage.name; });
  if (found != stages.end() && found->tests.empty() && rule.who.empty()) return nullptr;
  if (found != stages.end() && found->possible > 0) return &*found;
  if (found != stages.end()) {
    if (!rule.who.empty()) NotUsed(rule, "the framework could not grade that stage", remarks);
  } else if (!graded.contains(rule.stage) && (rule.kind != Kind::kSet || rule.who.empty())) {
    NotUsed(rule, absl::StrCat(rule.stage, " is not graded yet"), remarks);
  } else if (rule.who.empty()) {
    return nullptr;
  } else if (rule.kind == Kind::kAddPercent || rule.kind == Kind::kAccept) {
    NotUsed(rule, absl::StrCat(rule.who, " has handed in nothing for ", rule.stage), remarks);
  } else {
    stages.push_back(
        {.stage = *std::ranges::find(catalog.stages, rule.stage, &Stage::name), .possible = 100});
    return &stages.back();
  }
  return nullptr;
}

void Adjust(const Rule& rule, StageScore* score, Grade* grade) {
  if (rule.kind == Kind::kSet || rule.kind == Kind::kAccept) grade->settled.push_back(rule.stage);
  if (rule.kind == Kind::kAccept) return;
  double points = rule.number;
  if (rule.kind == Kind::kAddPercent) points *= score->points / 100;
  if (rule.kind == Kind::kSet) {
    for (const Change& change : score->changes) points -= change.points;
    points -= score->points;
  }
  score->changes.push_back({rule.comment, points});
}

// The reason why the points or the files differ from those before.
std::string Reason(const Past& before, const Past& now) {
  if (before.files != now.files) return "another submission counts";
  if (before.judge != now.judge) return "the tests have changed";
  if (before.changes == now.changes) return "the tests are worth other points";
  return now.changes.empty() ? "points are no longer changed by hand" : now.changes;
}

}  // namespace

Grade CountStudent(const Catalog& catalog, const std::set<std::string>& graded,
                   std::vector<Grade> results, const std::vector<const Rule*>& rules,
                   std::set<std::string>* remarks) {
  LateTerms terms = TermsOf(rules, remarks);
  // The earliest deadline gets the free days first.
  std::map<std::pair<int64_t, std::string>, std::vector<Grade>> by_stage;
  for (Grade& result : results) {
    CountTests(catalog, &result, remarks);
    const std::string stage = result.origins[0].stage;
    const auto deadline = terms.deadlines.find(stage);
    by_stage[{deadline == terms.deadlines.end() ? 0 : deadline->second, stage}].push_back(
        std::move(result));
  }
  std::vector<Grade> chosen;
  chosen.reserve(by_stage.size());
  for (auto& [key, of_stage] : by_stage) {
    chosen.push_back(ChooseSubmission(std::move(of_stage), &terms));
  }
  Grade grade = JoinStages(std::move(chosen));
  for (const Rule* rule : rules) {
    if (rule->is_adjustment()) {
      StageScore* score = AdjustedStage(catalog, graded, *rule, &grade, remarks);
      if (score != nullptr) Adjust(*rule, score, &grade);
    } else if (rule->kind == Kind::kHandedIn &&
               std::ranges::count(grade.origins, rule->stage, &Origin::stage) == 0) {
      NotUsed(*rule, absl::StrCat(rule->who, " has no submission of ", rule->stage), remarks);
    } else if (rule->kind == Kind::kHandedIn && !terms.deadlines.contains(rule->stage)) {
      remarks->insert(
          absl::StrCat(rule->place, " costs nothing, because ", rule->stage, " has no deadline."));
    }
  }
  for (StageScore& score : grade.sheet.stages) {
    for (const Change& change : score.changes) score.points += change.points;
    score.points = std::max(0.0, score.points);
  }
  SortStages(&grade.sheet);
  return grade;
}

void Remember(absl::Time now, Grade* grade) {
  for (const StageScore& score : grade->sheet.stages) {
    if (score.possible == 0) continue;
    Past past = {
        .time = absl::ToUnixSeconds(now), .stage = score.stage.name, .points = score.points};
    for (const Change& change : score.changes) {
      absl::StrAppend(&past.changes, past.changes.empty() ? "" : "; ", change.why, " (",
                      change.points < 0 ? "" : "+", Number(change.points), ")");
    }
    const auto origin = std::ranges::find(grade->origins, past.stage, &Origin::stage);
    past.why = origin == grade->origins.end() ? past.changes : "graded";
    if (origin != grade->origins.end()) {
      past.files = origin->files;
      past.judge = origin->judge;
      past.submission = origin->submission;
    }
    const auto before =
        std::ranges::find(grade->history.rbegin(), grade->history.rend(), past.stage, &Past::stage);
    if (before != grade->history.rend()) {
      if (Number(before->points) == Number(past.points) && before->files == past.files) continue;
      past.why = Reason(*before, past);
    }
    grade->history.push_back(std::move(past));
  }
}

}  // namespace grading
