// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/report_additions.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "report/text/failure_story.h"
#include "report/text/layout.h"
#include "runner/pool.h"
#include "runner/solution/local_build.h"
#include "runner/system/process.h"
#include "sim/rules.h"

namespace runner {
namespace {

// A report costs a run, so a worker makes none for a rule that a run violates along the way, or for
// a failure that it has reported before. Returns nothing if the repeat fails differently.
std::vector<sim::ReportSection> SectionsOfRepeat(const Launch& launch, const Run& run,
                                                 ScoringPolicy way) {
  const Job job = {.test = run.test,
                   .seed = run.seed,
                   .strategy = run.strategy,
                   .stop_at = run.stop_at,
                   .is_strict = way == ScoringPolicy::kStrict};
  std::vector<sim::ReportSection> sections;
  const auto keep = [&](const Run& repeat) {
    const Run& end = repeat.behind.empty() ? repeat : repeat.behind.back();
    if (end.hash == run.hash) sections = end.sections;
  };
  Pool({.program = launch.path, .arguments = launch.arguments}, {job}, keep, [] {})
      .Run()
      .IgnoreError();
  return sections;
}

// tests/harness/replay.h explains the options. Any trouble only costs this evidence.
sim::VariableEvidence EvidenceOfVariables(const std::string& program, const Run& run) {
  const bool is_hurried = InterruptSignal() != 0;  // Ctrl-C asks for the report now
  const absl::Duration timeout = absl::Seconds(is_hurried ? 3 : 60);
  std::vector<std::string> command = {program, "--replay", run.test, "--seed",
                                      absl::StrCat(run.seed)};
  command.insert(command.end(),
                 {"--strategy", run.strategy, "--evidence", "--expect-hash", run.hash});
  if (!run.stop_at.empty()) command.insert(command.end(), {"--stop-at", run.stop_at});
  auto json =
      labgob::ParseJson(OutputOf(command, timeout, /*is_interruptible=*/!is_hurried).value_or(""));
  if (!json.ok() && !is_hurried)
    return {.sections = {sim::NoteOnMissingEvidence("the recorded run did not finish")}};
  if (!json.ok()) return {};
  return labgob::FromJson<sim::VariableEvidence>(*std::move(json))
      .value_or(sim::VariableEvidence());
}

sim::ReportSection CompilerWarnings(const Site& site, const std::string& program) {
  return {.kind = sim::ReportSection::Kind::kCompiler,
          .title = "compiler warnings",
          .lines = LocalWarnings({site.build, FolderOf(program)})};
}

}  // namespace

std::vector<sim::StoryEvent> CompleteReport(const Campaign& campaign, const Site& site, Run* run) {
  const Test& test = *std::ranges::find(campaign.tests, run->test, &Test::name);
  const Launch launch = LaunchOf(campaign, site, test.program);
  // A repeat would add to the counts of lines.
  if (run->sections.empty() && launch.kind != Launch::Kind::kCovered)
    run->sections = SectionsOfRepeat(launch, *run, ScoringPolicyOf(campaign.countings, test.stage));
  if (run->sections.empty()) return {};

  // After a grave C++ error, any variable may be wrong. Isolated servers show no variables, and a
  // program that counts lines has no hooks. The report of a memory error has its lines already.
  const bool has_misuse = std::ranges::count(run->sections, sim::ReportSection::Kind::kGraveMisuse,
                                             &sim::ReportSection::kind) > 0;
  sim::VariableEvidence evidence;
  const bool needs_variables = !has_misuse && run->rule.id != sim::run_rules::kNoMemoryError.id;
  if (launch.kind == Launch::Kind::kPlain && needs_variables)
    evidence = EvidenceOfVariables(launch.path, *run);
  sim::AddVariableEvidence(evidence, ReplayLine(*run, run->strategy), &run->sections);
  sim::AddSection(CompilerWarnings(site, test.program), &run->sections);
  run->report = sim::ShortReportText(run->sections, sim::kRowsOfStoredReport);
  return evidence.events;
}

std::string CompilerWarningsText(const Campaign& campaign, const Site& site) {
  constexpr int64_t kMostRows = 10;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    std::string text = sim::ShortReportText({CompilerWarnings(site, program)}, kMostRows);
    if (!text.empty()) return text;
  }
  return "";
}

}  // namespace runner
