// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/stored_reports.h"

#include "absl/strings/str_cat.h"
#include "grading/migrations/any_format.h"
#include "grading/reports/export.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The results are in received/, so the next command writes such a file anew.
constexpr char kRemoveIt[] = "restore it, or remove it and grade again.";

}  // namespace

absl::Status BadFile(const std::string& path, const absl::Status& why, const std::string& cure) {
  const bool is_unknown_format = absl::IsUnimplemented(why);
  return absl::InvalidArgumentError(absl::StrCat(
      path, " ", why.message(), "; ",
      is_unknown_format ? "use the Raftlab that wrote it. Nothing was changed." : cure));
}

absl::StatusOr<ClassGrades> ReadClass(const std::string& out_dir) {
  const std::string path = out_dir + "/grades.json";
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) {
    return absl::InvalidArgumentError(
        absl::StrCat(text.status().message(), "; name the folder that `./lab grade --out` wrote."));
  }
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<ClassGrades> grades = ClassFromJson(*text);
  if (!grades.ok()) return BadFile(path, grades.status(), kRemoveIt);
  for (const Grade& grade : grades->grades) {
    const absl::Status named = CheckSubmissionName(grade.submission);
    if (!named.ok()) return BadFile(path, named, kRemoveIt);
  }
  return grades;
}

absl::StatusOr<Grade> ReadGradeFile(const std::string& path, const std::string& cure) {
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
  absl::StatusOr<Grade> grade = GradeFromJson(text);
  return grade.ok() ? grade : BadFile(path, grade.status(), cure);
}

absl::StatusOr<Grade> ReadGrade(const std::string& out_dir, const std::string& submission) {
  RETURN_IF_ERROR(CheckSubmissionName(submission));
  const std::string path = FolderOf(out_dir, submission) + "/grade.json";
  absl::StatusOr<Grade> grade = ReadGradeFile(path, kRemoveIt);
  if (grade.ok() && grade->submission != submission) {
    return BadFile(path, absl::InvalidArgumentError("belongs to another submission"), kRemoveIt);
  }
  return grade;
}

}  // namespace grading
