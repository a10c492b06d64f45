// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/course_site.h"

#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "runner/course.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/process.h"

namespace grading {
namespace {

bool RemembersCourse(const std::string& grades) {
  std::error_code ignored;
  return !grades.empty() && std::filesystem::exists(grades + "/course-link.json", ignored);
}

// Changes `site` into that of the course, and returns an exit code.
int PrepareCourseSite(const CourseRequest& request, Site* site) {
  const auto scratch = ScratchFolder::Make();
  if (!scratch.ok()) return Complain(scratch.status());
  const std::string answer = scratch->path() + "/site";
  std::vector<std::string> arguments = {"prepare", "--answer=" + answer, "--build=" + site->build};
  if (!request.folder.empty()) arguments.push_back("--course=" + request.folder);
  if (!request.grades.empty()) arguments.push_back("--grades=" + request.grades);
  if (!request.needs_programs) arguments.emplace_back("--no-build");
  for (const std::string& lab : site->labs) arguments.push_back("--lab=" + lab);
  const absl::StatusOr<int> code = RunInForeground(PythonProgram("handout.course", arguments));
  if (!code.ok()) return Complain(code.status());
  if (*code != kPassed) return *code;
  // The lines of the answer are the root, the build folder, and the labs that have programs there.
  std::ifstream lines(answer);
  std::getline(lines, site->root);
  std::getline(lines, site->build);
  site->labs.clear();
  for (std::string lab; std::getline(lines, lab);) site->labs.insert(lab);
  return kPassed;
}

}  // namespace

int RunInCourse(const CourseRequest& request, const Site& framework, const Action& action) {
  if (request.folder.empty() && !RemembersCourse(request.grades)) return action(framework);
  Site site = framework;
  const int code = PrepareCourseSite(request, &site);
  return code == kPassed ? action(site) : code;
}

absl::Status RememberCourse(const Site& site, const std::string& grades) {
  const absl::StatusOr<Course> course = ReadCourse(site.root);
  if (!course.ok() || course->folder.empty()) return course.status();
  const absl::StatusOr<int> code = RunInForeground(PythonProgram(
      "handout.course", {"remember", "--course=" + course->folder, "--grades=" + grades}));
  if (!code.ok() || *code == kPassed) return code.status();
  return absl::UnavailableError(absl::StrCat(grades, " cannot remember its course."));
}

std::vector<std::string> PythonProgram(const std::string& module,
                                       const std::vector<std::string>& arguments) {
  std::vector<std::string> command = {"/usr/bin/env", "PYTHONPATH=" + Site::Find().root,
                                      PythonPath(), "-BPm", module};
  command.insert(command.end(), arguments.begin(), arguments.end());
  return command;
}

}  // namespace grading
