// Part of Raftlab, under the MIT License (see LICENSE).
//
// The option --course of the staff's programs.

#ifndef RAFTLAB_GRADING_COMMANDS_COURSE_OPTION_H_
#define RAFTLAB_GRADING_COMMANDS_COURSE_OPTION_H_

#include <filesystem>
#include <optional>
#include <string>

#include "grading/course_site.h"
#include "runner/commands/tool.h"

namespace grading {

// The folder of grades that a parsed command works on, or an empty string.
inline std::string GradesFolderOf(Arguments& line) {
  const auto value = [&line](const std::string& name) {
    std::string text;
    if (line.Takes(name)) line.Read(name, &text);
    return text;
  };
  if (line.command().starts_with("grade ") || line.command() == "grade") return value("--out");
  if (line.command() == "export") return value("OUT_DIR");
  const std::string submission = value("--submission");  // GRADES/submissions/NAME
  if (submission.empty()) return "";
  // NAME may be a login, which has no folder.
  std::error_code is_absent;
  const std::filesystem::path grades = submission + "/../..";
  return std::filesystem::exists(submission, is_absent) ? grades : grades.lexically_normal();
}

// Lets a command follow a course, if its row has the option.
inline Action WithCourseOption(Arguments& line, PrepareSubcommand prepare) {
  if (!line.Takes("--course")) return prepare(line);
  std::optional<std::string> folder;
  line.Read("--course", &folder);
  if (folder == "") line.Refuse("--course: it is empty");
  // An export goes on even if the course's tests are broken.
  const CourseRequest request = {.folder = folder.value_or(""),
                                 .grades = GradesFolderOf(line),
                                 .needs_programs = line.command() != "export"};
  return [request, action = prepare(line)](const Site& site) {
    return RunInCourse(request, site, action);
  };
}

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_COURSE_OPTION_H_
