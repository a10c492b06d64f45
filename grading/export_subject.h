// Part of Raftlab, under the MIT License (see LICENSE).
//
// The subject of an export is the assignment or the stage that --stage names.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_EXPORT_SUBJECT_H_
#define RAFTLAB_GRADING_EXPORT_SUBJECT_H_

#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/commands.h"
#include "grading/reports/columns.h"

namespace grading {

// Without --stage, the only assignment that has points.
absl::StatusOr<Assignment> ChooseSubject(const ExportOptions& options, const ClassGrades& grades);

// True if the format needs reports that have nothing but the subject. The other formats select it themselves.
bool ShowsOnlyItsSubject(const ExportOptions& options);

// Removes the totals and the balance of free days, which a page about one assignment would misstate.
void HideSemester(ClassGrades* grades);

// Without --stage, the columns of all graded work.
absl::StatusOr<std::vector<ChosenColumn>> ColumnsOfSubject(const ExportOptions& options,
                                                           const ClassGrades& grades,
                                                           const ColumnWishes& wishes,
                                                           Remarks* remarks);

// Names the students who may still submit work whose grades the export releases.
void RemarkOnOpenDeadlines(const ExportOptions& options, const ClassGrades& grades, absl::Time now,
                           Remarks* remarks);

// Earlier releases accepted these options with any format, so they are no errors.
Remarks NoticesOnUnusedOptions(const ExportOptions& options);

}  // namespace grading

#endif  // RAFTLAB_GRADING_EXPORT_SUBJECT_H_
