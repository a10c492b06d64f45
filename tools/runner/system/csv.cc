// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/csv.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace runner {
namespace {

// Removes one character from `text`. Each kind of line end becomes '\n'.
char TakeCharacter(std::string_view* text) {
  const char c = text->front();
  text->remove_prefix(text->starts_with("\r\n") ? 2 : 1);
  return c == '\r' ? '\n' : c;
}

// Spreadsheets write ="0071" to keep the zeros of a number.
bool MayOpenQuote(const std::string& cell) {
  return cell == "=" || cell.find_first_not_of(' ') == cell.npos;
}

// Removes one record from `text`, and counts its lines.
CsvRecord TakeRecord(std::string_view* text, char separator, int* line) {
  CsvRecord record = {.line = *line, .cells = {""}};
  while (!text->empty()) {
    const char c = TakeCharacter(text);
    std::string& cell = record.cells.back();
    if (c == '\n') ++*line;
    if (record.unclosed) {
      if (c == '"' && !text->starts_with('"')) {
        record.unclosed = false;
      } else {
        cell += c == '"' ? TakeCharacter(text) : c;
      }
    } else if (c == '\n') {
      break;
    } else if (c == separator) {
      record.cells.emplace_back();
    } else if (c == '"' && MayOpenQuote(cell)) {
      cell.clear();
      record.unclosed = true;
    } else {
      cell += c;
    }
  }
  return record;
}

}  // namespace

std::vector<CsvRecord> SplitCsv(std::string_view text, char separator) {
  if (text.starts_with("\uFEFF")) text.remove_prefix(3);
  std::vector<CsvRecord> records;
  for (int line = 1; !text.empty();) records.push_back(TakeRecord(&text, separator, &line));
  return records;
}

absl::StatusOr<std::vector<std::vector<std::string>>> ParseCsv(
    std::string_view text, const std::vector<std::string>& header, const std::string& name) {
  std::vector<CsvRecord> records = SplitCsv(text, ',');
  if (records.empty()) records.emplace_back();
  if (records[0].cells != header) {
    return absl::FailedPreconditionError(
        absl::StrCat(name, " begins with \"", absl::StrJoin(records[0].cells, ","), "\"; wanted \"",
                     absl::StrJoin(header, ","), "\"."));
  }
  std::vector<std::vector<std::string>> rows;
  for (size_t i = 1; i < records.size(); ++i) {
    std::vector<std::string>& row = records[i].cells;
    if (row.size() == 1 && row[0].empty()) continue;
    if (row.size() != header.size()) {
      return absl::FailedPreconditionError(absl::StrCat(name, ", row ", records[i].line, " has ",
                                                        row.size(), " fields; wanted ",
                                                        header.size(), "."));
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace runner
