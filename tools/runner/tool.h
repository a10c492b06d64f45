// Part of Raftlab, under the MIT License (see LICENSE).
//
// The command line of ./lab: how a program parses and executes its subcommands. The help texts are
// in tools/launcher/commands.toml, because the launcher prints them without a build.

#ifndef RAFTLAB_RUNNER_TOOL_H_
#define RAFTLAB_RUNNER_TOOL_H_

#include <functional>
#include <string>
#include <vector>

#include "runner/campaign.h"
#include "runner/catalog.h"

namespace CLI {
class App;
}

namespace grading {

// Executes a subcommand, and returns its exit code (terminal.h).
using Action = std::function<int(const Site& site)>;

// Adds a subcommand with its options to the command line.
using AddSubcommand = Action (*)(CLI::App* app);

// Adds options that several subcommands share, and returns the action that obeys them.
using ExtendSubcommand = Action (*)(CLI::App* command, const Action& action);

// Parses the command line and executes its subcommand.
int RunTool(int argc, char** argv, const std::vector<AddSubcommand>& subcommands,
            ExtendSubcommand extend = nullptr);

// The options of every subcommand that runs tests.
void AddCampaignOptions(CLI::App* command, CampaignOptions* options);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_TOOL_H_
