// Part of Raftlab, under the MIT License (see LICENSE).
//
// How a program with several subcommands executes one of them. Their arguments are declared in
// tools/launcher/commands.ini.

#ifndef RAFTLAB_RUNNER_COMMANDS_TOOL_H_
#define RAFTLAB_RUNNER_COMMANDS_TOOL_H_

#include <functional>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "command_line/arguments.h"
#include "runner/campaign.h"
#include "runner/catalog.h"

namespace runner {

using command_line::Arguments;

// Executes a subcommand, and returns its exit code (terminal.h), or an error for RunTool() to print.
using Action = std::function<absl::StatusOr<int>(const Site& site)>;

// Reads the arguments of a subcommand. The action runs only if they are right.
using PrepareSubcommand = Action (*)(Arguments& line);

// By the names of their rows in the table.
using Subcommands = std::map<std::string, PrepareSubcommand>;

// Reads the options that the staff's subcommands share, and then calls `prepare`.
using PrepareForStaff = Action (*)(Arguments& line, PrepareSubcommand prepare);

// Parses the command line and executes its subcommand. Only the staff's programs have `for_staff`.
int RunTool(int argc, char** argv, const Subcommands& subcommands,
            PrepareForStaff for_staff = nullptr);

// The options of every subcommand that runs tests.
void ReadCampaignOptions(Arguments& line, CampaignOptions* options);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_TOOL_H_
