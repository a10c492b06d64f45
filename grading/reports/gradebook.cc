// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/gradebook.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/marks_view.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

class WeightedMean {
 public:
  void Add(double value, double weight) {
    sum_ += value * weight;
    weights_ += weight;
  }
  double value() const { return weights_ > 0 ? sum_ / weights_ : 0; }
  double weights() const { return weights_; }

 private:
  double sum_ = 0;
  double weights_ = 0;
};

Standing StandingWithoutPoints(const std::string& stage, const ClassGrades& of_class,
                               const TimeLeft& time_left) {
  const auto left = time_left.find(stage);
  const bool has_deadline = left != time_left.end();
  if (has_deadline && left->second >= 0) return Standing::kNotDue;
  if (std::ranges::count(of_class.stages, stage) > 0) return Standing::kMissing;
  return has_deadline ? Standing::kNotGraded : Standing::kNotDue;
}

CellPart PartOf(const Grade& grade, const std::string& name, const ClassGrades& of_class,
                const Course& course, const TimeLeft& time_left) {
  const StageScore* const score = StageOf(grade, name);
  const auto listed = std::ranges::find(of_class.all_stages, name, &Stage::name);
  const bool is_listed = listed != of_class.all_stages.end();
  Stage stage = is_listed ? *listed : Stage{.name = name};
  if (score != nullptr) stage = score->stage;
  CellPart part = {.stage = name,
                   .title = stage.title,
                   .lab = stage.lab,
                   .percent = stage.percent,
                   .weight = course.WeightOf(stage),
                   .standing = Standing::kNotGraded};
  if (IsExcused(grade, name)) {
    part.standing = Standing::kExcused;
  } else if (score != nullptr && score->possible > 0) {
    part.standing = Standing::kPoints;
    part.points = score->points;
  } else if (score == nullptr && is_listed) {  // nobody owes a stage that has left the course
    part.standing = StandingWithoutPoints(name, of_class, time_left);
  }
  return part;
}

// The cell has the first of these standings that one of its parts has. So no export gets the points of
// half an assignment while the other half is still to come.
constexpr Standing kStandingsOfCells[] = {Standing::kNotDue, Standing::kNotGraded,
                                          Standing::kPoints, Standing::kMissing,
                                          Standing::kExcused};

// A stage with the marks of its assignment. A part that is not marked yet is left out, so the stage
// then counts with only a `share` of its weight.
struct MarkedStage {
  double points = 0;  // of 100
  double share = 1;
};

MarkedStage WithMarks(double points_of_tests, const MarkedWork* work) {
  if (work == nullptr || work->marks.empty()) return {points_of_tests};
  double possible = PointsOfTests(*work);
  double earned = points_of_tests * possible / 100;
  for (const HandMark& mark : work->marks) {
    if (!mark.is_marked) continue;
    possible += mark.possible;
    earned += EarnedPoints(*work, mark);
  }
  return {100 * earned / possible, possible / 100};
}

AssignmentCell JoinWithMarks(const Grade& grade, const Assignment& assignment,
                             std::vector<CellPart> parts) {
  AssignmentCell cell = {.assignment = assignment.name, .parts = std::move(parts)};
  for (const Standing standing : kStandingsOfCells) {
    if (std::ranges::count(cell.parts, standing, &CellPart::standing) == 0) continue;
    cell.standing = standing;
    break;
  }
  if (cell.standing != Standing::kPoints) return cell;
  const MarkedWork* const work = assignment.is_of_course ? WorkOf(grade, assignment.name) : nullptr;
  if (work != nullptr && !std::ranges::all_of(work->marks, &HandMark::is_marked)) {
    cell.standing = Standing::kNotMarked;
  } else if (cell.parts.size() == 1) {  // a stage outside the course has points, but no weight
    cell.points = WithMarks(cell.parts[0].points, work).points;
  } else {
    cell.points = SummandOf(cell, work).points;
  }
  return cell;
}

}  // namespace

