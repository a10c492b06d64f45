// Part of Raftlab, under the MIT License (see LICENSE).
//
// A released function. New code calls FillCells() and RemarksOnCourse().

#ifndef RAFTLAB_GRADING_TERM_COURSE_POINTS_H_
#define RAFTLAB_GRADING_TERM_COURSE_POINTS_H_

#include <string>

#include "grading/reports/gradebook.h"
#include "grading/term/course_remarks.h"
#include "runner/catalog.h"
#include "runner/results/grade.h"

namespace grading {

// Adds the score kWholeCourse to each grade, and the remarks about the course. It knows no deadlines,
// so each absent stage is missing. Without a course, nothing changes.
inline void CountCourse(const Catalog& catalog, ClassGrades* grades) {
  if (!catalog.course.exists()) return;
  if (grades->all_stages.empty()) grades->all_stages = catalog.stages;
  if (grades->assignments.empty()) {
    for (const std::string& stage : grades->stages) grades->assignments.push_back(LoneStage(stage));
  }
  for (Grade& grade : grades->grades) FillCells(*grades, catalog.course, {}, &grade);
  for (const Remark& it : RemarksOnCourse(catalog, *grades)) grades->remarks.push_back(it.text);
}

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_COURSE_POINTS_H_
