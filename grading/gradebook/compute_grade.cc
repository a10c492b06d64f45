// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/compute_grade.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/late_checks.h"
#include "grading/gradebook/marks/work_versions.h"
#include "grading/gradebook/policy/adjustments.h"
#include "grading/gradebook/policy/free_days.h"
#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/policy/unclear_rows.h"
#include "grading/gradebook/upload_checks.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

void RemoveTestName(const std::string& test, Finding* finding) {
  const std::string text = std::exchange(finding->text, {});
  size_t copied = 0;
  for (const auto& [offset, length] : std::exchange(finding->mentions, {})) {
    if (offset < copied || offset > text.size()) break;  // somebody has edited the stored file
    const std::string name = text.substr(offset, length);
    finding->text += text.substr(copied, offset - copied);
    copied = offset + name.size();
    if (name == test) {
      finding->text += "a dropped test";
    } else {
      finding->AppendTestName(name);
    }
  }
  finding->text += text.substr(copied);
}

// Removes the runs of a test that no longer counts. Its name goes too, because it may be hidden.
void ForgetTest(const std::string& test, StoredResult* result, ClassCount* count) {
  const bool is_dropped = std::ranges::count(count->catalog.course.dropped, test) > 0;
  count->remarks.insert(Remark(
      absl::StrCat("The test ", test,
                   is_dropped ? " is dropped in the course" : " is not in this tree",
                   ", so its stored results do not count. The other tests share its points."),
      {result->stage()}, is_dropped ? Remark::Printing::kNever : Remark::Printing::kOnce));
  std::erase_if(result->runs.tests, [&](const TestResult& it) { return it.test.name == test; });
  for (Finding& finding : result->findings) RemoveTestName(test, &finding);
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
    // Such a finding states the old weight. Points that are still open ask for a review by themselves.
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
  const double weight = course.WeightOf(stage);
  return course.exists() || weight == 0 ? weight : weight / percent_of_lab;
}

// Groups the facts by assignment and stage. The assignments are in the order of their deadlines.
std::vector<CellFacts> ByAssignment(const StudentFacts& facts, const std::vector<Excuse>& excuses,
                                    const ClassCount& count, const LatePolicyOfStudent& terms) {
  std::map<std::string, Stage> stages;  // that count, also the missing ones
  for (const Stage& stage : count.catalog.stages) {
    if (count.graded.contains(stage.name)) stages[stage.name] = stage;
  }
  for (const Excuse& excuse : excuses) stages.erase(excuse.stage);
  std::map<std::string, std::vector<StoredResult>> results;
  for (const StoredResult& result : facts.results) {
    results[result.stage()].push_back(result);
    stages.emplace(result.stage(), result.score.stage);
  }
  std::map<std::string, double> percents, submitted_percents;  // by lab
  for (const auto& [name, stage] : stages) {
    percents[stage.lab] += stage.percent;
    if (results.contains(name)) submitted_percents[stage.lab] += stage.percent;
  }

  const Course& course = count.catalog.course;
  std::vector<CellFacts> all;
  for (const Assignment& assignment : count.assignments.all()) {
    CellFacts& cell = all.emplace_back(CellFacts{.assignment = &assignment, .student = &facts});
    const auto marking = std::ranges::find(course.markings, assignment.name, &Marking::assignment);
    if (marking != course.markings.end()) cell.marking = &*marking;
    for (const std::string& name : assignment.stages) {
      if (!stages.contains(name)) continue;
      const Stage& stage = stages[name];
      StageResults& added = cell.stages.emplace_back(StageResults{.name = name});
      added.weight = WeightOf(stage, course, percents[stage.lab]);
      if (!results.contains(name)) continue;
      added.results = std::move(results[name]);
      added.weight_among_submitted = WeightOf(stage, course, submitted_percents[stage.lab]);
    }
  }
  Sort(all, {},
       [&](const CellFacts& it) { return terms.DeadlineOf(it.assignment->stages.front()); });
  return all;
}