std::vector<LabScore> TotalsOf(const Grade& grade, bool has_course) {
  std::map<std::string, WeightedMean> labs;
  WeightedMean whole_course;
  bool has_points = false;
  for (const AssignmentCell& cell : grade.cells) {
    for (const CellPart& part : cell.parts) {
      if (!part.counts()) continue;
      has_points |= part.standing == Standing::kPoints;
      const auto [points, share] = WithMarks(part.points, WorkOf(grade, cell.assignment));
      labs[part.lab].Add(points, share * part.percent);
      whole_course.Add(points, share * part.weight);
    }
  }
  // A student without any points may have left the course, and gets no total.
  if (!has_points) return {};
  std::vector<LabScore> totals;
  totals.reserve(labs.size() + 1);
  for (const auto& [lab, mean] : labs) totals.push_back({lab, mean.value()});
  if (has_course) totals.push_back({kWholeCourse, whole_course.value()});
  return totals;
}

void FillCells(const ClassGrades& of_class, const Course& course, const TimeLeft& time_left,
               Grade* grade) {
  grade->cells.clear();
  for (const Assignment& assignment : of_class.assignments) {
    std::vector<CellPart> parts;
    parts.reserve(assignment.stages.size());
    for (const std::string& stage : assignment.stages) {
      parts.push_back(PartOf(*grade, stage, of_class, course, time_left));
    }
    grade->cells.push_back(JoinWithMarks(*grade, assignment, std::move(parts)));
  }
  grade->sheet.labs = TotalsOf(*grade, course.exists());
}

AssignmentCell CellFor(const Grade& grade, const Assignment& assignment) {
  std::vector<CellPart> parts;
  for (const AssignmentCell& cell : grade.cells) {
    for (const CellPart& part : cell.parts) {
      if (std::ranges::count(assignment.stages, part.stage) > 0) parts.push_back(part);
    }
  }
  return JoinWithMarks(grade, assignment, std::move(parts));
}

Summand SummandOf(const AssignmentCell& cell, const MarkedWork* work) {
  WeightedMean mean;
  for (const CellPart& part : cell.parts) {
    const auto [points, share] = WithMarks(part.points, work);
    if (part.counts()) mean.Add(points, share * part.weight);
  }
  return {cell.assignment, mean.value(), mean.weights()};
}

std::vector<Summand> SummandsOfTotal(const Grade& grade) {
  std::vector<Summand> summands;
  for (const AssignmentCell& cell : grade.cells) {
    const Summand summand = SummandOf(cell, WorkOf(grade, cell.assignment));
    if (summand.weight > 0) summands.push_back(summand);
  }
  return summands;
}

Grade WithMarksInStages(Grade grade) {
  for (const AssignmentCell& cell : grade.cells) {
    const MarkedWork* const work = WorkOf(grade, cell.assignment);
    if (work == nullptr || work->marks.empty()) continue;
    for (StageScore& stage : grade.sheet.stages) {
      if (stage.possible == 0 ||
          std::ranges::count(cell.parts, stage.stage.name, &CellPart::stage) == 0)
        continue;
      // A platform takes the score for the whole grade, so it gets only the points earned so far.
      const auto [percent, share] = WithMarks(stage.points, work);
      const double points = percent * share;
      std::string why = "with the marks of " + cell.assignment;
      for (const HandMark& mark : work->marks) {
        if (mark.is_marked) continue;
        why += "; " + mark.part + " (" + Number(mark.possible) + " points) is not marked yet";
      }
      stage.changes.push_back({why, points - stage.points});
      stage.points = points;
    }
  }
  return grade;
}

Assignment LoneStage(const std::string& stage) { return {.name = stage, .stages = {stage}}; }

bool HasBegun(const ClassGrades& grades, const Assignment& assignment) {
  return std::ranges::find_first_of(assignment.stages, grades.stages) != assignment.stages.end();
}

bool IsCalled(const Assignment& assignment, const std::string& word) {
  const std::string key = KeyOf(word);
  return key == KeyOf(assignment.name) || key == KeyOf(absl::StrJoin(assignment.stages, "+"));
}

std::vector<std::string> StagesThatAre(Standing standing, const Grade& grade) {
  std::vector<std::string> stages;
  for (const AssignmentCell& cell : grade.cells) {
    for (const CellPart& part : cell.parts) {
      if (part.standing == standing) stages.push_back(part.stage);
    }
  }
  return stages;
}

std::optional<double> PointsOfCell(const AssignmentCell& cell) {
  return cell.standing == Standing::kPoints ? std::optional(cell.points) : std::nullopt;
}

std::string StandingName(Standing standing) {
  return std::string(kStandingNames[static_cast<size_t>(standing)]);
}

}  // namespace grading
