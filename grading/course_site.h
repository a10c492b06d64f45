// Part of Raftlab, under the MIT License (see LICENSE).
//
// The staff's commands in a course (docs/course.md). handout/course/ reads the instructor's folder,
// and joins it with the framework into a site of its own. That site has a course.json
// (runner/course.h), and test programs with the course's own tests. So a command works as in any
// other tree.

#ifndef RAFTLAB_GRADING_COURSE_SITE_H_
#define RAFTLAB_GRADING_COURSE_SITE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "grading/model/runner_names.h"
#include "runner/catalog.h"
#include "runner/commands/tool.h"

namespace grading {

struct CourseRequest {
  std::string folder;  // of the course, or empty
  std::string grades;  // a folder of grades, which may remember its course; or empty
  bool needs_programs = true;
};

// Executes the action on the site of the course. Without a course, this is `framework`.
absl::StatusOr<int> RunInCourse(const CourseRequest& request, const Site& framework,
                                const Action& action);

// Later commands on the folder of grades will use the course of this site, if it has one.
absl::Status RememberCourse(const Site& site, const std::string& grades);

// An error unless the reference solution passes the course's own tests of these stages, as in "2A,2B". Each version
// of a test runs only once. REQUIRES: the site has the programs of these stages.
absl::Status CheckTestsOfCourse(const Site& site, const std::string& stages);

// The command line that starts a Python module of the framework, such as "handout.course".
std::vector<std::string> PythonProgram(const std::string& module,
                                       const std::vector<std::string>& arguments);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COURSE_SITE_H_
