// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/output_checks.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/tables/folders.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status RefuseFolder(const std::string& folder, const std::string& why) {
  return absl::InvalidArgumentError(
      absl::StrCat("--out ", folder, ": ", why, "; name another folder."));
}

}  // namespace

absl::Status CheckFolderForGrades(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto names, ListNames(folder));
  if (names.contains("grades.json")) return absl::OkStatus();
  // An interrupted command leaves folders without grades.json. A student's folder begins with its record.
  ASSIGN_OR_RETURN(const FolderEntries students, ListByKind(folder + "/submissions"));
  for (const std::string& student : students.folders) {
    ASSIGN_OR_RETURN(const auto inside, ListNames(absl::StrCat(folder, "/submissions/", student)));
    const bool is_ours = names.contains("received") || inside.empty() ||
                         inside.contains(".raftlab-written") || inside.contains("report.html");
    if (is_ours) continue;
    return RefuseFolder(folder, absl::StrCat("Raftlab would write its reports into submissions/",
                                             student, ", which has other files"));
  }
  return absl::OkStatus();
}

absl::Status CheckFolderForPages(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto names, ListNames(folder));
  bool has_grades = names.contains("received");
  if (!has_grades && names.contains("grades.json")) {
    ASSIGN_OR_RETURN(const ClassGrades earlier, ReadClass(folder));
    has_grades = std::ranges::any_of(
        earlier.grades, [](const Grade& it) { return !it.submission.starts_with("student-"); });
  }
  if (has_grades) return RefuseFolder(folder, "all --anonymous would replace the grades there");
  return CheckFolderForGrades(folder);
}

absl::Status CheckOutputFile(const std::string& option, const std::string& path,
                             const std::string& grades, std::vector<std::string> inputs) {
  for (const char* name :
       {"roster.csv", "deadlines.csv", "adjustments.csv", "names.csv", "grades.json", "course.key",
        "keys", "marks", "received", "originals", "parts", "downloads"}) {
    inputs.push_back(absl::StrCat(grades, "/", name));
  }
  if (std::filesystem::path(path).filename() == "grade.json")
    inputs.push_back(grades + "/submissions");
  return CheckIsNoInput(option, path, inputs);
}

}  // namespace grading
