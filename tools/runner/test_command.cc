// Part of Raftlab, under the MIT License (see LICENSE).

#include <fstream>
#include <unistd.h>

#include "runner/commands.h"
#include "runner/coverage/comparison.h"
#include "runner/coverage/coverage.h"
#include "runner/isolation.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/system/process.h"

namespace grading {
namespace {

constexpr char kDefaultSeeds[] = "10";

bool MayHaveMemoryError(const Run& run) {
  return run.verdict == Verdict::kNondeterministic || run.may_be_memory_error;
}

// Writes the first such run into a file. ./lab repeats it with AddressSanitizer.
void NameSuspect(const Results& results, const Site& site) {
  if (!FirstMisuse(results).empty()) return;  // the cause is known
  for (const TestResult& test : results.tests) {
    for (const Run& first : test.runs) {
      const Run& run =
          first.behind.empty() || MayHaveMemoryError(first) ? first : first.behind.back();
      if (!MayHaveMemoryError(run)) continue;
      std::ofstream(site.build + "/suspect")
          << test.test.program << " --replay " << run.test << " --seed " << run.seed
          << " --strategy " << results.strategy << (run.stop_at.empty() ? "" : " --stop-at ")
          << run.stop_at << "\n";
      return;
    }
  }
}

absl::Status PrintCoverage(const Site& site, const Catalog& catalog, const Campaign& campaign,
                           const Results& results) {
  absl::StatusOr<std::string> text = CoverageText(site, catalog, campaign);
  if (!text.ok()) return text.status();
  Print(*text);
  text = ComparisonText(site, catalog, campaign, results);
  if (text.ok()) Print(*text);
  return text.status();
}

}  // namespace

int TestCommand(const CampaignOptions& options, const Site& site) {
  absl::StatusOr<Campaign> campaign = MakeCampaign("test", options, kDefaultSeeds);
  if (!campaign.ok()) return Complain(campaign.status());
  const absl::StatusOr<Catalog> catalog = LoadCatalog(site);
  if (!catalog.ok()) return Complain(catalog.status());
  const auto tests = SelectAll(catalog->RunnableTests(), options.names);
  if (!tests.ok()) return Complain(tests.status());
  campaign->tests = *tests;
  campaign->Follow(catalog->course);
  std::map<std::string, Isolation> isolations;
  if (options.isolated) {
    auto made = IsolateOwnServers(site, ProgramsOf(campaign->tests));
    if (!made.ok()) return Complain(made.status());
    isolations = *std::move(made);
  }
  for (const auto& [program, isolation] : isolations) {
    campaign->launches[program] = JudgeOf(site, program, isolation);
  }
  if (options.coverage) {
    const absl::Status prepared = PrepareCoverage(site, &*campaign);
    if (!prepared.ok()) return Complain(prepared);
  }
  absl::StatusOr<ReportFiles> files = ReportFiles::Open(options);
  if (!files.ok()) return Complain(files.status());
  const auto costs = LoadCosts(site);
  if (!costs.ok()) return Complain(costs.status());
  const bool is_short = !options.rows && isatty(STDOUT_FILENO) == 1;
  campaign->prints_table = campaign->prints_reports = !is_short;
  const Results results = RunCampaign(*campaign, site);
  std::map<std::string, double> hidden;
  for (const CourseStage& stage : catalog->course.stages) hidden[stage.name] = stage.hidden_points;
  if (is_short && results.failed_tests() > 0 && results.interrupted_by == 0 &&
      results.fault.empty()) {
    Print(ScreenText(
        results,
        OwnScoreSheet(catalog->stages, catalog->tests, results, hidden, campaign->countings),
        UseColour()));
  } else {
    if (is_short) PrintReports(results);
    if (!options.coverage && !options.isolated && CanBeCompared(results)) {
      Print("the lines of your code that come with the failures: add --coverage to this command\n");
    }
    Print(CostsText(results, *costs));
    Print(PointsText(catalog->stages, catalog->tests, results, hidden, campaign->countings));
  }
  NameSuspect(results, site);
  const absl::Status written = files->Write(results, catalog->stages, nullptr);
  if (!written.ok()) return Complain(written);
  if (options.coverage) {
    const absl::Status printed = PrintCoverage(site, *catalog, *campaign, results);
    if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
    if (!printed.ok()) return Complain(printed);
  }
  return ExitCodeOf(results);
}

}  // namespace grading
