// Part of Raftlab, under the MIT License (see LICENSE).
//
// The subject of an export is the assignment or the stage that --stage names.

#ifndef RAFTLAB_GRADING_COMMANDS_EXPORT_SUBJECT_H_
#define RAFTLAB_GRADING_COMMANDS_EXPORT_SUBJECT_H_

#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/commands.h"
#include "grading/reports/gradebook_cells.h"

namespace grading {

// Without --stage, the only assignment that has points.
absl::StatusOr<Assignment> ChooseSubject(const ExportOptions& options, const ClassGrades& grades);

// The stages that the export is about. Empty for the whole semester.
absl::StatusOr<std::vector<std::string>> StagesOfExport(const ExportOptions& options,
                                                        const ClassGrades& grades);

// Without --stage, the columns of all graded work.
absl::StatusOr<std::vector<ChosenColumn>> ColumnsOfSubject(const ExportOptions& options,
                                                           const ClassGrades& grades,
                                                           const ColumnWishes& wishes,
                                                           GradebookExport* state);

// Names the students who may still submit work whose grades the export releases.
void RemarkOnOpenDeadlines(const ExportOptions& options, const ClassGrades& grades, absl::Time now,
                           Remarks* remarks);

// About options that do less than they seem to with this format.
Remarks NoticesOnOptions(const ExportOptions& options);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_EXPORT_SUBJECT_H_
