// Part of Raftlab, under the MIT License (see LICENSE).
//
// Splits a text into records and cells, as in RFC 4180. Tables that people have saved need more:
// the grader reads them with grading/tables/table.h, which builds on this file.

#ifndef RAFTLAB_RUNNER_SYSTEM_CSV_H_
#define RAFTLAB_RUNNER_SYSTEM_CSV_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace runner {

struct CsvRecord {
  int line = 0;  // the first line of the record, from 1
  std::vector<std::string> cells;
  bool unclosed = false;  // a quote is still open at the end of the text
};

// Lines may end in LF, CR LF or CR. A quote has its meaning only at the beginning of a cell.
std::vector<CsvRecord> SplitCsv(std::string_view text, char separator);

// The rows of a table that a program wrote, without its first row, which must be `header`. `name`
// is the file's, for errors.
absl::StatusOr<std::vector<std::vector<std::string>>> ParseCsv(
    std::string_view text, const std::vector<std::string>& header, const std::string& name);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_CSV_H_
