// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reader of all tables that people save: rosters, worksheets, deadlines and adjustments.
//
// Cells may be separated by commas, semicolons, tabs or bars. The text is Unicode or Windows-1252,
// with any line ends. Titles are compared without letter case, spaces and punctuation. Rows above
// the header, rows that begin with '#', and repeated headers are left out, each with a remark.

#ifndef RAFTLAB_GRADING_TABLES_TABLE_H_
#define RAFTLAB_GRADING_TABLES_TABLE_H_

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/tables/text.h"

namespace grading {

inline constexpr size_t kLargestTableMib = 64;

// The titles that one column may have, the preferred one first.
using Titles = std::vector<std::string>;

// The number of a column. It has no value if the table lacks that column.
using ColumnNumber = std::optional<size_t>;

struct TableRow {
  int line = 0;
  std::vector<std::string> cells;  // one for each title, without white space at the ends
  std::vector<std::string> saved;  // the same, exactly as in the file
  std::string digest;              // see TableForm::implied_header

  std::string operator[](ColumnNumber column) const { return column ? cells[*column] : ""; }
};

struct Table {
  std::string name;                 // of the file
  std::vector<std::string> titles;  // empty if the file has no text at all
  std::vector<TableRow> rows;       // without empty rows
  std::vector<TableRow> above;      // the rows above the header, which are not used
  char separator = ',';
  Remarks remarks;

  ColumnNumber Find(const Titles& wanted) const;

  // "roster.csv, row 7".
  std::string PlaceOf(const TableRow& row) const;
};

struct TableForm {
  std::vector<Titles> columns;  // the header is the row that has most of these titles
  std::string wanted;           // for errors: it follows the word "wanted"
  Titles free_text = {};        // as the last column, it may contain ", " without quotes
  // The titles of a file that has only rows, as when a grader pastes an advised row into a new file.
  // Such a file has no column for a digest, so a row may end with one, in place of its comment or after it.
  std::vector<std::string> implied_header = {};
};

// An error is InvalidArgument, with a sentence that names the file and the way out. A file that is
// there, but cannot be read, gives Unavailable.
absl::StatusOr<Table> ParseTable(std::string_view bytes, const std::string& name,
                                 const TableForm& form);
absl::StatusOr<Table> ReadTable(const std::string& path, const TableForm& form);

// The error for a table that lacks a column.
absl::Status LacksColumn(const Table& table, const std::string& title, const TableForm& form);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_TABLE_H_
