// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/gradebook_changes.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/migrations/old_reports.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/subject.h"

namespace grading {
namespace {

// The stages without points that have begun or ceased to count as 0: "1B is missing".
std::string ReasonsOfTotal(const Grade& before, const Grade& now, const std::string& lab,
                           const ClassGrades& of_class) {
  std::vector<std::string> reasons;
  for (const AssignmentCell& cell : now.cells) {
    for (const CellPart& part : cell.parts) {
      if (part.standing == Standing::kPoints || (!lab.empty() && part.lab != lab)) continue;
      const bool is_missing = part.standing == Standing::kMissing;
      const bool was_missing =
          before.cells.empty()
              ? HasCountedAsZero(before, part.stage, lab, of_class)
              : CellFor(before, LoneStage(part.stage)).standing == Standing::kMissing;
      if (is_missing == was_missing) continue;
      reasons.push_back(absl::StrCat(part.stage, " is ", StandingName(part.standing)));
    }
  }
  return absl::StrJoin(reasons, ", ");
}

// A column of the gradebook.
struct Heading {
  enum class Kind { kStage, kMark, kAssignment, kTotal };
  Kind kind;
  std::string title;
  std::string name = {};  // of the stage, the assignment or the lab
  std::string part = {};

  bool is_sum() const { return kind == Kind::kAssignment || kind == Kind::kTotal; }
  auto operator<=>(const Heading&) const = default;
};

Heading HeadingOfStage(const std::string& stage) { return {Heading::Kind::kStage, stage, stage}; }

constexpr char kExcusedValue[] = "excused";

// The filled cells of a student's row, rounded as in the exports.
std::map<Heading, std::string> ValuesOfRow(const Grade& grade) {
  std::map<Heading, std::string> values;
  for (const StageScore& score : grade.sheet.stages) {
    if (score.possible > 0) values[HeadingOfStage(score.stage.name)] = Number(score.points);
  }
  for (const std::string& stage : ExcusedStages(grade))
    values[HeadingOfStage(stage)] = kExcusedValue;
  for (const MarkedWork& work : grade.marked) {
    for (const HandMark& mark : work.marks) {
      const Heading heading = {Heading::Kind::kMark, absl::StrCat(work.assignment, ", ", mark.part),
                               work.assignment, mark.part};
      if (mark.is_marked) values[heading] = Number(EarnedPoints(work, mark));
    }
  }
  for (const AssignmentCell& cell : grade.cells) {
    const Heading heading = {Heading::Kind::kAssignment, "assignment " + cell.assignment,
                             cell.assignment};
    if (cell.standing == Standing::kPoints) values[heading] = Number(cell.points);
    if (cell.standing == Standing::kExcused) values[heading] = kExcusedValue;
  }
  for (const auto& [lab, percent] : grade.sheet.labs) {
    if (lab != kWholeCourse) values[{Heading::Kind::kTotal, "lab " + lab, lab}] = Number(percent);
  }
  if (const auto total = TotalPercent(grade))
    values[{Heading::Kind::kTotal, "total"}] = Number(*total);
  return values;
}

std::string ReasonOfStage(const Grade& before, const Grade& now, const std::string& stage,
                          const Semester& semester) {
  if (StageOf(before, stage) == nullptr || IsExcused(now, stage)) return "";
  if (const StageScore* score = StageOf(now, stage); score != nullptr && score->possible > 0) {
    const auto last =
        std::ranges::find(now.history.rbegin(), now.history.rend(), stage, &Past::stage);
    return last == now.history.rend() ? "" : last->why;
  }
  const Origin* const origin = OriginOf(before, stage);
  const auto heirs = semester.students_of.find(origin == nullptr ? "" : origin->submission);
  if (heirs == semester.students_of.end()) return "its submission or its row is gone";
  const std::string& heir = semester.grades.grades[heirs->second[0]].submission;
  if (heir != now.submission) return "its submission counts for " + heir;
  return absl::StrCat(stage, " is ", StandingName(CellFor(now, LoneStage(stage)).standing), " now");
}

// Empty if the two reports do not show the reason.
std::string ReasonOfChange(const Grade& before, const Grade& now, const Heading& heading,
                           const Semester& semester) {
  if (heading.kind == Heading::Kind::kStage)
    return ReasonOfStage(before, now, heading.name, semester);
  if (heading.kind == Heading::Kind::kTotal)
    return ReasonsOfTotal(before, now, heading.name, semester.grades);
  const MarkedWork* const work = WorkOf(now, heading.name);
  const HandMark* const mark = work == nullptr ? nullptr : MarkOf(*work, heading.part);
  if (mark == nullptr) return "";
  std::string reason = absl::StrJoin(mark->rows, " and ");
  for (const RubricItem& it : mark->deductions) {
    if (it.name.empty()) absl::StrAppend(&reason, "; ", it.text);  // of a row "total of"
  }
  return reason;
}

// Missing work has counted as 0, so its first score is a change.
bool IsFirstScore(const Grade& before, const Grade& now, const Heading& heading) {
  if (heading.kind == Heading::Kind::kMark || PredatesCells(before)) return false;
  std::vector<std::string> stages = {heading.name};
  if (heading.kind == Heading::Kind::kAssignment) {
    const auto cell = std::ranges::find(now.cells, heading.name, &AssignmentCell::assignment);
    if (cell == now.cells.end()) return false;
    stages = StagesOfCell(*cell);
  }
  return std::ranges::all_of(stages, [&](const std::string& stage) {
    const std::vector<CellPart> parts = CellFor(before, LoneStage(stage)).parts;
    const bool has_counted =
        !parts.empty() && (parts[0].counts() || parts[0].standing == Standing::kExcused);
    return !has_counted && !IsExcused(now, stage);
  });
}

void AddChangedValues(const Grade& before, const Grade& now, const Semester& semester,
                      std::vector<GradebookChange>* lines) {
  std::map<Heading, std::pair<std::optional<std::string>, std::optional<std::string>>> row;
  for (const auto& [heading, value] : ValuesOfRow(before)) row[heading].first = value;
  for (const auto& [heading, value] : ValuesOfRow(now)) row[heading].second = value;
  for (const auto& [heading, values] : row) {
    if (values.first == values.second) continue;
    if (heading.kind == Heading::Kind::kAssignment) {
      const auto stage = row.find(HeadingOfStage(heading.name));
      const bool repeats_its_stage = stage != row.end() && stage->second == values;
      if (repeats_its_stage || PredatesCells(before)) continue;
    }
    const char* const none = heading.kind == Heading::Kind::kMark ? "no mark" : "no grade";
    const std::string why = ReasonOfChange(before, now, heading, semester);
    // The totals come last, so they see all other changes of the student.
    const bool follows_first_scores = why.empty() && !lines->empty() &&
                                      std::ranges::all_of(*lines, &GradebookChange::is_first_score);
    const bool is_first = heading.kind == Heading::Kind::kTotal
                              ? follows_first_scores
                              : IsFirstScore(before, now, heading);
    std::string text =
        absl::StrCat("from ", values.first.value_or(none), " to ", values.second.value_or(none));
    if (!why.empty()) absl::StrAppend(&text, " (", why, ")");
    lines->push_back({.title = heading.title,
                      .text = text,
                      .is_sum = heading.is_sum(),
                      .is_first_score = is_first});
  }
}

}  // namespace

std::map<std::string, std::vector<GradebookChange>> ChangesOfGradebook(const Store& store,
                                                                       const Semester& semester) {
  std::map<std::string, std::pair<const Grade*, const Grade*>> students;  // before, and now
  for (const Grade& grade : store.gradebook) students[grade.submission].first = &grade;
  for (const auto& [name, grade] : store.students) students[name].first = &grade;
  if (students.empty()) return {};
  for (const Grade& grade : semester.grades.grades) students[grade.submission].second = &grade;
  std::map<std::string, std::vector<GradebookChange>> changes;
  for (const auto& [name, grades] : students) {
    const Grade absent = {.submission = name};
    const Grade& before = grades.first == nullptr ? absent : *grades.first;
    const Grade& now = grades.second == nullptr ? absent : *grades.second;
    std::vector<GradebookChange> lines;
    AddChangedValues(before, now, semester, &lines);
    if (PredatesCells(before)) AddNewLooks(before, now, &lines);
    if (!lines.empty()) changes[name] = std::move(lines);
  }
  return changes;
}

std::vector<std::string> SummaryOfChanges(const std::vector<GradebookChange>& changes) {
  std::vector<std::string> lines;
  std::vector<GradebookChange> sums;  // neighbours with the same values are merged
  for (const GradebookChange& change : changes) {
    if (!change.is_sum) {
      lines.push_back(absl::StrCat(change.title, ": ", change.text));
    } else if (!sums.empty() && sums.back().text == change.text) {
      absl::StrAppend(&sums.back().title, ", ", change.title);
    } else {
      sums.push_back(change);
    }
  }
  if (sums.empty()) return lines;
  if (lines.size() != 1) lines.emplace_back();
  std::string& line = lines.back();
  for (const GradebookChange& sum : sums)
    absl::StrAppend(&line, line.empty() ? "" : "; ", sum.title, ": ", sum.text);
  return lines;
}

}  // namespace grading
