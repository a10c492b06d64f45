// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/students/titles.h"
#include "grading/students/worksheet.h"
#include "grading/tables/numbers.h"
#include "runner/system/status_macros.h"

namespace grading {

absl::StatusOr<std::string> MoodleWorksheet(const ClassGrades& grades, const std::string& path,
                                            const Assignment& subject, GradebookExport* state) {
  const PlatformTitles& known = KnownTitles();
  ASSIGN_OR_RETURN(Table table, ReadWorksheet(path, known.grade));
  const ColumnNumber ids = table.Find(known.id), points = table.Find(known.grade);
  const ColumnNumber maxima = table.Find(known.maximum), feedback = table.Find(known.feedback);
  if (!points || !maxima) return WorksheetLacks(table, known.maximum);
  for (const Assignment& whole : grades.assignments) {
    if (whole.stages == subject.stages || std::ranges::count(whole.stages, subject.name) == 0)
      continue;
    state->remarks.push_back(absl::StrCat("The worksheet has only the tests of ", subject.name,
                                          ". For the whole assignment, use --stage '", whole.name,
                                          "'."));
  }

  std::vector<ChosenColumn> columns = {{.subject = subject}};
  Column& column = columns.front().column;
  std::map<std::string, const TableRow*> by_id;
  for (const TableRow& row : table.rows) by_id[row[ids]] = &row;
  std::map<const Grade*, const TableRow*> row_of;
  for (const Grade& grade : grades.grades) {
    if (!grade.in_roster || !by_id.contains(grade.student.id)) continue;
    const TableRow& row = *(row_of[&grade] = by_id.at(grade.student.id));
    const auto place = static_cast<size_t>(grade.roster_row);
    column.cells.resize(std::max(column.cells.size(), place + 1));
    column.comments.resize(column.cells.size());
    column.cells[place] = row[points];
    if (feedback) column.comments[place] = row.saved[*feedback];
    // Moodle repeats the assignment's maximum in each row.
    column.possible = ParseNumber(row[maxima]).value_or(0);
    if (column.possible > 0) continue;
    return absl::InvalidArgumentError(
        absl::StrCat(table.PlaceOf(row), ": the maximum grade ", Quoted(row[maxima]),
                     " is not an unambiguous number; write it as in 1000 or 12.5."));
  }

  std::map<const TableRow*, std::string> filled;  // in the order of the worksheet
  const auto has_row = [&](const Grade& grade) { return row_of.contains(&grade); };
  const ImportTable finals = FinalGrades(grades, columns, ImportFormat::kWorksheet, state, has_row);
  for (const auto& [grade, values] : finals.rows) {
    std::vector<std::string> cells = row_of.at(grade)->saved;
    cells[*points] = values.front();
    if (feedback)
      cells[*feedback] = CommentFor(*grade, columns.front(), ImportFormat::kWorksheet, state);
    CsvRow row;
    for (const std::string& cell : cells) row.Verbatim(cell);
    filled[row_of.at(grade)] = row.str();
  }
  std::string text = CsvHeader(table.titles);
  for (const auto& [row, line] : filled) text += line;
  return text;
}

}  // namespace grading
