// Part of Raftlab, under the MIT License (see LICENSE).
//
// The comment beside a grade in a platform's gradebook.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_FEEDBACK_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_FEEDBACK_H_

#include <string>

#include "grading/reports/student_view.h"

namespace grading {

// Explains the points of the view's assignment, with one line for each mark, test and change.
std::string Feedback(const StudentView& view);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_FEEDBACK_H_
