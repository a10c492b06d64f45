// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/tool.h"

#include <algorithm>
#include <map>
#include <utility>

#include <CLI/CLI.hpp>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "runner/command_line.h"
#include "runner/names.h"
#include "runner/results/terminal.h"

namespace grading {
namespace {

std::vector<std::string> SubcommandNames(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands({})) names.push_back(command->get_name());
  return names;
}

// One sentence for what CLI11 found wrong.
absl::Status UsageError(const CLI::App& app, const CLI::ParseError& error) {
  if (!app.get_subcommands().empty()) return OptionError(*app.get_subcommands().front(), error);
  return absl::InvalidArgumentError(
      "begin with a command, as in `./lab test 2A`; "
      "`./lab --help` shows all.");
}

}  // namespace

void AddCampaignOptions(CLI::App* command, CampaignOptions* options) {
  command->add_option("--seeds", options->seeds);
  command->add_option("--jobs", options->jobs);
  command->add_option("--strategy", options->strategy);
  command->add_option("--json", options->json);
  command->add_option("--junit", options->junit);
}

int RunTool(int argc, char** argv, const std::vector<AddSubcommand>& subcommands,
            ExtendSubcommand extend) {
  CLI::App app("", "./lab");
  app.footer("./lab COMMAND --help explains the options.");
  app.require_subcommand(1);
  std::map<std::string, Action> actions;
  for (const AddSubcommand add : subcommands) {
    Action action = add(&app);
    const std::string name = SubcommandNames(app).back();
    actions[name] =
        extend == nullptr ? std::move(action) : extend(app.get_subcommand(name), action);
  }

  const std::vector<std::string> names = SubcommandNames(app);
  const std::string first = argc > 1 ? argv[1] : "";
  if (!first.empty() && first[0] != '-' && std::ranges::find(names, first) == names.end()) {
    return Complain(absl::InvalidArgumentError(absl::StrCat(
        "there is no command ", first, NearestHint(first, names), " `./lab --help` shows all.")));
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    return Complain(UsageError(app, error));
  }
  const int code = actions.at(app.get_subcommands().front()->get_name())(Site::Find());
  const absl::Status printed = CheckStandardOutput();
  return printed.ok() ? code : Complain(printed);
}

}  // namespace grading
