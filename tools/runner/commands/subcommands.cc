// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/subcommands.h"

#include <cctype>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "runner/commands/commands.h"
#include "runner/guide/last_runs.h"
#include "runner/results/terminal.h"
#include "runner/system/process.h"

namespace runner {
namespace {

// Gives an option a value, unless the user has typed one.
void Give(const std::string& value, std::string* option) {
  if (option->empty()) *option = value;
}

void NameLastFailure(Arguments& line, ReplayOptions* options) {
  if (!options->test.empty()) return;
  const ReportedFailure last = ReadLastRuns(Site::Find()).reported;
  if (last.test.empty() || !options->submission.empty())
    return line.Refuse("./lab test has reported no failure here, so name a test and its seed");
  Give(last.test, &options->test);
  if (!options->seed.empty()) return;
  Give(absl::StrCat(last.seed), &options->seed);
  Give(last.strategy, &options->strategy);
  Give(last.stop_at, &options->stop_at);
  if (!last.isolated || options->explain || options->gdb || options->debugged) return;
  options->isolated = true;
}

Action PrepareTest(Arguments& line) {
  CampaignOptions options;
  line.Read("NAMES", &options.names);
  line.Read("--seed", &options.seed);
  line.Read("--isolated", &options.isolated);
  line.Read("--coverage", &options.coverage);
  line.Exclude("--coverage", {"--isolated"});
  line.Read("--rows", &options.rows);
  line.Read("--fail-fast", &options.fail_fast);
  ReadCampaignOptions(line, &options);
  line.Read("--all", &options.all);
  line.Read("--failed", &options.failed);
  line.Exclude("--all", {"--failed"});
  if (options.failed && ReadLastRuns(Site::Find()).failures.empty())
    line.Refuse("--failed: no test has failed in its last run");
  return [options](const Site& site) {
    TellWidth();
    return TestCommand(options, site);
  };
}

Action PrepareReport(Arguments& line) {
  std::string number = "1";
  line.Read("NUMBER", &number);
  return [number](const Site& site) {
    TellWidth();
    return ReportCommand(number, site);
  };
}

// The time is optional, so the word after --state may be the test.
void ReadStateTime(Arguments& line, ReplayOptions* options) {
  line.Read("--state", &options->state);
  const std::string word = options->state.value_or("");
  if (!options->test.empty() || std::isalpha(static_cast<unsigned char>(word[0])) == 0) return;
  options->test = word;
  options->state = "";
}

// The arguments that replay and explain share.
ReplayOptions ReadNamedRun(Arguments& line) {
  ReplayOptions options;
  line.Read("TEST", &options.test);
  line.Read("--seed", &options.seed);
  line.Read("--strategy", &options.strategy);
  line.Read("--html", &options.html);
  line.Read("--stop-at", &options.stop_at);
  return options;
}

Action PrepareReplay(Arguments& line) {
  ReplayOptions options = ReadNamedRun(line);
  ReadStateTime(line, &options);
  line.Read("--var", &options.fields);
  line.Read("--node", &options.node);
  line.Read("--from", &options.from);
  line.Read("--until", &options.until);
  line.Read("--gdb", &options.gdb);
  line.Read("--debugged", &options.debugged);
  line.Read("--isolated", &options.isolated);
  line.Read("--check-determinism", &options.check_determinism);
  if (line.Takes("--submission")) {
    line.Read("--submission", &options.submission);
    line.Read("--no-sandbox", &options.no_sandbox);
  }
  options.for_test_program = line.ReadOtherOptions();
  NameLastFailure(line, &options);
  return [options](const Site& site) {
    TellWidth();
    return ReplayCommand(options, site);
  };
}

Action PrepareExplain(Arguments& line) {
  ReplayOptions options = ReadNamedRun(line);
  options.explain = true;
  NameLastFailure(line, &options);
  return [options](const Site& site) {
    TellWidth();
    return ReplayCommand(options, site);
  };
}

Action PrepareSearch(Arguments& line) {
  SearchOptions options;
  line.Read("NAMES", &options.names);
  line.Read("--seed", &options.seed);
  line.Read("--seconds", &options.seconds);
  line.Read("--deviations", &options.deviations);
  line.Read("--html", &options.html);
  return [options](const Site& site) {
    TellWidth();
    return SearchCommand(options, site);
  };
}

Action PrepareList(Arguments& line) {
  std::vector<std::string> names;
  line.Read("NAMES", &names);
  return [names](const Site& site) { return ListCommand(names, site); };
}

Action PrepareDoctor(Arguments& /*line*/) { return DoctorCommand; }

Action PrepareSubmit(Arguments& line) {
  SubmitOptions options;
  line.Read("STAGE", &options.stage);
  line.Read("--out", &options.out);
  line.Read("--no-tests", &options.no_tests);
  return [options](const Site& site) { return SubmitCommand(options, site); };
}

// ./lab does the work, before it executes any command.
Action PrepareBuild(Arguments& line) {
  line.Ignore("NAMES");
  line.Ignore("--isolated");
  if (line.Takes("--staff")) line.Ignore("--staff");
  return [](const Site&) { return kPassed; };
}

}  // namespace

Subcommands StudentSubcommands() {
  return {{"test", PrepareTest},     {"replay", PrepareReplay}, {"explain", PrepareExplain},
          {"search", PrepareSearch}, {"list", PrepareList},     {"submit", PrepareSubmit},
          {"build", PrepareBuild},   {"doctor", PrepareDoctor}, {"report", PrepareReport}};
}

}  // namespace runner
