// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/submit_trial.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "runner/campaign.h"
#include "runner/commands/test_output.h"
#include "runner/feedback/isolation.h"
#include "runner/results/points.h"
#include "runner/results/points_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

struct Trial {
  StageScore score;
  std::vector<TestResult> results;
};

// Prints only a progress bar.
absl::StatusOr<std::vector<TestResult>> RunQuietly(Campaign campaign, const Site& site) {
  campaign.prints_table = false;
  campaign.stops_early = true;
  campaign.needs_all_reports = false;
  Results results = RunCampaign(campaign, site);
  if (results.interrupted_by != 0) return absl::CancelledError("the tests were interrupted.");
  if (!results.fault.empty()) return absl::InternalError(results.fault);
  return std::move(results.tests);
}

Trial TrialOf(const std::vector<TestResult>& results, const Catalog& catalog) {
  return {ScoresOf(catalog.stages, catalog, {.tests = results}).stages.at(0), results};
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
    return "With seed 1, isolated servers give the same points.\n";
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

// Repeats the first seed with the servers of `library`, each in its own process.
absl::StatusOr<std::string> CompareWithGrader(std::vector<TestResult> own, Campaign campaign,
                                              const Catalog& catalog, const std::string& library,
                                              const Site& site) {
  const FoundSandbox found = FindSandbox();
  if (!found.warning.empty()) Complain(absl::UnavailableError(found.warning));
  if (const absl::Status machine = TryIsolation(site, found.sandbox); !machine.ok()) {
    return absl::StrCat(
        "Could not check whether the grader gets the same results: ", machine.message(), "\n");
  }
  ASSIGN_OR_RETURN(const Isolation isolation, Isolation::Make(site, found.sandbox, library));
  const std::string& program = campaign.tests.front().program;
  campaign.launches[program] = JudgeOf(site, program, isolation);
  campaign.seeds.resize(1);
  campaign.is_watched = false;  // as that seed was locally
  ASSIGN_OR_RETURN(const auto graded, RunQuietly(campaign, site));
  for (TestResult& result : own) result.runs.resize(1);
  return Comparison(TrialOf(own, catalog), TrialOf(graded, catalog));
}

}  // namespace

absl::StatusOr<std::string> TryBothWays(const std::string& stage, const std::string& library,
                                        const Site& site) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(Campaign campaign, MakeCampaign("test", {}));
  ASSIGN_OR_RETURN(campaign.tests, SelectAll(catalog.tests, {stage}));
  campaign.Follow(catalog);
  ASSIGN_OR_RETURN(const auto own, RunQuietly(campaign, site));
  ASSIGN_OR_RETURN(const std::string comparison,
                   CompareWithGrader(own, campaign, catalog, library, site));
  const StageScore score = TrialOf(own, catalog).score;
  return absl::StrFormat("Your files earn %.1f points in `./lab test`.\n%s%s", ShownPoints(score),
                         comparison, HiddenPointsLine(score, catalog.course));
}

}  // namespace runner
