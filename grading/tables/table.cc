// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/table.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/model/runner_names.h"
#include "runner/system/csv.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr size_t kMostAboveHeader = 30;  // rows
constexpr char kSeparators[] = {',', ';', '\t', '|'};

struct HeaderPlace {
  char separator = ',';
  size_t record = 0;
  size_t known_titles = 0;
};

HeaderPlace FindHeader(std::string_view text, const TableForm& form) {
  constexpr size_t kSearchedBytes = 1 << 20;
  std::set<std::string> known;
  for (const Titles& titles : form.columns) {
    for (const std::string& title : titles) known.insert(KeyOf(title));
  }
  HeaderPlace best;
  for (const char separator : kSeparators) {
    const std::vector<CsvRecord> records = SplitCsv(text.substr(0, kSearchedBytes), separator);
    for (size_t i = 0; i < std::min(records.size(), kMostAboveHeader); ++i) {
      std::set<std::string> found;
      for (const std::string& cell : records[i].cells) {
        if (known.contains(KeyOf(cell))) found.insert(KeyOf(cell));
      }
      if (found.size() > best.known_titles) best = {separator, i, found.size()};
    }
  }
  return best;
}

// A spreadsheet keeps a cell as text if it begins with an apostrophe.
std::string CleanCell(const std::string& cell) {
  const std::string text = Trimmed(cell);
  const bool is_guarded =
      text.size() > 1 && text[0] == '\'' &&
      (std::string_view("=+-@").find(text[1]) != text.npos || absl::ascii_isdigit(text[1]));
  return is_guarded ? text.substr(1) : text;
}

// The cells of the record up to the last one that has a text.
std::vector<std::string> FilledCells(const CsvRecord& record) {
  std::vector<std::string> cells;
  cells.reserve(record.cells.size());
  for (const std::string& cell : record.cells) cells.push_back(CleanCell(cell));
  while (!cells.empty() && cells.back().empty()) cells.pop_back();
  return cells;
}

// The separator of a file without a header, if one gives rows. Only the last of the implied columns, the comment, is
// optional. A comment or a name may contain another separator, which then gives longer cells at the start.
std::optional<char> SeparatorOfRows(std::string_view text, const TableForm& form) {
  std::optional<char> best;
  std::pair<int, int64_t> best_fit = {0, 0};
  for (const char separator : kSeparators) {
    std::pair<int, int64_t> fit = {0, 0};
    for (const CsvRecord& it : SplitCsv(text, separator)) {
      if (it.cells.size() < 2 || it.cells.size() + 1 < form.implied_header.size()) continue;
      ++fit.first;
      fit.second -= std::ssize(it.cells[0]) + std::ssize(it.cells[1]);
    }
    if (fit > best_fit) best = separator;
    best_fit = std::max(best_fit, fit);
  }
  return form.implied_header.empty() ? std::nullopt : best;
}

// Takes the digests from the row's end. The last one is the newest.
void TakeDigest(const Table& table, const TableForm& form, TableRow* row) {
  constexpr size_t kInReports = 12, kWhole = 64;
  const ColumnNumber comment =
      table.Find(form.free_text.empty() ? Titles{"comment"} : form.free_text);
  while (row->cells.size() > table.titles.size() ||
         (comment && *comment + 1 == row->cells.size())) {
    const std::string& cell = row->cells.back();
    const bool has_length = cell.size() == kInReports || cell.size() == kWhole;
    if (!has_length || !std::ranges::all_of(cell, absl::ascii_isxdigit)) return;
    if (row->digest.empty()) row->digest = cell;
    row->cells.pop_back();
    while (!row->cells.empty() && row->cells.back().empty()) row->cells.pop_back();
  }
}

// Gives the row one cell for each title. Students read the free text, so a further cell continues it
// only if it is clearly prose: a space follows the separator, and the header has no untitled column.
absl::Status FitToTitles(const CsvRecord& header, bool ends_in_text, Table* table, TableRow* row) {
  std::vector<std::string>& cells = row->cells;
  const size_t width = table->titles.size();
  if (cells.size() > width && !ends_in_text) {
    return absl::InvalidArgumentError(absl::StrCat(
        table->PlaceOf(*row), " has ", cells.size(), " cells, and the header has ", width,
        ": put a cell in quotes if it contains ", Quoted({&table->separator, 1}), "."));
  }
  for (size_t i = width; i < cells.size(); ++i) {
    if (header.cells.size() > width || !row->saved[i].starts_with(' ')) {
      table->remarks.push_back(PrintedOnce(absl::StrCat(
          table->PlaceOf(*row), ": the text after the column ", Quoted(table->titles.back()),
          " is not used, because its column has no title.")));
      break;
    }
    absl::StrAppend(&cells[width - 1], std::string(1, table->separator), " ", cells[i]);
  }
  cells.resize(width);
  row->saved.resize(width);
  return absl::OkStatus();
}

