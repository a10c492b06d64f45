// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/tool.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include <CLI/CLI.hpp>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "runner/command_line.h"
#include "runner/commands.h"
#include "runner/names.h"
#include "runner/parsed_command.h"
#include "runner/results/terminal.h"

namespace grading {
namespace {

Action AddTest(CLI::App* app) {
  const auto options = std::make_shared<CampaignOptions>();
  CLI::App* test = app->add_subcommand("test", "run a stage, a test, or all, over some seeds");
  test->add_option("NAMES", options->names,
                   "a lab (2), stages (2A), tests (Raft2B.Backup), or patterns (*Churn)");
  test->add_option("--seed", options->seed, "only this seed");
  test->add_flag("--isolated", options->isolated,
                 "as in grading: each server in a sandboxed process of its own");
  test->add_flag(
          "--coverage", options->coverage,
          "also list the situations and lines that no run has reached, or that come with a failure")
      ->excludes("--isolated");
  AddCampaignOptions(test, "10", options.get());
  return [options](const Site& site) {
    TellWidth();
    return TestCommand(*options, site);
  };
}

Action AddReplay(CLI::App* app) {
  const auto options = std::make_shared<ReplayOptions>();
  CLI::App* replay =
      app->add_subcommand("replay", "run one seed of one test again, with its log or a picture");
  replay->add_option("TEST", options->test, "the test, as in Raft2B.Backup")->required();
  replay->add_option("--seed", options->seed, "the seed");
  replay->add_option("--strategy", options->strategy, "as the test was run (default mix)");
  replay->add_option("--log", options->log, "only these topics, as in VOTE,TERM");
  replay->add_option("--node", options->node, "only the lines of these nodes, as in 0,2");
  replay->add_option("--from", options->from, "from this virtual time on, in seconds");
  replay->add_option("--until", options->until, "up to this virtual time, in seconds");
  replay->add_option("--html", options->html,
                     "write a page with a picture of the run, in place of the log");
  replay->add_flag("--gdb", options->gdb, "in the debugger");
  replay->add_flag("--debugged", options->debugged,
                   "for an editor's debugger: run without a child process");
  replay->add_flag("--isolated", options->isolated, "as a test with --isolated was run");
  replay->add_flag("--check-determinism", options->check_determinism,
                   "run twice and show the first event that differs");
  replay->add_option("--without", options->without,
                     "leave out these faults of the test; explain finds them");
  if (CanIsolateSubmissions()) {
    replay->add_option("--submission", options->submission,
                       "with the servers of this submission, as it was graded");
  }
  return [options](const Site& site) {
    TellWidth();
    return ReplayCommand(*options, site);
  };
}

Action AddExplain(CLI::App* app) {
  const auto options = std::make_shared<ReplayOptions>();
  options->explain = true;
  CLI::App* explain =
      app->add_subcommand("explain", "tell how a run came to its failure, as short as possible");
  explain->add_option("TEST", options->test, "the test, as in Raft2B.Backup")->required();
  explain->add_option("--seed", options->seed, "the seed");
  explain->add_option("--strategy", options->strategy, "as the test was run (default mix)");
  explain->add_option("--html", options->html, "also write a page with a picture");
  return [options](const Site& site) { return ReplayCommand(*options, site); };
}

Action AddList(CLI::App* app) {
  const auto names = std::make_shared<std::vector<std::string>>();
  app->add_subcommand("list", "the tests, their stages and points")
      ->add_option("NAMES", *names, "only these stages or tests");
  return [names](const Site& site) { return ListCommand(*names, site); };
}

Action AddSubmit(CLI::App* app) {
  const auto options = std::make_shared<SubmitOptions>();
  CLI::App* submit = app->add_subcommand(
      "submit", "pack the files that a grader takes, and check that they build in a fresh copy");
  submit->footer(
      "You may add .cc, .cpp, .h, .hpp and .inc files to a lab's folder, but no subfolders. The\n"
      "limits are 64 files and 1 MiB for each lab. An added file is packed if another one needs "
      "it.");
  submit->add_option("STAGE", options->stage, "the stage, as in 2B")->required();
  submit->add_option("--out", options->out, "the zip to write (default handin-STAGE.zip)");
  return [options](const Site& site) { return SubmitCommand(*options, site); };
}

// ./lab does the work, before it executes any command.
Action AddBuild(CLI::App* app) {
  const auto names = std::make_shared<std::vector<std::string>>();
  CLI::App* build = app->add_subcommand("build", "only build the programs for test and replay");
  build->add_option("NAMES", *names, "only those for these labs, stages or tests");
  build->add_flag("--isolated")->description("also those for isolated servers");
  return [names](const Site&) { return kPassed; };
}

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

void AddCampaignOptions(CLI::App* command, const std::string& default_seeds,
                        CampaignOptions* options) {
  command->add_option("--seeds", options->seeds,
                      "N for the seeds 1 to N, or A..B (default " + default_seeds + ")");
  command->add_option("--jobs", options->jobs, "runs at once (default: one for each core)");
  command->add_option("--strategy", options->strategy,
                      "how fibers are scheduled: random, pct, fifo, mix (default mix)");
  command->add_option("--json", options->json, "write the results to this file, as JSON");
  command->add_option("--junit", options->junit, "write the results to this file, as JUnit XML");
}

int RunTool(int argc, char** argv, const std::vector<AddSubcommand>& more,
            ExtendSubcommand extend) {
  CLI::App app("Raftlab: run the labs in deterministic virtual time", "./lab");
  app.require_subcommand(1);
  std::vector<AddSubcommand> subcommands = {AddTest, AddReplay, AddExplain,
                                            AddList, AddSubmit, AddBuild};
  subcommands.insert(subcommands.end(), more.begin(), more.end());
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
  const CLI::App& command = *app.get_subcommands().front();
  if (IsParseOnly()) {
    Print(ParsedCommandText(command));
    return kParsed;
  }
  return actions.at(command.get_name())(Site::Find());
}

}  // namespace grading
