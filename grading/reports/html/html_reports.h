// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grades as HTML pages.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_HTML_REPORTS_H_
#define RAFTLAB_GRADING_REPORTS_HTML_HTML_REPORTS_H_

#include <string>

#include "grading/model/grade.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/graded_source.h"
#include "grading/reports/student_view.h"

namespace grading {

// The report for the student of a submission: the assignments and their marks, points by stage and
// test, the reason and a replay line for each lost point, findings, the build, the documents, the graded
// source, and the versions used for grading.
std::string StudentHtml(const StudentView& view, const GradedSource& source = {});

// The same page for the staff, with all findings, the hidden tests, and the commands of a grader.
// `marking_aid` is HTML (gradebook/marks/marking_aid.h).
std::string GraderHtml(const Grade& grade, const GradedSource& source = {},
                       const std::string& marking_aid = "", const StaffCommands& commands = {});

// The class on one page, for graders and instructors. It has their tasks, a table of students and assignments, the
// spread of the points, the tests that fail most, and all findings. The table sorts and filters.
// The address keeps both settings, as in grades.html#sort=2B&dir=desc&filter=safety.
// The page links to grader.html and report.html in each student's folder.
// `log` is HTML (gradebook/store/log_html.h).
std::string ClassHtml(const ClassGrades& grades, const ReferenceCopies& copies = {},
                      const StaffCommands& commands = {}, const std::string& log = "");

// How many fail each test. It is for those who write tests.
std::string TestsHtml(const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_HTML_REPORTS_H_
