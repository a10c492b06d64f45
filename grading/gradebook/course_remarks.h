// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remarks on stored results that do not fit the course.

#ifndef RAFTLAB_GRADING_GRADEBOOK_COURSE_REMARKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_COURSE_REMARKS_H_

#include "grading/model/grade.h"
#include "grading/tables/remarks.h"
#include "runner/catalog.h"

namespace grading {

// There are none without a course.
Remarks RemarksOnCourse(const Catalog& catalog, const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_COURSE_REMARKS_H_
