// Part of Raftlab, under the MIT License (see LICENSE).
//
// Writes the cells of a gradebook that may have grades and comments already. A platform takes each
// cell of an import as the new value, even an empty one. So a cell without a new value keeps its old
// one, and each replaced value gets a remark.

#ifndef RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_
#define RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_

#include <optional>
#include <string>

#include "grading/reports/csv_row.h"
#include "grading/tables/text.h"

namespace grading {

struct GradebookCell {
  std::string place;  // for remarks: "Quill, Ada in 2A"
  std::string old;
};

// Canvas's EX, for an excused student, stays. More points than `most` become `most`.
void AddPoints(const GradebookCell& cell, std::optional<double> points, std::optional<double> most,
               CsvRow* row, Remarks* remarks);

// Canvas's word for an excused student. The plain table uses it too.
inline constexpr char kExcusedCell[] = "EX";
void AddExcuseForCanvas(const GradebookCell& cell, CsvRow* row, Remarks* remarks);

// At Moodle a teacher excludes a grade with a checkbox, and a cell of an import is only a grade. So
// the cell stays, and a remark asks for that step.
void AddExcuseForMoodle(const GradebookCell& cell, CsvRow* row, Remarks* remarks);

// Moodle reads feedback as HTML. Its gradebook turns newlines into breaks itself (FORMAT_MOODLE), so
// there a text without markup characters stays as it is. `comment` is plain text.
enum class MoodleImport { kGradebook, kWorksheet };
void AddComment(const GradebookCell& cell, const std::optional<std::string>& comment,
                MoodleImport target, CsvRow* row, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADEBOOK_CELLS_H_
