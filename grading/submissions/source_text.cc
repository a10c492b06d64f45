// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/source_text.h"

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/submissions/crypto.h"

namespace grading {

std::string CodeOf(std::string_view text) { return Sha256Hex(BareCode(text)); }

bool IsOfOtherNamespace(const std::string& text, const std::string& name) {
  bool has_other = false;
  for (absl::string_view line : absl::StrSplit(text, absl::ByAnyChar("\r\n"))) {
    line = absl::StripLeadingAsciiWhitespace(line);
    const bool is_used = absl::ConsumePrefix(&line, "using ");
    if (!absl::ConsumePrefix(&line, "namespace ") || absl::StrContains(line, '=')) continue;
    const absl::string_view found = line.substr(0, line.find_first_of(" {;:"));
    if (found == name) return false;
    has_other |= !found.empty() && !is_used;
  }
  return has_other;
}

std::string WithIncludes(const std::string& text,
                         absl::FunctionRef<std::string(const std::string&)> replace,
                         std::string_view marks) {
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  for (std::string& line : lines) {
    const size_t begin = line.find(marks[0]) + 1;  // npos + 1 is 0
    const size_t end = line.find(marks[1], begin);
    if (begin == 0 || end == line.npos) continue;
    std::string directive = line.substr(0, begin - 1);
    std::erase_if(directive, absl::ascii_isspace);
    if (directive != "#include") continue;
    line.replace(begin, end - begin, replace(line.substr(begin, end - begin)));
  }
  return absl::StrJoin(lines, "\n");
}

}  // namespace grading
