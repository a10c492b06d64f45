// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/submit_trial.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "runner/campaign.h"
#include "runner/isolation.h"
#include "runner/results/points.h"
#include "runner/results/terminal.h"
#include "runner/system/process.h"

namespace grading {
namespace {

absl::StatusOr<StageScore> ScoreOf(const Campaign& campaign, const Catalog& catalog,
                                   const Site& site) {
  std::vector<TestResult> results;
  results.reserve(campaign.tests.size());
  for (const Test& test : campaign.tests) results.push_back({.test = test});
  ProgressBar bar(static_cast<int>(results.size()));
  int done = 0;
  const auto keep = [&](Run run) {
    bar.Update(++done, std::nullopt, run.test);
    const auto result =
        std::ranges::find(results, run.test, [](const TestResult& it) { return it.test.name; });
    result->runs.push_back(std::move(run));
  };
  const absl::Status status = RunPools(campaign, site, keep, [] {});
  bar.Clear();
  if (!status.ok()) return status;
  return MakeScoreSheet(catalog.stages, catalog.tests, results, campaign.strict_stages)
      .stages.at(0);
}

std::string Comparison(const StageScore& own, const StageScore& graded) {
  const auto [first, second] =
      std::ranges::mismatch(own.tests, graded.tests, {}, &TestScore::points, &TestScore::points);
  if (first == own.tests.end() && own.points == graded.points) {
    return absl::StrFormat(
        "With seed 1, they earn %.1f points in the grader's way, as in `./lab test`.\n",
        graded.points);
  }
  const std::string warning = absl::StrFormat(
      "WARNING: with seed 1, they earn %.1f points in the grader's way, and %.1f in `./lab test`.\n"
      "At the grader, servers share no global or static variable, and cannot use real files.\n",
      graded.points, own.points);
  if (first == own.tests.end()) {
    return absl::StrCat(warning, "See why: ./lab test ", own.stage.name, " --seed 1 --isolated\n");
  }
  return absl::StrCat(warning, "The first test that differs: ./lab replay ", first->test,
                      " --seed 1", second->points < first->points ? " --isolated\n" : "\n");
}

}  // namespace

absl::StatusOr<std::string> TryBothWays(const std::string& stage, const std::string& library,
                                        const Site& site) {
  const absl::StatusOr<Catalog> catalog = LoadCatalog(site);
  if (!catalog.ok()) return catalog.status();
  absl::StatusOr<Campaign> campaign = MakeCampaign("test", {}, "1");
  if (!campaign.ok()) return campaign.status();
  auto tests = SelectAll(catalog->tests, {stage});
  if (!tests.ok()) return tests.status();
  campaign->tests = *std::move(tests);
  campaign->Follow(catalog->course);
  CatchInterrupts();
  const absl::StatusOr<StageScore> own = ScoreOf(*campaign, *catalog, site);
  if (!own.ok()) return own.status();

  const FoundSandbox found = FindSandbox();
  if (!found.warning.empty()) Complain(absl::UnavailableError(found.warning));
  const absl::StatusOr<Isolation> isolation = Isolation::Make(site, found.sandbox, library);
  if (!isolation.ok()) return isolation.status();
  const std::string& program = campaign->tests.front().program;
  campaign->launches[program] = JudgeOf(site, program, *isolation);
  const absl::StatusOr<StageScore> graded = ScoreOf(*campaign, *catalog, site);
  if (!graded.ok()) return graded.status();
  return Comparison(*own, *graded);
}

}  // namespace grading