StageGrade GradeOf(const Choice& choice) {
  const StoredResult& result = *choice.result;
  StageGrade grade = {
      .score = result.score,
      .version = {{result, choice.receipt, choice.time, choice.late_days, choice.free_days}},
      .deadline = choice.deadline};
  // A result's findings follow from its files, so a number tells those of one kind apart.
  std::map<std::string, int> numbers;
  for (const Finding& it : result.findings) {
    grade.notices.push_back(
        {it.severity, it.kind, absl::StrCat(++numbers[it.kind]), it.text, it.audience});
  }
  grade.notices.insert(grade.notices.end(), choice.notices.begin(), choice.notices.end());
  return grade;
}

// A stage that has only adjustments gets a score without tests.
void StorePoints(const PossibleCell& cell, const Catalog& catalog, StudentGrade* grade) {
  for (const auto& [name, score] : cell.scores) {
    if (grade->Find(name) == nullptr) {
      const Stage& about = *std::ranges::find(catalog.stages, name, &Stage::name);
      grade->stages.push_back({.score = {.stage = about, .possible = 100}});
    }
    StageScore& stored = grade->Find(name)->score;
    stored.points = score.points;
    stored.changes = score.changes;
  }
}

// Takes the excused stages out of the facts, so that they earn nothing and use no free days.
std::vector<Excuse> TakeExcuses(StudentFacts* facts, ClassCount* count) {
  std::map<std::string, const PolicyRow*> rows;  // by stage
  for (const PolicyRow* rule : facts->rules) {
    if (rule->kind == PolicyRow::Kind::kExcuse) rows[rule->stage] = rule;
  }
  std::erase_if(facts->results, [&](const StoredResult& it) { return rows.contains(it.stage()); });
  std::erase_if(facts->rules, [&](const PolicyRow* rule) {
    if (rule->is_about_lateness() || !rows.contains(rule->stage)) return false;
    const auto is_excused = [&](const std::string& stage) { return rows.contains(stage); };
    const bool has_other_stages =
        rule->is_total && !std::ranges::all_of(rule->stages_of_row, is_excused);
    if (rule->is_decision() && !has_other_stages) {
      const PolicyRow& excuse = *rows.at(rule->stage);
      count->remarks.insert(rule->NotUsed(
          absl::StrCat(excuse.place, " excuses ", excuse.who, " from ", rule->stage)));
    }
    return true;
  });
  std::vector<Excuse> excuses;
  excuses.reserve(rows.size());
  for (const auto& [stage, rule] : rows) {
    // A reason is private, and a row for several students may have been written about one of them.
    excuses.push_back({stage, rule->names_one_alone ? rule->comment : ""});
  }
  return excuses;
}

// The staff have decided that these files are the student's own.
void AdmitFiles(const PolicyRow& rule, std::vector<StoredResult>* results) {
  for (StoredResult& result : *results) {
    if (result.stage() != rule.stage || !rule.IsAbout(&result)) continue;
    for (Receipt& receipt : result.receipts) receipt.has_our_solution = false;
  }
}

// A row "handed in" that has found no files may have lost them to another row of its stage.
std::vector<RivalRows> RivalTimes(const LatePolicyOfStudent& terms,
                                  const std::vector<Choice>& choices) {
  std::vector<RivalRows> rivals;
  for (const Choice& choice : choices) {
    for (const PolicyRow* lost : terms.handed_in) {
      if (lost->stage != choice.result->stage() || choice.written.contains(lost)) continue;
      for (const auto& [used, files] : choice.written) {
        const bool has_same_files = lost->files.empty() || files.starts_with(lost->files.front());
        if (has_same_files) rivals.push_back({lost, used});
      }
    }
  }
  return rivals;
}

const PossibleCell& CellOf(const std::vector<PossibleCell>& cells, const std::string& assignment) {
  return *std::ranges::find(cells, assignment, [](const auto& it) { return it.work.assignment; });
}

