// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/tool.h"

#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "command_line/last_resort.h"
#include "runner/course_limits.h"
#include "runner/names.h"
#include "runner/results/terminal.h"

namespace runner {
namespace {

// The name of a row may end in a flag, as "grade --reference" does.
std::string FirstWordOf(const std::string& row) { return row.substr(0, row.find(' ')); }

int AnswerWithoutSubcommand(const std::string& word, const Subcommands& subcommands) {
  std::vector<std::string> names;
  for (const auto& [row, unused] : subcommands) names.push_back(FirstWordOf(row));
  if (word == "--help" || word == "-h") {
    Print(absl::StrCat("Commands: ", absl::StrJoin(names, " "),
                       "\n./lab COMMAND --help explains the options.\n"));
    return kPassed;
  }
  const std::string mistake =
      word.empty() || word.starts_with('-')
          ? "begin with a command, as in `./lab test 2A`;"
          : absl::StrCat("there is no command ", word, NearestHint(word, names));
  return Complain(absl::InvalidArgumentError(mistake + " `./lab --help` shows all."));
}

}  // namespace

void ReadCampaignOptions(Arguments& line, CampaignOptions* options) {
  line.Read("--seeds", &options->seeds);
  line.Read("--jobs", &options->jobs);
  line.Read("--strategy", &options->strategy);
  line.Read("--json", &options->json);
  line.Read("--junit", &options->junit);
}

int RunTool(int argc, char** argv, const Subcommands& subcommands, PrepareForStaff for_staff) {
  using command_line::Audience;
  command_line::InstallLastResort();
  const std::string word = argc > 1 ? argv[1] : "";
  for (const auto& [row, prepare] : subcommands) {
    if (FirstWordOf(row) != word) continue;
    const Audience audience = for_staff == nullptr ? Audience::kStudent : Audience::kStaff;
    Arguments line(row, {argv + 2, argv + argc}, audience);
    const Action action = for_staff == nullptr ? prepare(line) : for_staff(line, prepare);
    if (const absl::Status status = line.Check(); !status.ok()) return Complain(status);
    if (line.PrintHelpIfAsked()) return kPassed;
    const Site site = Site::Find();
    PassLimitsToTests(site.root);
    const int code = ExitCodeOf(action(site));
    const absl::Status printed = CheckStandardOutput();
    return printed.ok() ? code : Complain(printed);
  }
  return AnswerWithoutSubcommand(word, subcommands);
}

}  // namespace runner
