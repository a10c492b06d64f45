// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/counting.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/old_formats.h"
#include "grading/term/adjustments.h"
#include "grading/term/free_days.h"
#include "grading/term/late_terms.h"

namespace grading {
namespace {

// Removes the runs of a test that no longer counts. Its name goes too, because it may be hidden.
void ForgetTest(const std::string& test, StoredResult* result, ClassCount* count) {
  const bool is_dropped = std::ranges::count(count->catalog.course.dropped, test) > 0;
  count->remarks.insert(absl::StrCat(
      "The test ", test, is_dropped ? " is dropped in the course" : " is not in this tree",
      ", so its stored results do not count. The other tests share its points."));
  std::erase_if(result->runs.tests, [&](const TestResult& it) { return it.test.name == test; });
  // A name ends before one of these marks. Without the mark, it could be a part of a longer name.
  for (const char* mark : {" ", ",", ".", ")"}) {
    for (Finding& finding : result->findings) {
      absl::StrReplaceAll({{test + mark, absl::StrCat("a dropped test", mark)}}, &finding.text);
    }
  }
}

// Counts the points of the tests with their weights of today.
void CountTests(StoredResult* result, ClassCount* count) {
  const Catalog& catalog = count->catalog;
  StageScore& score = result->score;
  const auto stage = std::ranges::find(catalog.stages, score.stage.name, &Stage::name);
  if (stage != catalog.stages.end()) score.stage = *stage;
  // Nobody knows whether the tests of an unknown judge are those that have their names today.
  if (result->is_fault() || result->judge == kUnknownJudge) return;
  const std::vector<TestScore> before = score.tests;
  Recount(catalog.tests, result->runs.tests, &score);
  for (const TestScore& old : before) {
    const auto now = std::ranges::find(score.tests, old.test, &TestScore::test);
    if (now == score.tests.end()) ForgetTest(old.test, result, count);
    // Such a finding states the old weight. Points that are still open ask for a look by themselves.
    if (now == score.tests.end() || now->weight != old.weight) {
      std::erase_if(result->findings, [](const Finding& it) { return it.kind == "open-points"; });
    }
  }
  for (TestScore& test : score.tests) {  // a course may have published a hidden test, or hidden one
    const auto today = std::ranges::find(catalog.tests, test.test, &Test::name);
    if (today != catalog.tests.end()) test.hidden = today->hidden;
  }
}

// The stage's weight in TotalPercent(), up to a common factor.
double WeightOf(const Stage& stage, const Course& course, double percent_of_lab) {
  if (const CourseStage* in_course = course.FindStage(stage.name)) return in_course->share;
  return course.exists() || stage.percent == 0 ? 0 : stage.percent / percent_of_lab;
}

// Groups the results by assignment and stage. The assignments are in the order of their deadlines.
std::vector<AssignmentResults> ByAssignment(const std::vector<StoredResult>& results,
                                            const Course& course, const LateTerms& terms) {
  std::map<std::string, std::vector<StoredResult>> by_stage;
  for (const StoredResult& result : results) by_stage[result.stage()].push_back(result);
  std::map<std::string, double> percents;  // of the stages that were handed in, by lab
  for (const auto& [name, of_stage] : by_stage) {
    const Stage& stage = of_stage.front().score.stage;
    percents[stage.lab] += stage.percent;
  }
  std::map<std::pair<std::optional<UnixTime>, std::string>, AssignmentResults> by_deadline;
  for (auto& [name, of_stage] : by_stage) {
    const Stage& stage = of_stage.front().score.stage;
    const double weight = WeightOf(stage, course, percents[stage.lab]);
    const std::string first = terms.assignments.StagesWith(name).front();
    by_deadline[{terms.DeadlineOf(name), first}].push_back({std::move(of_stage), weight});
  }
  std::vector<AssignmentResults> assignments;
  for (auto& [key, stages] : by_deadline) assignments.push_back(std::move(stages));
  return assignments;
}

StageGrade GradeOf(const Choice& choice) {
  const StoredResult& result = *choice.result;
  StageGrade grade = {.score = result.score,
                      .version = {{result, choice.receipt, choice.time, choice.late_days}},
                      .deadline = choice.deadline};
  if (choice.penalty) grade.score.changes.push_back(*choice.penalty);
  // A result's findings follow from its files, so a number tells those of one kind apart.
  std::map<std::string, int> numbers;
  for (const Finding& it : result.findings) {
    grade.notices.push_back({it.severity, it.kind, absl::StrCat(++numbers[it.kind]), it.text});
  }
  grade.notices.insert(grade.notices.end(), choice.notices.begin(), choice.notices.end());
  return grade;
}

// Takes the excused stages out of the facts, so that they earn nothing and use no free days.
std::vector<Excuse> TakeExcuses(StudentFacts* facts, ClassCount* count) {
  std::map<std::string, const Rule*> rows;  // by stage
  for (const Rule* rule : facts->rules) {
    if (rule->kind == Rule::Kind::kExcuse) rows[rule->stage] = rule;
  }
  std::erase_if(facts->results, [&](const StoredResult& it) { return rows.contains(it.stage()); });
  std::erase_if(facts->rules, [&](const Rule* rule) {
    if (rule->is_late_term() || !rows.contains(rule->stage)) return false;
    if (rule->is_decision()) {
      const Rule& excuse = *rows.at(rule->stage);
      count->remarks.insert(rule->NotUsed(
          absl::StrCat(excuse.place, " excuses ", excuse.who, " from ", rule->stage)));
    }
    return true;
  });
  std::vector<Excuse> excuses;
  for (const auto& [stage, rule] : rows) excuses.push_back({stage, rule->comment});
  return excuses;
}

}  // namespace

StudentGrade CountStudent(StudentFacts facts, ClassCount* count) {
  StudentGrade grade = {.excuses = TakeExcuses(&facts, count)};
  for (StoredResult& result : facts.results) CountTests(&result, count);

  const LateTerms terms = TermsOf(facts.rules, count->assignments, &count->remarks);
  const std::vector<AssignmentResults> assignments =
      ByAssignment(facts.results, count->catalog.course, terms);
  const std::vector<Choice> choices = ChooseVersions(assignments, terms);
  for (const Choice& choice : choices) {
    grade.stages.push_back(GradeOf(choice));
    count->commits.insert(choice.commits.begin(), choice.commits.end());
  }

  CheckWrittenTimes(choices, terms, &grade, count);
  Adjust(facts, &grade, count);
  std::ranges::sort(grade.stages, {}, &StageGrade::name);
  return grade;
}

}  // namespace grading
