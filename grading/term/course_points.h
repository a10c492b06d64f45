// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of counting that only a course has: its total, and results that do not fit it.

#ifndef RAFTLAB_GRADING_TERM_COURSE_POINTS_H_
#define RAFTLAB_GRADING_TERM_COURSE_POINTS_H_

#include "runner/catalog.h"
#include "runner/results/grade.h"

namespace grading {

// Adds the score kWholeCourse to each grade, and the remarks about the course. The score weighs the
// class's graded stages by their shares. A stage that a student has not handed in counts as 0,
// unless the student is excused from it. Without a course, nothing changes.
void CountCourse(const Catalog& catalog, ClassGrades* grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_COURSE_POINTS_H_