absl::Status AddRows(const std::vector<CsvRecord>& records, size_t header, const TableForm& form,
                     Table* table) {
  const bool ends_in_text = table->Find(form.free_text) == table->titles.size() - 1;
  // Brightspace begins each id with '#'.
  const bool has_marks = table->Find({"End-of-Line Indicator"}).has_value();
  for (size_t i = 0; i < records.size(); ++i) {
    TableRow row = {
        .line = records[i].line, .cells = FilledCells(records[i]), .saved = records[i].cells};
    for (std::string& cell : row.cells) {
      if (has_marks && cell.starts_with('#')) cell.erase(0, 1);
    }
    if (records[i].unclosed) {
      return absl::InvalidArgumentError(
          absl::StrCat(table->PlaceOf(row), " opens a quote that never ends: close it."));
    }
    // Excel reads a first line "sep=;" as the separator.
    if (i == header || row.cells.empty() || (i == 0 && row.cells[0].starts_with("sep="))) continue;
    const char* why = nullptr;
    if (i < header) why = "it is above the header";
    if (row.cells[0].starts_with('#')) why = "it is a comment";
    if (row.cells == table->titles) why = "it repeats the header";
    if (i < header && !row.cells[0].starts_with('#')) {
      table->above.push_back(row);
      table->above.back().cells.resize(table->titles.size());
    }
    if (why != nullptr) {
      table->remarks.push_back(
          PrintedOnce(absl::StrCat(table->PlaceOf(row), " is not used, because ", why, ": ",
                                   Quoted(absl::StrJoin(row.cells, ",")), ".")));
      continue;
    }
    if (!form.implied_header.empty()) TakeDigest(*table, form, &row);
    RETURN_IF_ERROR(FitToTitles(records[header], ends_in_text, table, &row));
    table->rows.push_back(std::move(row));
  }
  return absl::OkStatus();
}

}  // namespace

ColumnNumber Table::Find(const Titles& wanted) const {
  std::vector<std::string> keys;
  keys.reserve(titles.size());
  for (const std::string& title : titles) keys.push_back(KeyOf(title));
  for (const std::string& title : wanted) {
    const auto found = std::ranges::find(keys, KeyOf(title));
    if (found != keys.end()) return found - keys.begin();
  }
  return std::nullopt;
}

std::string Table::PlaceOf(const TableRow& row) const {
  return absl::StrCat(name, ", row ", row.line);
}

absl::StatusOr<Table> ParseTable(std::string_view bytes, const std::string& name,
                                 const TableForm& form) {
  if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xD0\xCF\x11\xE0")) {
    return absl::InvalidArgumentError(
        absl::StrCat(name, " is a spreadsheet file, not text: save it as CSV."));
  }
  DecodedText decoded = DecodeText(bytes);
  if (decoded.text.ends_with('\x1A')) decoded.text.pop_back();  // the end of a file in DOS
  if (decoded.text.find('\0') != std::string::npos) {
    return absl::InvalidArgumentError(absl::StrCat(
        name, " contains zero bytes, as UTF-16 without a byte order mark does: save it as UTF-8."));
  }
  Table table = {.name = name};
  if (Trimmed(decoded.text).empty()) return table;
  HeaderPlace header = FindHeader(decoded.text, form);
  const std::optional<char> of_rows =
      header.known_titles == 0 ? SeparatorOfRows(decoded.text, form) : std::nullopt;
  header.separator = of_rows.value_or(header.separator);
  std::vector<CsvRecord> records = SplitCsv(decoded.text, header.separator);
  if (of_rows) {
    records.insert(records.begin(), CsvRecord{.cells = form.implied_header});
  } else if (header.known_titles == 0) {
    const std::string first = decoded.text.substr(0, decoded.text.find_first_of("\r\n"));
    return absl::InvalidArgumentError(
        absl::StrCat(name, " begins with ", Quoted(first), "; expected ", form.wanted, "."));
  }
  if (!decoded.is_unicode) {
    table.remarks.push_back(
        PrintedOnce(absl::StrCat(name, " is not UTF-8, and was read as ", kAssumedEncoding,
                                 ". If names look wrong, save it as UTF-8.")));
  }
  table.separator = header.separator;
  table.titles = FilledCells(records[header.record]);
  RETURN_IF_ERROR(AddRows(records, header.record, form, &table));
  return table;
}

absl::StatusOr<Table> ReadTable(const std::string& path, const TableForm& form) {
  const absl::StatusOr<std::string> bytes = ReadTextFile(path, kLargestTableMib);
  if (absl::IsNotFound(bytes.status())) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read ", path, ": No such file or directory."));
  }
  RETURN_IF_ERROR(bytes.status());
  return ParseTable(*bytes, path, form);
}

absl::Status LacksColumn(const Table& table, const std::string& title, const TableForm& form) {
  return absl::InvalidArgumentError(
      absl::StrCat(table.name, " has no column ", Quoted(title), ". Its header is ",
                   Quoted(absl::StrJoin(table.titles, ",")), "; expected ", form.wanted, "."));
}

}  // namespace grading
