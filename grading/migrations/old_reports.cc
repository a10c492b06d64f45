// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_reports.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"

namespace grading {

bool PredatesCells(const Grade& report) { return HasReport(report) && report.cells.empty(); }

bool HasCountedAsZero(const Grade& before, const std::string& stage, const std::string& lab,
                      const ClassGrades& of_class) {
  // Up to format 7, a fault of the framework counted as 0 in a lab. Only a course's total counted
  // absent work, but that also before its deadline.
  const bool is_of_course =
      lab.empty() && std::ranges::count(before.sheet.labs, kWholeCourse, &LabScore::lab) > 0;
  if (const StageScore* score = StageOf(before, stage))
    return score->possible == 0 && !is_of_course;
  return is_of_course && !IsExcused(before, stage) && HasBegun(of_class, LoneStage(stage));
}

void AddNewLooks(const Grade& before, const Grade& now, std::vector<GradebookChange>* lines) {
  for (const std::string& stage : StagesToReview(now)) {
    if (StageOf(before, stage) == nullptr && !IsExcused(before, stage)) continue;
    const std::vector<Finding> known = FindingsOfStage(before.findings, stage);
    std::vector<std::string> reasons;
    for (const Finding& finding : FindingsOfStage(now.findings, stage)) {
      const bool is_known = std::ranges::count(known, finding.kind, &Finding::kind) > 0;
      if (!is_known && RequiresReview(finding)) reasons.push_back(finding.text);
    }
    if (reasons.empty()) continue;
    lines->push_back(
        {.title = stage,
         .text = absl::StrCat("needs review now (", absl::StrJoin(reasons, " "), ")")});
  }
}

void RecallMaxima(const std::vector<MarkRow>& rows, const Grade& last_report, Ledger* ledger) {
  for (const MarkRow& row : rows) {
    const MarkedWork* const work = WorkOf(last_report, row.assignment);
    const HandMark* const old = work == nullptr ? nullptr : MarkOf(*work, row.part);
    if (row.maximum || old == nullptr || !old->is_marked) continue;
    if (row.deductions || row.points == old->points) ledger->MaximumFor(row.rule, old->possible);
  }
}

}  // namespace grading
