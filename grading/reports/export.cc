// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/export.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/exports/class_junit.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/html/html_reports.h"
#include "grading/tables/folders.h"
#include "labgob/json.h"
#include "runner/documents/documents.h"
#include "runner/system/generated_files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {

absl::Status WriteGrade(const Grade& grade, const std::string& out_dir, const GradedSource& source,
                        const std::string& marking_aid, const SecretSeeds& secret_seeds,
                        const StaffCommands& commands) {
  RETURN_IF_ERROR(CheckSubmissionName(grade.submission));
  const std::string folder = FolderOf(out_dir, grade.submission);
  RETURN_IF_ERROR(MakeFolder("--out", folder));
  RETURN_IF_ERROR(
      WriteGenerated(folder + "/report.html",
                     StudentHtml(StudentView(grade, {.secret_seeds = secret_seeds}), source)));
  RETURN_IF_ERROR(
      WriteGenerated(folder + "/grader.html", GraderHtml(grade, source, marking_aid, commands)));
  return WriteReport(folder + "/grade.json", GradeJson(grade));
}

absl::Status RemoveGrade(const std::string& folder) {
  // The document goes last, so that the next command finds the folder again after a failure.
  const std::string document = folder + "/grade.json";
  RETURN_IF_ERROR(RemoveGenerated(folder + "/report.html"));
  RETURN_IF_ERROR(RemoveGenerated(folder + "/grader.html"));
  for (const std::string& path : {folder + "/files", RecordBeside(document), document}) {
    RETURN_IF_ERROR(RemoveTree(path));
  }
  std::error_code is_not_empty;
  std::filesystem::remove(folder, is_not_empty);
  return absl::OkStatus();
}

absl::Status WriteClassReports(const ClassGrades& grades, const std::string& out_dir,
                               const ReferenceCopies& copies, const StaffCommands& commands,
                               const std::string& log) {
  RETURN_IF_ERROR(MakeFolder("--out", out_dir));
  absl::Status status = WriteReport(out_dir + "/grades.json", ClassJson(grades));
  status.Update(WriteGenerated(out_dir + "/grades.html", ClassHtml(grades, copies, commands, log)));
  status.Update(WriteGenerated(out_dir + "/tests.html", TestsHtml(grades)));
  status.Update(WriteGenerated(out_dir + "/grades.csv", PlainCsv(grades)));
  status.Update(WriteGenerated(out_dir + "/junit.xml", ClassJunit(grades)));
  return status;
}

ImportFiles MakeImportFiles(const ClassGrades& grades, const ColumnWishes& wishes,
                            GradebookExport* state) {
  Remarks choices;
  const auto columns = ChooseColumns(grades, wishes, &state->record, &choices);
  if (!columns.ok()) {
    state->remarks.push_back(PrintedOnce(absl::StrCat(
        "canvas.csv and moodle.csv are not written, because ", columns.status().message(),
        " That is an option of `", state->commands.Export("all"), "`.")));
    return {};
  }
  ImportFiles files = {.canvas = CanvasCsv(grades, *columns, state)};
  // Most remarks would be the same again, and the others concern only Moodle's users.
  Remarks remarks = std::move(state->remarks);
  state->remarks.clear();
  files.moodle = MoodleCsv(grades, *columns, state);
  state->remarks = std::move(remarks);
  return files;
}

absl::Status WriteImportFiles(const ImportFiles& files, const std::string& out_dir) {
  const auto write = [](const std::string& path, const std::string& text) {
    return text.empty() ? RemoveGenerated(path) : WriteGenerated(path, text);
  };
  RETURN_IF_ERROR(write(out_dir + "/canvas.csv", files.canvas));
  return write(out_dir + "/moodle.csv", files.moodle);
}

std::string FolderOf(const std::string& out_dir, const std::string& submission) {
  return absl::StrCat(out_dir, "/submissions/", submission);
}

std::string FolderOf(const std::string& out_dir, const Origin& origin) {
  return absl::StrCat(out_dir, "/received/", origin.submission, "/", SafeName(origin.stage), "-",
                      origin.files.empty() ? "none" : SafeName(origin.files.substr(0, 12)));
}

std::string PathOfDocument(const std::string& submission, const TakenDocument& document) {
  // The ending decides how a browser opens the file, so it is never the student's own.
  return absl::StrCat("received/", submission, "/documents/",
                      SafeName(document.sha256.substr(0, 24)),
                      IsPdfName(document.path) ? ".pdf" : ".txt");
}

absl::Status CheckSubmissionName(const std::string& submission) {
  if (IsSubmissionName(submission)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("\"", submission,
                   "\" is not a valid submission name; use only letters, digits, '.', '_', '-'."));
}

bool IsSubmissionName(std::string_view name) {
  return !name.empty() && name != "." && name != ".." && labgob::IsUtf8(name) &&
         std::ranges::all_of(name, [](unsigned char c) {
           return c >= 0x80 || absl::ascii_isalnum(c) || c == '.' || c == '_' || c == '-';
         });
}

}  // namespace grading
