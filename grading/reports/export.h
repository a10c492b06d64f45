// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reports in the folder of a graded class:
//
//   grades.json, grades.html, tests.html, grades.csv, canvas.csv, moodle.csv, junit.xml
//   submissions/NAME/report.html                       the only file for the student
//   submissions/NAME/grader.html, grade.json           the whole grade, for the staff
//   submissions/NAME/files/STAGE/raft/raft.cc, ...     the files that count
//
// gradebook/store/store.h describes the results from which they are made.
//
// A file appears under its name only when it is complete. A page or table that somebody has edited is
// kept (runner/system/generated_files.h). Errors are sentences. The user can repair an InvalidArgument error.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORT_H_
#define RAFTLAB_GRADING_REPORTS_EXPORT_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "grading/model/grade.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/exports/columns.h"
#include "grading/reports/gradebook_cells.h"
#include "grading/reports/graded_source.h"
#include "grading/reports/secret_seeds.h"

namespace grading {

// Writes the pages and the JSON of one student.
absl::Status WriteGrade(const Grade& grade, const std::string& out_dir, const GradedSource& source,
                        const std::string& marking_aid, const SecretSeeds& secret_seeds,
                        const StaffCommands& commands);

// Removes a student's folder. Other files in it are a person's, and stay.
absl::Status RemoveGrade(const std::string& folder);

// Writes the files of the whole class, except those for a platform. The grades may be abridged.
absl::Status WriteClassReports(const ClassGrades& grades, const std::string& out_dir,
                               const ReferenceCopies& copies = {},
                               const StaffCommands& commands = {}, const std::string& log = "");

// canvas.csv and moodle.csv. Both are empty if the columns of the gradebook are unclear.
struct ImportFiles {
  std::string canvas;
  std::string moodle;
};
// `state` gets the remarks about canvas.csv.
ImportFiles MakeImportFiles(const ClassGrades& grades, const ColumnWishes& wishes,
                            GradebookExport* state);
absl::Status WriteImportFiles(const ImportFiles& files, const std::string& out_dir);

// The folder of the stored result with this origin.
std::string FolderOf(const std::string& out_dir, const Origin& origin);

// The path of a stored document in the folder of the grades.
std::string PathOfDocument(const std::string& submission, const TakenDocument& document);

// The folder of the student.
std::string FolderOf(const std::string& out_dir, const std::string& submission);

// Is this a safe name for a folder? Only letters and digits of any script, '.', '_', '-'; neither "." nor "..".
bool IsSubmissionName(std::string_view name);
absl::Status CheckSubmissionName(const std::string& submission);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORT_H_
