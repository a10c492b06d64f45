// Part of Raftlab, under the MIT License (see LICENSE).
//
// CSV files for gradebooks. If a stage could not be graded, or nothing was handed in, the cell stays as
// it is in the roster (gradebook_cells.h).

#ifndef RAFTLAB_GRADING_REPORTS_GRADEBOOK_CSV_H_
#define RAFTLAB_GRADING_REPORTS_GRADEBOOK_CSV_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/tables/text.h"
#include "runner/results/grade.h"

namespace grading {

// For any program: one row per student with status, stages, labs, total, findings and digest,
// then the roster's facts about the student, and the stages that need a look.
std::string PlainCsv(const ClassGrades& grades);

// For Canvas's import of grades: Student,ID,SIS User ID,SIS Login ID,Section, then the stages, and
// a row of Points Possible. Canvas finds a student by ID, else SIS User ID, else SIS Login ID.
// `columns` has one column for each of the class's stages (columns.h).
std::string CanvasCsv(const ClassGrades& grades, const std::vector<Column>& columns,
                      Remarks* remarks);

// For Moodle's import of grades: Username,Email address, then each stage and its feedback.
std::string MoodleCsv(const ClassGrades& grades, const std::vector<Column>& columns,
                      Remarks* remarks);

// Fills in the grading worksheet of a Moodle assignment, for its upload there.
// `stage` is the subject of the assignment. REQUIRES: the worksheet is the class's roster.
absl::StatusOr<std::string> MoodleWorksheet(const ClassGrades& grades, const std::string& path,
                                            const std::string& stage, Remarks* remarks);

// Explains the points of a stage to the student, with one line for each test and each change.
std::string Feedback(const Grade& whole, const std::string& stage);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADEBOOK_CSV_H_
