// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/csv_row.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/grade_view.h"
#include "runner/system/plain_text.h"

namespace grading {

std::string WithoutFormula(std::string_view bytes) {
  // PlainText() replaces a carriage return, so this check uses the original bytes.
  const bool formula =
      !bytes.empty() && bytes != "-" && std::string_view("=+-@\t\r\n").find(bytes[0]) != bytes.npos;
  return (formula ? "'" : "") + PlainText(bytes);
}

CsvRow& CsvRow::Text(std::string_view bytes) { return Verbatim(WithoutFormula(bytes)); }

CsvRow& CsvRow::Verbatim(const std::string& text) {
  if (text.find_first_of(",\"\r\n") == text.npos) {
    cells_.push_back(text);
  } else {
    cells_.push_back(absl::StrCat("\"", absl::StrReplaceAll(text, {{"\"", "\"\""}}), "\""));
  }
  return *this;
}

CsvRow& CsvRow::Points(std::optional<double> points) {
  return Verbatim(points ? Number(*points) : "");
}

std::string CsvHeader(const std::vector<std::string>& cells) {
  CsvRow row;
  for (const std::string& cell : cells) row.Text(cell);
  return row.str();
}

}  // namespace grading
