// Part of Raftlab, under the MIT License (see LICENSE).
//
// Rows of CSV (RFC 4180) that are safe to open in a spreadsheet. A text that looks like a formula
// gets a ' in front. Such a text begins with =, +, -, @, a tab or the end of a line.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_CSV_ROW_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_CSV_ROW_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"

namespace grading {

class CsvRow {
 public:
  CsvRow& Text(std::string_view bytes);
  CsvRow& Verbatim(const std::string& text);     // for a cell that goes back to where it came from
  CsvRow& Points(std::optional<double> points);  // at most two decimals; empty without a value

  std::string str() const { return absl::StrJoin(cells_, ",") + "\r\n"; }

 private:
  std::vector<std::string> cells_;
};

// The cell that CsvRow::Text() writes, before any quotes.
std::string WithoutFormula(std::string_view bytes);

// A row of texts.
std::string CsvHeader(const std::vector<std::string>& cells);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_CSV_ROW_H_
