// Part of Raftlab, under the MIT License (see LICENSE).
//
// Splits the score of an assignment into what the work earned, the late penalty and the adjustments.

#ifndef RAFTLAB_GRADING_REPORTS_BREAKDOWN_H_
#define RAFTLAB_GRADING_REPORTS_BREAKDOWN_H_

#include <optional>
#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

struct Breakdown {
  // Of the assignment's 100 points. Each score includes the steps before it.
  struct Scores {
    double earned = 0;  // by the tests and the marks
    double after_penalty = 0;
    double after_adjustments = 0;
  };
  std::optional<Scores> scores;  // nothing unless the cell has points
  double late_days = 0;          // of the latest stage
  double free_days = 0;
  bool is_adjusted = false;           // by a row of adjustments.csv, even one that adds 0 points
  std::vector<std::string> comments;  // of these rows
};
Breakdown BreakdownOf(const Grade& grade, const Assignment& assignment);

// For the staff: one row for each student and each assignment that has begun.
std::string BreakdownCsv(const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_BREAKDOWN_H_
