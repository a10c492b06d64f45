// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/diagnostics.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmake/machine_faults.ini.h"
#include "runner/solution/tokens.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

std::vector<std::string> ComplaintsAbout(MachineTrouble trouble) {
  constexpr const char* kSections[] = {"[killed]", "[memory]", "[disk]", "[system]"};
  std::vector<std::string> complaints;
  bool is_inside = false;
  for (const absl::string_view line : absl::StrSplit(embedded::machine_faults_ini, '\n')) {
    if (line.empty() || line.front() == '#') continue;
    if (line.front() == '[') {
      is_inside = line == kSections[static_cast<int>(trouble)];
    } else if (is_inside) {
      complaints.emplace_back(line);
    }
  }
  return complaints;
}

}  // namespace

std::string ForStudent(const std::string& output, const std::string& unit_file,
                       const std::string& framework) {
  std::vector<std::string> lines;
  for (const absl::string_view line : absl::StrSplit(output, '\n')) {
    if (absl::StrContains(line, "from " + unit_file + ":")) continue;
    if (absl::StartsWith(line, "./")) {
      lines.push_back(absl::StrCat(framework, line.substr(1)));
    } else if (absl::StrContains(line, " | ")) {
      lines.emplace_back(line);  // quoted code
    } else {
      const std::string top = " " + framework + "/";
      lines.push_back(absl::StrReplaceAll(
          line, {{" ./", top}, {absl::StrCat(" ", kPrecompiled), top + kPrecompiled}}));
    }
  }
  return absl::StrJoin(lines, "\n");
}

bool ReportsTrouble(std::string_view output, std::initializer_list<MachineTrouble> troubles) {
  std::string messages;  // without the code that they quote
  for (const absl::string_view line : absl::StrSplit(std::string(output), '\n')) {
    if (!absl::StartsWith(line, " ")) absl::StrAppend(&messages, line, "\n");
  }
  for (const MachineTrouble trouble : troubles) {
    for (const std::string& complaint : ComplaintsAbout(trouble)) {
      if (absl::StrContains(messages, complaint)) return true;
    }
  }
  return false;
}

std::optional<std::string> FirstError(const std::string& output) {
  for (const absl::string_view line : absl::StrSplit(output, '\n')) {
    if (absl::StrContains(line, " error: ")) return std::string(line);
  }
  return std::nullopt;
}

std::string UpToFirstError(const std::string& output) {
  std::string kept;
  bool has_error = false;
  for (const absl::string_view line : absl::StrSplit(output, '\n', absl::SkipEmpty())) {
    // clang names the user of a template after the error, and does not indent quoted code.
    const bool is_user = absl::StrContains(line, "requested here");
    const bool is_message =
        !absl::StartsWith(line, " ") &&
        (absl::StrContains(line, ": ") || absl::StartsWith(line, "In file included"));
    if (has_error && is_message && !is_user) break;
    has_error = has_error || absl::StrContains(line, " error: ");
    absl::StrAppend(&kept, line, "\n");
  }
  return kept;
}

std::optional<std::string> MissingFieldError(const Compilation& compiled, const Texts& texts,
                                             const DiskTree& tree) {
  if (!absl::StrContains(FirstError(compiled.output).value_or(""), "this struct misses a field"))
    return std::nullopt;
  // Both compilers name the struct in the condition of the static_assert (labgob/encodable.h).
  const std::vector<std::string> pieces =
      absl::StrSplit(absl::StrReplaceAll(compiled.output, {{"kNever<T>", ""}}), "kNever<");
  if (pieces.size() < 2) return std::nullopt;
  const std::string type = pieces[1].substr(0, pieces[1].find('>'));
  const std::string name = type.substr(type.rfind(':') + 1);
  std::optional<std::string> error;
  for (const auto& [path, text] : texts) {
    if (!compiled.read.contains(path)) continue;
    // Two labs may use the same name, and each lab's namespace is named after its folder.
    if (error.has_value() && !type.starts_with(TopFolderOf(path) + "::")) continue;
    constexpr char kMacro[] = "BOOST_DESCRIBE_STRUCT";
    for (size_t at = text.find(kMacro); at != text.npos; at = text.find(kMacro, at + 1)) {
      const size_t begin = text.rfind('\n', at) + 1;
      const std::string head = BareCode(text.substr(begin, text.find(',', at) - begin));
      if (!head.ends_with("(" + name) && !head.ends_with("::" + name)) continue;
      error = absl::StrCat(
          tree.PlaceOf(path), ":", std::ranges::count(text.substr(0, at), '\n') + 1, ":",
          at - begin + 1, ": error: labgob: the description of ", name,
          " misses a field (or the struct has a base class): name all its fields in this ", kMacro,
          ".\n");
    }
  }
  return error;
}

std::vector<std::string> WarningLines(const std::string& output,
                                      absl::FunctionRef<std::string(const std::string&)> own_path) {
  constexpr std::string_view kMark = ": warning: ";
  const std::vector<std::string> lines = absl::StrSplit(output, '\n');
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
  // The order of the files must not depend on which sources were compiled together.
  Sort(warnings, {}, [](const auto& it) { return it.substr(0, it.find(':')); });
  return warnings;
}

}  // namespace runner
