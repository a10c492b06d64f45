// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/csv_row.h"
#include "grading/reports/feedback.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/gradebook_cells.h"
#include "grading/reports/gradebook_csv.h"
#include "grading/students/titles.h"
#include "grading/students/worksheet.h"
#include "grading/tables/numbers.h"
#include "runner/system/status_macros.h"

namespace grading {

absl::StatusOr<std::string> MoodleWorksheet(const ClassGrades& grades, const std::string& path,
                                            const Assignment& subject, Remarks* remarks,
                                            const SecretSeeds& secret_seeds) {
  const PlatformTitles& known = KnownTitles();
  ASSIGN_OR_RETURN(Table table, ReadWorksheet(path, known.grade));
  const ColumnNumber ids = table.Find(known.id), points = table.Find(known.grade);
  const ColumnNumber maxima = table.Find(known.maximum), feedback = table.Find(known.feedback);
  if (!points || !maxima) return WorksheetLacks(table, known.maximum);
  std::map<std::string, const Grade*> by_id;
  for (const Grade& grade : grades.grades) {
    if (grade.in_roster && !grade.student.id.empty()) by_id[grade.student.id] = &grade;
  }
  RemarkOnIncompleteCells(grades, subject, remarks);
  for (const Assignment& whole : grades.assignments) {
    if (whole.stages == subject.stages || std::ranges::count(whole.stages, subject.name) == 0)
      continue;
    remarks->push_back(absl::StrCat("The worksheet has only the tests of ", subject.name,
                                    ". For the whole assignment, use --stage '", whole.name, "'."));
  }
  std::string text = CsvHeader(table.titles);
  for (const TableRow& row : table.rows) {
    const auto found = by_id.find(row[ids]);
    const AssignmentCell cell =
        found == by_id.end() ? AssignmentCell() : CellFor(*found->second, subject);
    const bool is_graded = cell.standing == Standing::kPoints;
    const bool is_excused = cell.standing == Standing::kExcused;
    const double maximum = ParseNumber(row[maxima]).value_or(0);
    if (is_graded && maximum <= 0) {
      return absl::InvalidArgumentError(
          absl::StrCat(table.PlaceOf(row), ": the maximum grade ", Quoted(row[maxima]),
                       " is not an unambiguous number; write it as in 1000 or 12.5."));
    }
    CsvRow filled;
    for (size_t i = 0; i < row.saved.size(); ++i) {
      const bool is_ours = i == points || i == feedback;
      if (!is_ours || !(is_graded || is_excused)) {
        filled.Verbatim(row.saved[i]);
        continue;
      }
      const Grade& grade = *found->second;
      const GradebookCell old = {absl::StrCat(NameOf(grade), " in ", subject.name), row.saved[i]};
      if (i == feedback) {
        const StudentView view(grade, {subject.stages, secret_seeds});
        AddComment(old, Feedback(view), MoodleImport::kWorksheet, &filled, remarks);
      } else if (is_excused) {
        AddExcuseForMoodle(old, &filled, remarks);
      } else {
        AddPoints(old, cell.points * maximum / 100, maximum, &filled, remarks);
      }
    }
    text += filled.str();
  }
  return text;
}

}  // namespace grading
