// Part of Raftlab, under the MIT License (see LICENSE).
//
// The beginning of a student's report: each assignment with its dates, points and marks, and how they
// give the total.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_ASSIGNMENTS_HTML_H_
#define RAFTLAB_GRADING_REPORTS_HTML_ASSIGNMENTS_HTML_H_

#include <string>

#include "grading/model/grade.h"
#include "grading/reports/html/source_html.h"

namespace grading {

std::string AssignmentsHtml(const Grade& grade, const Listings& listings);

// The totals, and the balance of free days.
std::string SemesterHtml(const Grade& grade);

// The reasons of the marks, and the graders' comments. Pins each comment to its line.
std::string MarksHtml(const Grade& grade, Audience reader, Listings* listings);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_ASSIGNMENTS_HTML_H_
