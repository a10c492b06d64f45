// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/breakdown.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_join.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"

namespace grading {
namespace {

// The first change of a late stage is its penalty, even if free days make it 0 (gradebook/choice.cc). All
// other changes are adjustments.
bool HasPenalty(const Grade& grade, const StageScore& score) {
  const Origin* const origin = OriginOf(grade, score.stage.name);
  return origin != nullptr && origin->late_days > 0 && !score.changes.empty();
}

// A score stops at 0, so subtracting the changes from it would not always give these points.
double PointsBeforeChanges(const StageScore& score) {
  if (score.changes.empty()) return score.points;
  double points = 0;
  for (const TestScore& test : score.tests) points += test.points;
  for (const Deduction& deduction : score.deductions) points -= deduction.points;
  return points;
}

enum class Penalty { kWaived, kApplied };

double ScoreWithoutAdjustments(const Grade& grade, const Assignment& assignment, Penalty penalty) {
  Grade unadjusted = {.cells = {CellFor(grade, assignment)}, .marked = grade.marked};
  for (CellPart& part : unadjusted.cells.front().parts) {
    if (part.standing != Standing::kPoints) continue;
    const StageScore& score = *StageOf(grade, part.stage);
    part.points = PointsBeforeChanges(score);
    if (penalty == Penalty::kApplied && HasPenalty(grade, score))
      part.points += score.changes.front().points;
  }
  for (MarkedWork& work : unadjusted.marked) {
    if (penalty == Penalty::kWaived) work.late_percent = 0;
    for (HandMark& mark : work.marks) {
      for (const RubricItem& deduction : mark.deductions) {
        if (deduction.name.empty()) mark.points += deduction.points;  // of a row "total of"
      }
    }
  }
  return CellFor(unadjusted, assignment).points;
}

void AddScoreCells(const std::optional<Breakdown::Scores>& scores, CsvRow* row) {
  if (!scores) {
    row->Text("").Text("").Text("").Text("");
    return;
  }
  // The differences of the rounded scores add up to the printed score.
  const double earned = AsPrinted(scores->earned), after_penalty = AsPrinted(scores->after_penalty);
  const double score = AsPrinted(scores->after_adjustments);
  row->Points(earned).Points(after_penalty - earned).Points(score - after_penalty).Points(score);
}

}  // namespace

Breakdown BreakdownOf(const Grade& grade, const Assignment& assignment) {
  Breakdown breakdown;
  for (const std::string& stage : assignment.stages) {
    if (const Origin* const origin = OriginOf(grade, stage)) {
      breakdown.late_days = std::max(breakdown.late_days, origin->late_days);
      breakdown.free_days = std::max(breakdown.free_days, origin->free_days);
    }
    const StageScore* const score = StageOf(grade, stage);
    if (score == nullptr) continue;
    const size_t penalties = HasPenalty(grade, *score) ? 1 : 0;
    for (const Change& adjustment : std::span(score->changes).subspan(penalties)) {
      breakdown.is_adjusted = true;
      const bool is_known = std::ranges::count(breakdown.comments, adjustment.why) > 0;
      if (!is_known && !adjustment.why.empty()) breakdown.comments.push_back(adjustment.why);
    }
  }
  if (const std::optional<double> points = PointsOfCell(CellFor(grade, assignment))) {
    breakdown.scores = {
        .earned = ScoreWithoutAdjustments(grade, assignment, Penalty::kWaived),
        .after_penalty = ScoreWithoutAdjustments(grade, assignment, Penalty::kApplied),
        .after_adjustments = *points};
  }
  return breakdown;
}

std::string BreakdownCsv(const ClassGrades& grades) {
  std::string text = CsvHeader({"identifier", "student", "login", "sid", "email", "assignment",
                                "state", "late days", "free days", "earned", "late penalty",
                                "adjustment", "score", "comment"});
  for (const Grade& grade : grades.grades) {
    const Student& student = grade.student;
    for (const Assignment& assignment : grades.assignments) {
      if (!HasBegun(grades, assignment)) continue;
      const Standing standing = CellFor(grade, assignment).standing;
      const Breakdown breakdown = BreakdownOf(grade, assignment);
      CsvRow row;
      row.Text(grade.identifier).Text(student.student).Text(student.sis_login_id);
      row.Text(student.sis_user_id).Text(student.email).Text(assignment.name);
      row.Text(standing == Standing::kPoints ? "graded" : StandingName(standing));
      row.Points(breakdown.late_days).Points(breakdown.free_days);
      AddScoreCells(breakdown.scores, &row);
      row.Text(absl::StrJoin(breakdown.comments, "; "));
      text += row.str();
    }
  }
  return text;
}

}  // namespace grading
