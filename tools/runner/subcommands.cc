// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/subcommands.h"

#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "absl/strings/str_cat.h"
#include "runner/commands.h"
#include "runner/last_runs.h"
#include "runner/results/terminal.h"
#include "runner/system/process.h"

namespace grading {
namespace {

// Gives an option a value, unless the user has typed one.
void Give(const std::string& value, std::string* option) {
  if (option->empty()) *option = value;
}

void NameFailedTests(CampaignOptions* options) {
  const LastRuns last = ReadLastRuns(Site::Find());
  if (last.failed.empty())
    throw CLI::ValidationError("--failed: no test has failed in its last run");
  options->names = last.failed;
  if (options->seed.empty()) Give(last.seeds, &options->seeds);
  Give(last.reported.strategy, &options->strategy);
}

void NameLastFailure(ReplayOptions* options) {
  if (!options->test.empty()) return;
  const ReportedFailure last = ReadLastRuns(Site::Find()).reported;
  if (last.test.empty() || !options->submission.empty())
    throw CLI::ValidationError(
        "./lab test has reported no failure here, so name a test and its seed");
  Give(last.test, &options->test);
  if (!options->seed.empty()) return;
  Give(absl::StrCat(last.seed), &options->seed);
  Give(last.strategy, &options->strategy);
  Give(last.stop_at, &options->stop_at);
  if (!last.isolated || options->explain || options->gdb || options->debugged) return;
  options->isolated = true;
}

Action AddTest(CLI::App* app) {
  const auto options = std::make_shared<CampaignOptions>();
  CLI::App* test = app->add_subcommand("test");
  test->add_option("NAMES", options->names);
  test->add_option("--seed", options->seed);
  test->add_flag("--isolated", options->isolated);
  test->add_flag("--coverage", options->coverage)->excludes("--isolated");
  test->add_flag("--rows", options->rows);
  test->add_flag("--fail-fast", options->fail_fast);
  const CLI::Option* const failed = test->add_flag("--failed")->excludes("NAMES");
  AddCampaignOptions(test, options.get());
  test->callback([=] {
    if (*failed) NameFailedTests(options.get());
  });
  return [options](const Site& site) {
    TellWidth();
    return TestCommand(*options, site);
  };
}

// The time is optional, so the word after --state may be the test.
void TakeStateTime(const std::string& word, ReplayOptions* options) {
  const bool is_test =
      options->test.empty() && std::isalpha(static_cast<unsigned char>(word[0])) != 0;
  if (is_test) options->test = word;
  options->state = is_test ? "" : word;
}

Action AddReplay(CLI::App* app) {
  const auto options = std::make_shared<ReplayOptions>();
  CLI::App* replay = app->add_subcommand("replay");
  replay->add_option("TEST", options->test);
  replay->add_option("--var", options->fields)->allow_extra_args(false);
  const CLI::Option* const state = replay->add_option("--state")->expected(0, 1);
  replay->callback([=] {
    if (*state) TakeStateTime(state->as<std::string>(), options.get());
    NameLastFailure(options.get());
  });
  replay->add_option("--seed", options->seed);
  replay->add_option("--strategy", options->strategy);
  replay->add_option("--log", options->log);
  replay->add_option("--node", options->node);
  replay->add_option("--from", options->from);
  replay->add_option("--until", options->until);
  replay->add_option("--html", options->html);
  replay->add_flag("--gdb", options->gdb);
  replay->add_flag("--debugged", options->debugged);
  replay->add_flag("--isolated", options->isolated);
  replay->add_flag("--check-determinism", options->check_determinism);
  replay->add_option("--without", options->without);
  replay->add_option("--deviate", options->deviate);
  replay->add_option("--stop-at", options->stop_at);
  if (CanIsolateSubmissions()) {
    replay->add_option("--submission", options->submission);
  }
  return [options](const Site& site) {
    TellWidth();
    return ReplayCommand(*options, site);
  };
}

Action AddExplain(CLI::App* app) {
  const auto options = std::make_shared<ReplayOptions>();
  options->explain = true;
  CLI::App* explain = app->add_subcommand("explain");
  explain->add_option("TEST", options->test);
  explain->callback([=] { NameLastFailure(options.get()); });
  explain->add_option("--seed", options->seed);
  explain->add_option("--strategy", options->strategy);
  explain->add_option("--html", options->html);
  explain->add_option("--stop-at", options->stop_at);
  return [options](const Site& site) { return ReplayCommand(*options, site); };
}

Action AddSearch(CLI::App* app) {
  const auto options = std::make_shared<SearchOptions>();
  CLI::App* search = app->add_subcommand("search");
  search->add_option("NAMES", options->names)->required();
  search->add_option("--seed", options->seed);
  search->add_option("--seconds", options->seconds);
  search->add_option("--deviations", options->deviations);
  search->add_option("--html", options->html);
  return [options](const Site& site) {
    TellWidth();
    return SearchCommand(*options, site);
  };
}

Action AddList(CLI::App* app) {
  const auto names = std::make_shared<std::vector<std::string>>();
  app->add_subcommand("list")->add_option("NAMES", *names, "only these stages or tests");
  return [names](const Site& site) { return ListCommand(*names, site); };
}

// The launcher answers this command without any build. Scripts of earlier releases may still ask here.
Action AddStatus(CLI::App* app) {
  app->add_subcommand("status");
  return [](const Site& site) { return Complain(Exec({"bash", site.root + "/lab", "status"})); };
}

Action AddDoctor(CLI::App* app) {
  app->add_subcommand("doctor");
  return DoctorCommand;
}

Action AddSubmit(CLI::App* app) {
  const auto options = std::make_shared<SubmitOptions>();
  CLI::App* submit = app->add_subcommand("submit");
  submit->add_option("STAGE", options->stage)->required();
  submit->add_option("--out", options->out);
  submit->add_flag("--no-tests", options->no_tests);
  return [options](const Site& site) { return SubmitCommand(*options, site); };
}

// ./lab does the work, before it executes any command.
Action AddBuild(CLI::App* app) {
  const auto names = std::make_shared<std::vector<std::string>>();
  CLI::App* build = app->add_subcommand("build");
  build->add_option("NAMES", *names, "only those for these labs, stages or tests");
  build->add_flag("--isolated");
  if (CanIsolateSubmissions()) build->add_flag("--staff");
  return [names](const Site&) { return kPassed; };
}

}  // namespace

std::vector<AddSubcommand> StudentSubcommands() {
  return {AddTest,   AddReplay, AddExplain, AddSearch, AddList,
          AddStatus, AddSubmit, AddBuild,   AddDoctor};
}

}  // namespace grading
