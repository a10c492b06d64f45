// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/export_record.h"

#include <algorithm>
#include <utility>

#include "grading/model/runner_names.h"
#include "labgob/json.h"
#include "runner/system/status_macros.h"

namespace grading {

BOOST_DESCRIBE_STRUCT(GivenValues, (), (exported, listed))
BOOST_DESCRIBE_STRUCT(RememberedColumn, (), (assignment, title, is_new, maximum, roster_maximum))

namespace {

constexpr char kExportsSchema[] = "raftlab-exports-1";

struct StoredCell {
  std::string student;
  GivenValues grades;
  GivenValues comments;
};
BOOST_DESCRIBE_STRUCT(StoredCell, (), (student, grades, comments))

struct StoredColumn {
  std::string stages;
  RememberedColumn column;
  std::string exported_with;
  std::vector<StoredCell> cells;
};
BOOST_DESCRIBE_STRUCT(StoredColumn, (), (stages, column, exported_with, cells))

struct StoredExports {
  std::vector<StoredColumn> columns;
};
BOOST_DESCRIBE_STRUCT(StoredExports, (), (columns))

}  // namespace

bool GivenValues::Has(const std::string& value) const {
  return std::ranges::count(exported, value) + std::ranges::count(listed, value) > 0;
}

bool GivenValues::IsLastExported(const std::string& value) const {
  return !exported.empty() && exported.back() == value;
}

std::string ExportRecordJson(const ExportRecord& record) {
  StoredExports stored;
  for (const auto& [stages, it] : record) {
    StoredColumn& column =
        stored.columns.emplace_back(StoredColumn{stages, it.column, it.exported_with});
    for (const auto& [student, cell] : it.cells)
      column.cells.push_back({student, cell.grades, cell.comments});
  }
  return labgob::WriteDocument(kExportsSchema, stored);
}

absl::StatusOr<ExportRecord> ExportRecordFromJson(std::string_view text) {
  ASSIGN_OR_RETURN(auto stored, labgob::ReadDocument<StoredExports>(kExportsSchema, text));
  ExportRecord record;
  for (StoredColumn& it : stored.columns) {
    ColumnRecord& column = record[it.stages] = {it.column, it.exported_with};
    for (StoredCell& cell : it.cells)
      column.cells[cell.student] = {std::move(cell.grades), std::move(cell.comments)};
  }
  return record;
}

}  // namespace grading
