// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/gradebook_changes.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"

namespace grading {
namespace {

// Has the stage counted as 0 in this total of the last report? "" stands for the total of all labs.
bool HasCountedAsZero(const Grade& before, const std::string& stage, const std::string& lab,
                      const ClassGrades& of_class) {
  if (!before.cells.empty())
    return CellFor(before, LoneStage(stage)).standing == Standing::kMissing;
  // Up to format 7, a fault of the framework counted as 0 in a lab. Only a course's total counted
  // absent work, but that also before its deadline.
  const bool is_of_course =
      lab.empty() && std::ranges::count(before.sheet.labs, kWholeCourse, &LabScore::lab) > 0;
  if (const StageScore* score = StageOf(before, stage))
    return score->possible == 0 && !is_of_course;
  return is_of_course && !IsExcused(before, stage) && HasBegun(of_class, LoneStage(stage));
}

// The stages without points that have begun or ceased to count as 0: "1B is missing".
std::string ReasonsOfTotal(const Grade& before, const Grade& now, const std::string& lab,
                           const ClassGrades& of_class) {
  std::vector<std::string> reasons;
  for (const AssignmentCell& cell : now.cells) {
    for (const CellPart& part : cell.parts) {
      if (part.standing == Standing::kPoints || (!lab.empty() && part.lab != lab)) continue;
      const bool is_missing = part.standing == Standing::kMissing;
      if (is_missing == HasCountedAsZero(before, part.stage, lab, of_class)) continue;
      reasons.push_back(absl::StrCat(part.stage, " is ", StandingName(part.standing)));
    }
  }
  return absl::StrJoin(reasons, ", ");
}

void AddChangedTotals(const Grade& before, const Grade& now, const ClassGrades& of_class,
                      std::vector<std::string>* lines) {
  const auto add = [&](const std::string& lab, double from, double to) {
    if (Number(from) == Number(to)) return;
    const std::string reasons = ReasonsOfTotal(before, now, lab, of_class);
    if (reasons.empty()) return;  // the line of a stage explains it
    lines->push_back(absl::StrCat(now.submission, lab.empty() ? " total" : " lab " + lab, ": from ",
                                  Number(from), " to ", Number(to), " (", reasons, ")"));
  };
  for (const LabScore& lab : now.sheet.labs) {
    const auto old = std::ranges::find(before.sheet.labs, lab.lab, &LabScore::lab);
    if (old == before.sheet.labs.end() || lab.lab == kWholeCourse) continue;
    add(lab.lab, old->percent, lab.percent);
  }
  const std::optional<double> from = TotalPercent(before), to = TotalPercent(now);
  if (from && to) add("", *from, *to);
}

// A first mark is no change, but one that is gone is.
void AddChangedMarks(const Grade& before, const Grade& now, std::vector<std::string>* lines) {
  for (const MarkedWork& old_work : before.marked) {
    const MarkedWork* const work = WorkOf(now, old_work.assignment);
    for (const HandMark& old : old_work.marks) {
      const HandMark* const mark = work == nullptr ? nullptr : MarkOf(*work, old.part);
      if (!old.is_marked) continue;
      const std::string from = Number(EarnedPoints(old_work, old));
      const bool is_marked = mark != nullptr && mark->is_marked;
      const std::string to = is_marked ? Number(EarnedPoints(*work, *mark)) : "no mark";
      if (from == to) continue;
      lines->push_back(absl::StrCat(
          now.submission, " ", old_work.assignment, ", ", old.part, ": from ", from, " to ", to,
          is_marked ? absl::StrCat(" (", absl::StrJoin(mark->rows, " and "), ")") : ""));
    }
  }
}

void AddNewLooks(const Grade& before, const Grade& now, std::vector<std::string>* lines) {
  for (const std::string& stage : StagesToLookAt(now)) {
    if (StageOf(before, stage) == nullptr && !IsExcused(before, stage)) continue;
    const std::vector<Finding> known = FindingsOfStage(before.findings, stage);
    std::vector<std::string> reasons;
    for (const Finding& finding : FindingsOfStage(now.findings, stage)) {
      const bool is_known = std::ranges::count(known, finding.kind, &Finding::kind) > 0;
      if (!is_known && AsksForALook(finding)) reasons.push_back(finding.text);
    }
    if (reasons.empty()) continue;
    lines->push_back(absl::StrCat(now.submission, " ", stage, ": needs a look now (",
                                  absl::StrJoin(reasons, " "), ")"));
  }
}

}  // namespace

std::vector<std::string> ChangesOfGradebook(const Grade& before, const Grade& now,
                                            const ClassGrades& of_class) {
  std::vector<std::string> lines;
  AddChangedTotals(before, now, of_class, &lines);
  AddChangedMarks(before, now, &lines);
  if (before.cells.empty()) AddNewLooks(before, now, &lines);
  return lines;
}

}  // namespace grading
