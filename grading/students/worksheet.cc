// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/worksheet.h"

#include "grading/model/runner_names.h"
#include "grading/students/titles.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

TableForm WorksheetForm() {
  const PlatformTitles& known = KnownTitles();
  return {
      .columns = {known.id, known.name, known.email, known.grade, known.maximum, known.handed_in},
      .wanted =
          "a grading worksheet with the columns Identifier, Grade, Maximum grade and Last modified "
          "(submission). In Moodle, choose English, open the assignment's submissions, and choose "
          "\"Download grading worksheet\""};
}

}  // namespace

absl::StatusOr<Table> ReadWorksheet(const std::string& path, const Titles& needed) {
  ASSIGN_OR_RETURN(Table table, ReadTable(path, WorksheetForm()));
  if (!table.Find(KnownTitles().id)) return WorksheetLacks(table, KnownTitles().id);
  if (!table.Find(needed)) return WorksheetLacks(table, needed);
  return table;
}

absl::Status WorksheetLacks(const Table& table, const Titles& column) {
  return LacksColumn(table, column.front(), WorksheetForm());
}

}  // namespace grading
