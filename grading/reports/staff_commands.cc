// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/staff_commands.h"

#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "command_line/shell_word.h"
#include "command_line/typed_name.h"

namespace grading {
namespace {

using command_line::ForShell;
using command_line::WithTypedName;

std::string Option(const char* name, const std::string& value) {
  return value.empty() ? "" : absl::StrCat(" ", name, " ", ForShell(value));
}

// "grades" and "grades/" give the same pages.
std::string Below(const std::string& folder, const std::string& path) {
  return (std::filesystem::path(folder) / path).string();
}

}  // namespace

std::string StaffCommands::Export(const std::string& format) const {
  return absl::StrCat(WithTypedName("./lab export "), format, " ", ForShell(Below(folder, "")),
                      Option("--course", course), Option("--roster", roster));
}

std::string StaffCommands::Regrade(const std::vector<std::string>& stages) const {
  return absl::StrCat(WithTypedName("./lab grade "), ForShell(Below(folder, "received")),
                      Option("--stages", absl::StrJoin(stages, ",")),
                      Option("--out", Below(folder, "")), Option("--course", course));
}

std::string StaffCommands::Replay(const std::string& line, const std::string& submission) const {
  if (!has_names) return line;
  return absl::StrCat(absl::StripSuffix(WithTypedName(line), " --isolated"),
                      Option("--submission", Below(folder, "submissions/" + submission)),
                      Option("--course", course));
}

}  // namespace grading