// A second extension often stands below the first. So two dates need a review only in the cells whose
// points would differ without the row that holds.
void QuestionRivalDates(const RivalRows& rivals, const StudentFacts& facts,
                        const std::vector<PossibleCell>& cells, StudentGrade* grade,
                        ClassCount* count) {
  std::vector<const PolicyRow*> rules = facts.rules;
  std::erase_if(rules, [&](const PolicyRow* it) { return it->place == rivals.later->place; });
  std::set<Remark> made_already;
  const LatePolicyOfStudent terms = TermsOf(rules, count->assignments, &made_already);
  const auto assignments = ByAssignment(facts, grade->excuses, *count, terms);
  for (const PossibleCell& other : ChooseCells(assignments, terms, count->kept_order)) {
    if (CellOf(cells, other.work.assignment).worth == other.worth) continue;
    for (const Choice& it : other.choices) {
      QuestionRivals(rivals, it.result->stage(), grade, &count->remarks);
    }
  }
}

// Work without a submission can be marked, too, if an adjustment has given it points.
void AddWorks(const std::vector<PossibleCell>& cells, const Assignments& assignments,
              StudentGrade* grade) {
  for (const Assignment& assignment : assignments.all()) {
    MarkedWork work = CellOf(cells, assignment.name).work;
    const bool has_files = !work.stage.empty();
    for (const std::string& stage : assignment.stages) {
      if (!has_files && grade->Find(stage) != nullptr) work.stage = stage;
    }
    if (!work.stage.empty()) grade->works.push_back(std::move(work));
  }
}

std::map<std::string, UnixTime> EndsOf(const LatePolicyOfStudent& terms) {
  std::map<std::string, UnixTime> ends = terms.deadlines;
  ends.insert(terms.last_days.begin(), terms.last_days.end());  // only where there is no deadline
  for (auto& [stage, end] : ends) end += terms.grace_seconds;
  return ends;
}

}  // namespace

StudentGrade CountStudent(StudentFacts facts, ClassCount* count) {
  const std::vector<const PolicyRow*> all_rules = facts.rules;
  for (StoredResult& result : facts.results) DropUndatedReceipts(&result);
  const std::vector<PlatformUpload> submitted = UploadsIn(facts.results, count->assignments);
  StudentGrade grade = {.excuses = TakeExcuses(&facts, count)};
  for (StoredResult& result : facts.results) CountTests(&result, count);
  for (const PolicyRow* rule : facts.rules) {
    if (rule->admits_files) AdmitFiles(*rule, &facts.results);
  }

  const LatePolicyOfStudent terms = TermsOf(facts.rules, count->assignments, &count->remarks);
  const std::vector<CellFacts> assignments = ByAssignment(facts, grade.excuses, *count, terms);
  const std::vector<PossibleCell> cells = ChooseCells(assignments, terms, count->kept_order);
  std::vector<Choice> choices;
  for (const PossibleCell& it : cells) {
    choices.insert(choices.end(), it.choices.begin(), it.choices.end());
  }
  for (const Choice& choice : choices) {
    grade.stages.push_back(GradeOf(choice));
    QuestionLateness(facts.results, terms, &grade.stages.back());
    if (const auto flag = QuestionAssignment(choice, submitted, count->assignments))
      grade.stages.back().notices.push_back(*flag);
    count->commits.insert(choice.commits.begin(), choice.commits.end());
  }

  CheckWrittenTimes(choices, facts, terms, &grade, count);
  for (const PossibleCell& it : cells) StorePoints(it, count->catalog, &grade);
  CheckAdjustments(facts, &grade, count);
  QuestionRows(all_rules, &grade, &count->remarks);
  for (const std::vector<RivalRows>& all : {terms.rivals, RivalTimes(terms, choices)}) {
    for (const RivalRows& it : all) QuestionRivalDates(it, facts, cells, &grade, count);
  }
  grade.ends = EndsOf(terms);
  grade.deadlines = terms.deadlines;
  for (const StageGrade& stage : grade.stages) {  // with the platform's extension
    if (stage.deadline) grade.deadlines[stage.name()] = *stage.deadline;
  }
  grade.last_chances = LastChancesOf(terms, grade.deadlines);
  grade.free_days = terms.free_days;
  AddWorks(cells, count->assignments, &grade);
  grade.versions = FindWorkVersions(assignments, cells, terms);
  // Reports list the stages as the labs do. Scripts rely on that, and it says nothing about time.
  Sort(grade.stages, {}, &StageGrade::name);
  return grade;
}

}  // namespace grading
