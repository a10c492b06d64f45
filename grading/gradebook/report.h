// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns a student's grade into its report: the `Grade` that grading/reports/ shows and exports. A
// report decides nothing. Only its history is carried from one command to the next.

#ifndef RAFTLAB_GRADING_GRADEBOOK_REPORT_H_
#define RAFTLAB_GRADING_GRADEBOOK_REPORT_H_

#include "absl/time/time.h"
#include "grading/gradebook/student_grade.h"
#include "grading/model/grade.h"

namespace grading {

// A report has some facts only once, such as the build. They come from the stage that was graded
// last. The report has no cells, totals or history yet.
Grade ReportOf(const StudentGrade& grade);

// Adds the stages whose points or files have changed to the report's history, with the reason.
void Remember(absl::Time now, Grade* report);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_REPORT_H_
