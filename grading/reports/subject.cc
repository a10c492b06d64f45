// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/subject.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <type_traits>

#include "grading/reports/exports/grade_json.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"

namespace grading {
namespace {

using StageNames = std::vector<std::string>;

StageNames CommonStages(StageNames some, const StageNames& others) {
  std::erase_if(some, [&](const std::string& it) { return std::ranges::count(others, it) == 0; });
  return some;
}

void KeepFindings(const StageNames& stages, std::vector<Finding>* findings) {
  for (Finding& finding : *findings)
    finding.stages = finding.stages.empty() ? stages : CommonStages(finding.stages, stages);
  std::erase_if(*findings, [](const Finding& it) { return it.stages.empty(); });
}

void AddCells(const Grade& whole, const StageNames& stages, Grade* grade) {
  for (const AssignmentCell& cell : whole.cells) {
    const StageNames kept = CommonStages(StagesOfCell(cell), stages);
    if (kept.size() < cell.parts.size()) {
      for (const std::string& stage : kept)
        grade->cells.push_back(CellFor(whole, LoneStage(stage)));
      continue;
    }
    grade->cells.push_back(cell);
    std::ranges::copy_if(whole.marked, std::back_inserter(grade->marked),
                         [&](const MarkedWork& it) { return it.assignment == cell.assignment; });
  }
}

}  // namespace

Grade OnlyStages(const Grade& whole, const StageNames& stages) {
  const auto of_stages = [&](const auto& items, auto stage_of) {
    std::decay_t<decltype(items)> kept;
    for (const auto& item : items) {
      if (std::ranges::count(stages, std::invoke(stage_of, item)) > 0) kept.push_back(item);
    }
    return kept;
  };
  Grade grade = {.submission = whole.submission,
                 .framework = whole.framework,
                 .origins = of_stages(whole.origins, &Origin::stage),
                 .findings = whole.findings,
                 .student = whole.student,
                 .in_roster = whole.in_roster,
                 .roster_row = whole.roster_row,
                 .settled = CommonStages(whole.settled, stages),
                 .history = of_stages(whole.history, &Past::stage),
                 .identifier = whole.identifier,
                 .free_days = whole.free_days};
  grade.results.tests =
      of_stages(whole.results.tests, [](const TestResult& it) { return it.test.stage; });
  grade.sheet.stages =
      of_stages(whole.sheet.stages, [](const StageScore& it) { return it.stage.name; });
  KeepFindings(stages, &grade.findings);
  AddCells(whole, stages, &grade);
  const bool has_course = std::ranges::count(whole.sheet.labs, kWholeCourse, &LabScore::lab) > 0;
  grade.sheet.labs = TotalsOf(grade, has_course);
  // A report of an earlier format knows only its last grading.
  if (std::ranges::all_of(whole.origins,
                          [](const Origin& it) { return it.grading == StageGrading(); })) {
    grade.files = whole.files;
    grade.build = whole.build;
    grade.results.strategy = whole.results.strategy;
    grade.results.fault = whole.results.fault;
    return grade;
  }
  TakeLastGrading(&grade);
  std::map<std::string, std::string> frameworks;
  for (const Origin& it : grade.origins) frameworks[it.stage] = FrameworkOf(whole, it.stage);
  grade.framework = JoinFrameworks(frameworks);
  return grade;
}

ClassGrades OnlyStages(const ClassGrades& whole, const StageNames& stages) {
  ClassGrades grades = WithoutGrades(whole);
  grades.stages = CommonStages(whole.stages, stages);
  for (const Grade& grade : whole.grades) grades.grades.push_back(OnlyStages(grade, stages));
  grades.assignments.clear();
  for (const Assignment& assignment : whole.assignments) {
    const StageNames kept = CommonStages(assignment.stages, stages);
    if (kept == assignment.stages) {
      grades.assignments.push_back(assignment);
      continue;
    }
    for (const std::string& stage : kept) grades.assignments.push_back(LoneStage(stage));
    std::erase_if(grades.markings,
                  [&](const Marking& it) { return it.assignment == assignment.name; });
  }
  return grades;
}

StageNames StagesOfCell(const AssignmentCell& cell) {
  StageNames stages;
  stages.reserve(cell.parts.size());
  for (const CellPart& part : cell.parts) stages.push_back(part.stage);
  return stages;
}

void TakeLastGrading(Grade* grade) {
  const Origin* const origin = LastOrigin(*grade);
  StageGrading last = origin == nullptr ? StageGrading() : origin->grading;
  grade->source = last.source;
  grade->owners = last.owners;
  grade->has_namesake = last.has_namesake;
  grade->digest = last.digest;
  grade->compiler = last.compiler;
  grade->raft = last.raft;
  grade->files = last.files;
  grade->build = last.build;
  last.results.tests = std::move(grade->results.tests);
  grade->results = std::move(last.results);
  for (const Origin& it : grade->origins) {
    if (grade->results.fault.empty()) grade->results.fault = it.grading.results.fault;
  }
}

}  // namespace grading
