// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which cells a platform gets: only final grades, and only where the roster's cell is empty or has a
// value that Raftlab gave (export_record.h).
//
// An import leaves a student without a row alone, but it takes each cell of a row as the new value. An
// empty cell deletes a grade, both in Canvas (lib/gradebook_importer.rb) and in Moodle
// (grade/import/csv/classes/load_data.php). So a file has a value in every cell. It omits the other
// students, and the columns that would have a gap.

#ifndef RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_
#define RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_

#include <functional>
#include <string>
#include <vector>

#include "grading/reports/export_record.h"
#include "grading/reports/exports/columns.h"
#include "grading/reports/secret_seeds.h"
#include "grading/reports/staff_commands.h"
#include "grading/tables/remarks.h"

namespace grading {

// Canvas's word for an excused student. The plain table uses it too.
inline constexpr char kExcusedCell[] = "EX";

// The settings of an export for a platform, and what it adds to the record and to the remarks.
struct GradebookExport {
  enum class Scope {
    kFolder,     // canvas.csv and moodle.csv in the grades folder, which nobody may ever import
    kNewGrades,  // `./lab export`
    kSubject,    // with --stage, so it also has the columns that were exported before
  };
  Scope scope = Scope::kNewGrades;
  ExportRecord record;
  StaffCommands commands;
  SecretSeeds secret_seeds;
  Remarks remarks;
};

enum class ImportFormat { kCanvas, kMoodle, kWorksheet };

struct ImportRow {
  const Grade* grade = nullptr;
  std::vector<std::string> cells;  // one for each column
};

struct ImportTable {
  std::vector<const ChosenColumn*> columns;
  std::vector<ImportRow> rows;
};

// The latest column with new grades decides the rows. Records the table's values, and adds a remark for
// all that it holds back. If `has_row` is set, only its students can be in the file.
ImportTable FinalGrades(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                        ImportFormat format, GradebookExport* state,
                        const std::function<bool(const Grade&)>& has_row = {});

// The comment that goes with a grade for Moodle: the feedback, unless somebody has written a comment.
std::string CommentFor(const Grade& grade, const ChosenColumn& chosen, ImportFormat format,
                       GradebookExport* state);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_
