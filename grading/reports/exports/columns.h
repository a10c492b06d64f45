// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the gradebook's column for each assignment and stage.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMNS_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMNS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/reports/export_record.h"
#include "grading/tables/text.h"

namespace grading {

// The options --title and --maximum, by stage or assignment. A field that is empty or 0 was not given.
using ColumnWishes = std::map<std::string, Column>;

struct ChosenColumn {
  Assignment subject;  // an assignment of the class, or one stage of it
  Column column;       // with its maximum
};

// Returns the columns for all that the class has points in. By default, a column is the roster's one
// with the subject in its title, as in "Lab 2A (12345)", which is Canvas's assignment 12345. A column
// of a quiz or an exam is never chosen. Without any column, it is "Lab 2A" of 100 points.
//
// An assignment of several stages fills its own column, and those that the roster has for its stages.
// If it has no column, each of its stages gets one.
//
// A title or a maximum stays in the record until an option or the roster changes it. If the column is not
// clear, or the maximum of an existing one is unknown, the error asks for the option.
absl::StatusOr<std::vector<ChosenColumn>> ChooseColumns(const ClassGrades& grades,
                                                        const ColumnWishes& wishes,
                                                        ExportRecord* record, Remarks* remarks);

// "2A+2B": a word for a command line, which needs no quotes.
std::string WordFor(const Assignment& subject);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMNS_H_
