// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/course_site.h"

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "runner/course.h"
#include "runner/course_limits.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "sim/world/adjustable.h"

namespace grading {
namespace {

absl::StatusOr<bool> RemembersCourse(const std::string& grades) {
  if (grades.empty()) return false;
  // A path that leads through a file is no folder of grades, and its command says so.
  std::error_code error;
  const bool is_linked =
      std::filesystem::exists(std::filesystem::symlink_status(grades + "/course-link.json", error));
  const bool is_absent =
      error == std::errc::no_such_file_or_directory || error == std::errc::not_a_directory;
  if (error && !is_absent) return FileError("read", grades + "/course-link.json", error.value());
  return is_linked;
}

// Changes `site` into that of the course, and returns an exit code.
absl::StatusOr<int> PrepareCourseSite(const CourseRequest& request, Site* site) {
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  const std::string answer = scratch.path() + "/site";
  std::vector<std::string> arguments = {"prepare", "--answer=" + answer, "--build=" + site->build};
  if (!request.folder.empty()) arguments.push_back("--course=" + request.folder);
  if (!request.grades.empty()) arguments.push_back("--grades=" + request.grades);
  if (!request.needs_programs) {
    // An export builds the programs if it can, because they show whether the tests have changed.
    arguments.emplace_back(request.grades.empty() ? "--no-build" : "--for-export");
  }
  for (const std::string& lab : site->labs) arguments.push_back("--lab=" + lab);
  ASSIGN_OR_RETURN(int code, RunInForeground(PythonProgram("handout.course", arguments)));
  if (code != kPassed) return code;
  // The lines of the answer are the root, the build folder, and the labs that have programs there.
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(answer));
  std::istringstream lines(text);
  std::getline(lines, site->root);
  std::getline(lines, site->build);
  site->labs.clear();
  for (std::string lab; std::getline(lines, lab);) site->labs.insert(lab);
  return kPassed;
}

}  // namespace

absl::StatusOr<int> RunInCourse(const CourseRequest& request, const Site& framework,
                                const Action& action) {
  ASSIGN_OR_RETURN(const bool is_remembered, RemembersCourse(request.grades));
  if (request.folder.empty() && !is_remembered) return action(framework);
  Site site = framework;
  ASSIGN_OR_RETURN(const int code, PrepareCourseSite(request, &site));
  if (code != kPassed) return code;
  PassLimitsToTests(site.root);
  ASSIGN_OR_RETURN(const int outcome, action(site));
  // The course has decided this export, so it also decides the next one. A folder may be read-only.
  const bool is_export = !request.needs_programs && !request.grades.empty();
  if (is_export && !request.folder.empty() && access(request.grades.c_str(), W_OK) == 0) {
    const PrivateOutput private_output(request.grades);
    RETURN_IF_ERROR(RememberCourse(site, request.grades));
  }
  return outcome;
}

absl::Status RememberCourse(const Site& site, const std::string& grades) {
  const absl::StatusOr<Course> course = ReadCourse(site.root);
  if (!course.ok() || course->folder.empty()) return course.status();
  const absl::StatusOr<int> code = RunInForeground(PythonProgram(
      "handout.course", {"remember", "--course=" + course->folder, "--grades=" + grades}));
  if (!code.ok() || *code == kPassed) return code.status();
  return absl::UnavailableError(
      absl::StrCat(grades, ": cannot record which course this folder belongs to."));
}

absl::Status CheckTestsOfCourse(const Site& site, const std::string& stages) {
  ASSIGN_OR_RETURN(const Course course, ReadCourse(site.root));
  ASSIGN_OR_RETURN(const bool has_tests, PathExists(site.root + "/tests/course_sources.txt"));
  const bool has_limits = std::getenv(sim::kLimitsVariable) != nullptr;
  // An autograder has neither the course's folder nor the reference, and was checked when it was made.
  if (course.folder.empty() || !(has_tests || has_limits)) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  const std::string answer = scratch.path() + "/failure";
  ASSIGN_OR_RETURN(
      const int code,
      RunInForeground(PythonProgram("handout.course",
                                    {"check", "--course=" + course.folder, "--build=" + site.build,
                                     "--stages=" + stages, "--answer=" + answer})));
  if (code != kPassed) return absl::UnavailableError("the course's tests could not be checked.");
  ASSIGN_OR_RETURN(const std::string failure, ReadTextFile(answer));
  return failure.empty() ? absl::OkStatus() : absl::InvalidArgumentError(failure);
}

std::vector<std::string> PythonProgram(const std::string& module,
                                       const std::vector<std::string>& arguments) {
  std::vector<std::string> command = {"/usr/bin/env", "PYTHONPATH=" + Site::Find().root,
                                      PythonPath(), "-BPm", module};
  command.insert(command.end(), arguments.begin(), arguments.end());
  return command;
}

}  // namespace grading
