// Part of Raftlab, under the MIT License (see LICENSE).
//
// Grades as JUnit XML. Each submission is a suite, with a case "build" and a case for each test of
// the score sheet. A case has the properties points, weight, passed and runs. A failing case also
// has seed and replay. The XML is well-formed for any bytes in a student's text.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_CLASS_JUNIT_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_CLASS_JUNIT_H_

#include <string>

#include "grading/model/grade.h"

namespace grading {

std::string GradeJunit(const Grade& grade);
std::string ClassJunit(const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_CLASS_JUNIT_H_
