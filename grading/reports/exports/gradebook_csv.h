// Part of Raftlab, under the MIT License (see LICENSE).
//
// CSV files for gradebooks. Those for a platform have only the cells that gradebook_cells.h allows.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_GRADEBOOK_CSV_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_GRADEBOOK_CSV_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/reports/exports/columns.h"
#include "grading/reports/gradebook_cells.h"

namespace grading {

// For any program: one row per student with status, stages, labs, total, findings and digest,
// then the roster's facts about the student, and the stages that need a review. New columns go to the
// end, because scripts count the earlier ones: docs/formats.md lists them.
std::string PlainCsv(const ClassGrades& grades);

// For Canvas's import of grades: Student,ID,SIS User ID,SIS Login ID,Section, then the columns, and
// a row of Points Possible. Canvas finds a student by ID, else SIS User ID, else SIS Login ID.
std::string CanvasCsv(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                      GradebookExport* state);

// For Moodle's import of grades: Username,Email address, then each column and its feedback.
std::string MoodleCsv(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                      GradebookExport* state);

// Fills in the grading worksheet of a Moodle assignment, for its upload there.
// REQUIRES: the worksheet is the class's roster.
absl::StatusOr<std::string> MoodleWorksheet(const ClassGrades& grades, const std::string& path,
                                            const Assignment& subject, GradebookExport* state);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_GRADEBOOK_CSV_H_
