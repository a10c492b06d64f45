// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/trial_runs.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "runner/isolation.h"
#include "runner/results/terminal.h"
#include "runner/system/status_macros.h"

namespace grading {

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

}  // namespace grading
