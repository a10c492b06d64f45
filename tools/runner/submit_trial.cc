// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/submit_trial.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "runner/campaign.h"
#include "runner/isolation.h"
#include "runner/results/points.h"
#include "runner/results/points_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/test_output.h"

namespace grading {
namespace {

struct Trial {
  StageScore score;
  std::vector<TestResult> results;
};

// Runs tests without a table and without reports. With a `library`, its servers run isolated.
// REQUIRES: the campaign has tests, all of one program.
absl::StatusOr<std::vector<TestResult>> RunTrial(Campaign campaign, const Site& site,
                                                 const std::string& library) {
  std::optional<Isolation> isolation;
  if (!library.empty()) {
    ASSIGN_OR_RETURN(Isolation made, Isolation::Make(site, FindSandbox().sandbox, library));
    const std::string& program = campaign.tests.front().program;
    campaign.launches[program] = JudgeOf(site, program, isolation.emplace(std::move(made)));
  }
  std::vector<TestResult> results;
  results.reserve(campaign.tests.size());
  for (const Test& test : campaign.tests) results.push_back({.test = test});
  ProgressBar bar(static_cast<int>(results.size() * campaign.seeds.size()));
  int done = 0;
  const auto keep = [&](Run run) {
    bar.Update(++done, std::nullopt, run.test);
    const auto result =
        std::ranges::find(results, run.test, [](const TestResult& it) { return it.test.name; });
    result->runs.push_back(std::move(run));
  };
  RETURN_IF_ERROR(RunPools(campaign, site, keep, [] {}));
  return results;
}

absl::StatusOr<Trial> ScoreOf(const Campaign& campaign, const Catalog& catalog, const Site& site,
                              const std::string& library = "") {
  ASSIGN_OR_RETURN(const std::vector<TestResult> results, RunTrial(campaign, site, library));
  const ScoreSheet sheet = ScoresOf(catalog.stages, catalog, {.tests = results});
  return Trial{sheet.stages.at(0), results};
}

// The report of the first run that has failed in another way than in `other`, or "".
std::string OwnFailure(const Trial& trial, const Trial& other) {
  for (size_t i = 0; i < trial.results.size(); ++i) {
    for (const auto first : {&TestResult::FirstLoss, &TestResult::FirstFailure}) {
      const Run* const run = (trial.results[i].*first)();
      const Run* const twin = (other.results[i].*first)();
      if (run != nullptr && (twin == nullptr || twin->rule != run->rule))
        return PlainText(run->report.empty() ? run->message + "\n" : run->report);
    }
  }
  return "";
}

std::string Comparison(const Trial& own, const Trial& graded) {
  if (own.score.points == graded.score.points &&
      std::ranges::equal(own.score.tests, graded.score.tests, {}, &TestScore::points,
                         &TestScore::points)) {
    return absl::StrFormat(
        "With seed 1, your files earn %.1f points with isolated servers, as in `./lab test`.\n",
        ShownPoints(graded.score));
  }
  const std::string report = OwnFailure(graded, own);
  return absl::StrFormat(
      "WARNING: with seed 1, your files earn %.1f points with isolated servers, and %.1f in `./lab "
      "test`.\n"
      "%sFor all reports: ./lab test %s --seed 1 --isolated\n",
      ShownPoints(graded.score), ShownPoints(own.score),
      report.empty() ? OwnFailure(own, graded) : report, own.score.stage.name);
}

// `score` has all public tests of its stage, so the rest of the 100 points belongs to hidden ones.
std::string HiddenPointsLine(const StageScore& score, const Course& course) {
  const CourseStage* const stage = course.FindStage(score.stage.name);
  if (stage == nullptr || stage->hidden_points <= 0) return "";
  double public_points = 0;
  for (const TestScore& test : score.tests) public_points += test.weight;
  return absl::StrFormat("The public tests are worth %.1f points; hidden tests give %.1f more.\n",
                         public_points, 100 - public_points);
}

absl::StatusOr<std::string> CompareWithGrader(const Trial& own, const Campaign& campaign,
                                              const Catalog& catalog, const std::string& library,
                                              const Site& site) {
  const FoundSandbox found = FindSandbox();
  if (!found.warning.empty()) Complain(absl::UnavailableError(found.warning));
  if (const absl::Status machine = TryIsolation(site, found.sandbox); !machine.ok()) {
    return absl::StrFormat(
        "With seed 1, your files earn %.1f points in `./lab test`.\n"
        "Could not check whether the grader gets the same results: %s\n",
        ShownPoints(own.score), machine.message());
  }
  ASSIGN_OR_RETURN(const Trial graded, ScoreOf(campaign, catalog, site, library));
  return Comparison(own, graded);
}

}  // namespace

absl::StatusOr<std::string> TryBothWays(const std::string& stage, const std::string& library,
                                        const Site& site) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(Campaign campaign, MakeCampaign("test", {}, "1"));
  ASSIGN_OR_RETURN(campaign.tests, SelectAll(catalog.tests, {stage}));
  campaign.Follow(catalog.course);
  CatchInterrupts();
  ASSIGN_OR_RETURN(const Trial own, ScoreOf(campaign, catalog, site));
  ASSIGN_OR_RETURN(const std::string comparison,
                   CompareWithGrader(own, campaign, catalog, library, site));
  return comparison + HiddenPointsLine(own.score, catalog.course);
}

}  // namespace grading
