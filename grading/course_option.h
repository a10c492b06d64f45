// Part of Raftlab, under the MIT License (see LICENSE).
//
// The option --course of the staff's programs. It has no source file, because CLI11 is slow to
// compile and each main.cc has it already.

#ifndef RAFTLAB_GRADING_COURSE_OPTION_H_
#define RAFTLAB_GRADING_COURSE_OPTION_H_

#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include <CLI/CLI.hpp>

#include "grading/course_site.h"
#include "runner/tool.h"

namespace grading {

// The folder of grades that a parsed command works on, or an empty string.
inline std::string GradesFolderOf(const CLI::App& command) {
  const auto value = [&](const std::string& name) {
    const CLI::Option* option = command.get_option_no_throw(name);
    return option == nullptr || option->empty() ? std::string() : option->results().front();
  };
  if (command.get_name() == "grade") return value("--out");
  if (command.get_name() == "export") return value("OUT_DIR");
  const std::string submission = value("--submission");  // GRADES/submissions/NAME
  if (submission.empty()) return "";
  // NAME may be a login, which has no folder.
  std::error_code is_absent;
  const std::filesystem::path grades = submission + "/../..";
  return std::filesystem::exists(submission, is_absent) ? grades : grades.lexically_normal();
}

// Gives the option to a command that can follow a course.
inline Action WithCourseOption(CLI::App* command, const Action& action) {
  const std::set<std::string> followers = {"test",  "replay", "explain",   "list",
                                           "grade", "export", "gradescope"};
  if (!followers.contains(command->get_name())) return action;
  const auto folder = std::make_shared<std::string>();
  command
      ->add_option("--course", *folder,
                   "the folder with course.toml (docs/course.md); a folder of grades remembers it")
      ->check([](const std::string& path) { return path.empty() ? "it is empty" : ""; });
  return [command, folder, action](const Site& site) {
    const CourseRequest request = {.folder = *folder, .grades = GradesFolderOf(*command)};
    return RunInCourse(request, site, action);
  };
}

}  // namespace grading

#endif  // RAFTLAB_GRADING_COURSE_OPTION_H_
