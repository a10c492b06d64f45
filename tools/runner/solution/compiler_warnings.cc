// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/compiler_warnings.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace grading {
namespace {

// For a terminal, compilers add colours (ESC [ ... letter) and links (ESC ] ... BEL or ESC \).
std::string WithoutEscapes(const std::string& text) {
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\x1b') {
      plain += text[i];
      continue;
    }
    const bool is_link = text.compare(i + 1, 1, "]") == 0;
    i = text.find_first_of(is_link ? "\a\\" : "mK", i);
    if (i == text.npos) break;
  }
  return plain;
}

}  // namespace

std::vector<std::string> WarningLines(const std::string& output,
                                      absl::FunctionRef<std::string(const std::string&)> own_path) {
  constexpr std::string_view kMark = ": warning: ";
  const std::vector<std::string> lines = absl::StrSplit(WithoutEscapes(output), '\n');
  std::vector<std::string> warnings;
  for (const std::string& line : lines) {
    // A warning begins with FILE:LINE:COLUMN, and the file's name may have colons, too.
    const size_t mark = line.find(kMark);
    if (mark == line.npos || mark == 0) continue;
    const size_t column = line.rfind(':', mark - 1);
    if (column == line.npos || column == 0) continue;
    const size_t number = line.rfind(':', column - 1);
    const std::string path = number == line.npos ? "" : own_path(line.substr(0, number));
    if (path.empty()) continue;
    const std::string warning = absl::StrCat(path, line.substr(number, column - number), ": ",
                                             line.substr(mark + kMark.size()));
    if (std::ranges::count(warnings, warning) == 0) warnings.push_back(warning);
  }
  return warnings;
}

}  // namespace grading
