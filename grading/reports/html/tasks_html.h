// Part of Raftlab, under the MIT License (see LICENSE).
//
// The beginning of the class's page: what the grader has to do before the grades are final.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_TASKS_HTML_H_
#define RAFTLAB_GRADING_REPORTS_HTML_TASKS_HTML_H_

#include <string>

#include "grading/model/grade.h"
#include "grading/reports/class_summary.h"

namespace grading {

std::string TasksHtml(const ClassGrades& grades, const ReferenceCopies& copies,
                      const StaffCommands& commands);

// The student's name as markup, which links from the class's page to the grader's page if there is one.
std::string LinkToReport(const Grade& grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_TASKS_HTML_H_
