// Part of Raftlab, under the MIT License (see LICENSE).
//
// The gradebook has a cell for each student and assignment. The totals, the pages and the exports
// all come from these cells, so they agree on what is missing and on what counts.

#ifndef RAFTLAB_GRADING_REPORTS_GRADEBOOK_H_
#define RAFTLAB_GRADING_REPORTS_GRADEBOOK_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "runner/course.h"

namespace grading {

// By stage, the seconds that are left until one student's deadline. Negative after the deadline.
using TimeLeft = std::map<std::string, int64_t>;

// The score of each lab, and of the whole course, from the grade's cells.
std::vector<LabScore> TotalsOf(const Grade& grade, bool has_course);

// Gives the grade a cell for each assignment of the class, and counts its labs and its total from the
// cells. A stage without points is missing if the class has points in it, unless it is not yet due.
// REQUIRES: `of_class` has its `stages`, `all_stages` and `assignments`.
void FillCells(const ClassGrades& of_class, const Course& course, const TimeLeft& time_left,
               Grade* grade);

// The student's cell for these stages, which may also be one stage of a larger assignment. It has
// points only if each of its stages that is not excused has points or is missing. The cell of
// a course's assignment includes its marks, and has no points until all parts are marked. The cell
// of a LoneStage() has only the tests.
AssignmentCell CellFor(const Grade& grade, const Assignment& assignment);

// The part of an assignment that counts so far.
struct Summand {
  std::string assignment;
  double points = 0;  // of 100
  double weight = 0;
};
// Joins the stages that count and the marks of `work`, which may be null.
Summand SummandOf(const AssignmentCell& cell, const MarkedWork* work);
// The total of a course is the weighted mean of these.
std::vector<Summand> SummandsOfTotal(const Grade& grade);

// For a platform that knows only stages: each stage gets a change by which it includes the marks of
// its assignment, as it does in the totals.
Grade WithMarksInStages(Grade grade);

// The assignment that has only this stage.
Assignment LoneStage(const std::string& stage);

// Does the class have points in one of its stages?
bool HasBegun(const ClassGrades& grades, const Assignment& assignment);

// Is the word the assignment's name, or its stages as in "2A+2B"?
bool IsCalled(const Assignment& assignment, const std::string& word);

// The student's stages with this standing, in the order of the semester.
std::vector<std::string> StagesThatAre(Standing standing, const Grade& grade);

// Nothing unless the cell has points.
std::optional<double> PointsOfCell(const AssignmentCell& cell);

// "missing", "not yet due", ...
std::string StandingName(Standing standing);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADEBOOK_H_
