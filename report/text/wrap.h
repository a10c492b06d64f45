// Part of Raftlab, under the MIT License (see LICENSE).
//
// Wraps text at the width of the terminal. The tool and the test programs share this header.

#ifndef RAFTLAB_REPORT_TEXT_WRAP_H_
#define RAFTLAB_REPORT_TEXT_WRAP_H_

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace sim {

// The environment variable with the terminal's width.
inline constexpr char kColumnsVariable[] = "RAFTLAB_COLUMNS";

// Returns nothing if the output goes to no terminal.
inline std::optional<size_t> TerminalColumns() {
  const char* told = std::getenv(kColumnsVariable);
  size_t columns = 0;
  if (told == nullptr || !absl::SimpleAtoi(told, &columns)) return std::nullopt;
  return std::clamp<size_t>(columns, 60, 140);
}

// Wraps each line of the text into several, each indented by `indent`. Ends with a newline.
inline std::string Wrapped(const std::string& text, const std::string& indent) {
  const size_t columns = TerminalColumns().value_or(80);
  std::string out;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    size_t column = 0;
    for (const absl::string_view word : absl::StrSplit(line, ' ', absl::SkipEmpty())) {
      if (column > 0 && column + 1 + word.size() > columns) {
        out += '\n';
        column = 0;
      }
      const std::string& before = column == 0 ? indent : " ";
      absl::StrAppend(&out, before, word);
      column += before.size() + word.size();
    }
    out += '\n';
  }
  return out;
}

// Breaks the lines that are too long for the terminal between words. Unlike Wrapped(), this keeps
// indentation and columns, and returns text for a pipe unchanged, because scripts search it line by
// line. `row_end` is appended to each row that continues.
inline std::string Fitted(const std::string& text, const std::string& row_end = "") {
  const size_t columns = TerminalColumns().value_or(text.size());
  std::string out;
  for (const absl::string_view whole : absl::StrSplit(text, '\n')) {
    std::string line(whole);
    const size_t indent = std::min(line.find_first_not_of(' '), columns / 2) + 2;
    while (line.size() > columns) {
      const size_t space = line.rfind(' ', columns - row_end.size());
      if (space == std::string::npos || space <= indent) break;  // one word fills the row
      absl::StrAppend(&out, line.substr(0, space), row_end, "\n");
      line.replace(0, space + 1, indent, ' ');
    }
    absl::StrAppend(&out, line, "\n");
  }
  out.pop_back();  // the last line had no newline
  return out;
}

// A backslash lets the reader paste a command that takes two rows.
inline std::string FittedCommand(const std::string& line) { return Fitted(line, " \\"); }

}  // namespace sim

#endif  // RAFTLAB_REPORT_TEXT_WRAP_H_
