// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/export_folder.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/commands/output_checks.h"
#include "grading/course_site.h"
#include "grading/gradebook/semester.h"
#include "grading/gradebook/store/stored_exports.h"
#include "grading/migrations/old_store.h"
#include "grading/migrations/unrecorded_reports.h"
#include "grading/our_solutions.h"
#include "grading/reference_copies.h"
#include "grading/reports/anonymous.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/similarity.h"
#include "grading/skeletons.h"
#include "runner/results/terminal.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The stage that was asked for, the last graded one of that assignment, or the only one of the class.
absl::StatusOr<std::string> ChooseStage(const ExportOptions& options, const ClassGrades& grades) {
  if (options.stage.empty() && grades.stages.size() == 1) return grades.stages.front();
  if (std::ranges::count(grades.stages, options.stage) > 0) return options.stage;
  for (const Assignment& it : grades.assignments) {
    if (!IsCalled(it, options.stage) || !HasBegun(grades, it)) continue;
    return *std::find_first_of(it.stages.rbegin(), it.stages.rend(), grades.stages.begin(),
                               grades.stages.end());
  }
  return absl::InvalidArgumentError(
      absl::StrCat(options.format, " exports one stage: select it with --stage; ", options.out_dir,
                   " has ", absl::StrJoin(grades.stages, ", "), "."));
}

// Writes the graded files for a program that finds copied code.
absl::Status ExportFiles(const ExportOptions& options, const Site& site,
                         const ClassGrades& grades) {
  if (options.out.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(options.format, " writes a folder: specify it with --out, as in --out ",
                     options.format, "/."));
  }
  ASSIGN_OR_RETURN(const auto stage, ChooseStage(options, grades));
  ASSIGN_OR_RETURN(const OurSolutions ours, OurSolutions::Read({Stage{.name = stage}}));
  const SimilarityRequest request = {.out_dir = options.out_dir,
                                     .stage = stage,
                                     .tree = site.root,
                                     .to = options.out,
                                     .reference = ours.FilesOf(stage)};
  const PrivateOutput private_output(options.out);
  const auto next =
      options.format == "jplag" ? WriteForJplag(grades, request) : WriteForDolos(grades, request);
  if (next.ok()) Print(absl::StrCat("Wrote the files of ", stage, ". Now run:\n  ", *next, "\n"));
  return next.status();
}

// Writes all pages and tables without names to another folder. Sources and documents stay out,
// because they may name their authors in any form.
absl::Status ExportAnonymous(const ExportOptions& options, ClassGrades grades,
                             const SecretSeeds& secret_seeds) {
  if (options.out.empty()) {
    return absl::InvalidArgumentError(
        "all --anonymous writes a separate folder: specify it with --out, as in --out pages/.");
  }
  RETURN_IF_ERROR(CheckFolderForPages(options.out));
  ASSIGN_OR_RETURN(const auto anonymizer, Anonymizer::Make(grades, options.out_dir));
  anonymizer.Hide(&grades);
  const PrivateOutput private_output(options.out);
  RETURN_IF_ERROR(KeepUnrecordedReports(options.out));
  const StaffCommands commands = {
      .folder = options.out_dir, .course = options.course, .has_names = false};
  for (const Grade& grade : grades.grades) {
    if (!HasReport(grade)) continue;
    RETURN_IF_ERROR(WriteGrade(grade, options.out, {}, "", secret_seeds, commands));
  }
  RETURN_IF_ERROR(WriteClassReports(grades, options.out, {}, commands));
  Print(
      absl::StrCat("The mapping from codes to students is in ", options.out_dir, "/names.csv.\n"));
  return absl::OkStatus();
}

}  // namespace

bool IsFolderFormat(const std::string& format) {
  return format == "all" || format == "jplag" || format == "dolos" || format == "marks";
}

absl::Status ExportFolder(const ExportOptions& options, const Site& site, const Course& course,
                          const Store& store, const ColumnWishes& wishes, Semester* semester) {
  if (options.format != "all") return ExportFiles(options, site, semester->grades);
  if (options.anonymous) return ExportAnonymous(options, semester->grades, semester->secret_seeds);
  if (!options.out.empty() || !options.submission.empty()) {
    return absl::InvalidArgumentError(
        "all rewrites every file of the folder: leave out --out and --submission.");
  }
  ASSIGN_OR_RETURN(const auto skeletons,
                   ReadSkeletons(site, course, semester->grades, options.out_dir));
  ASSIGN_OR_RETURN(ExportRecord record, ReadExportRecord(options.out_dir, store));
  RETURN_IF_ERROR(RememberCourse(site, options.out_dir));
  RETURN_IF_ERROR(ConvertStore(options.out_dir, store));
  ASSIGN_OR_RETURN(semester->copies, FindReferenceCopies(semester->grades, store, options.out_dir));
  RETURN_IF_ERROR(
      WriteSemester(semester, store, std::move(record), options.out_dir, wishes, skeletons));
  return KeepSkeletons(skeletons, course, options.out_dir);
}

}  // namespace grading
