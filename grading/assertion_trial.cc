// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/assertion_trial.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "runner/results/main_task.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Compares what points depend on. The hashes may differ, for example if an assertion takes a lock.
bool EndsAlike(const Run& a, const Run& b) {
  return std::tie(a.verdict, a.rule, a.is_excused) == std::tie(b.verdict, b.rule, b.is_excused) &&
         std::ranges::equal(a.behind, b.behind, EndsAlike);
}

}  // namespace

absl::StatusOr<bool> MayEarnMore(const StoredResult& result, Campaign campaign, const Site& site) {
  // The main task is judged over all runs, including those that have passed.
  const bool lacks_task = std::ranges::any_of(result.score.occasions, IsMissing);
  std::map<std::pair<std::string, uint64_t>, const Run*> pending;  // by test and seed
  for (const TestResult& test : result.runs.tests) {
    if (test.lost > 0 || test.missing > 0) return true;  // the assertions may be slow
    campaign.tests.push_back(test.test);
    for (const Run& run : test.runs) {
      const bool counts_for_task = lacks_task && !run.occasions.empty();
      if (run.verdict != Verdict::kPass || counts_for_task) pending[{run.test, run.seed}] = &run;
    }
  }

  bool differs = false;
  campaign.seeds = result.runs.seeds;
  campaign.selects = [&pending](const Job& job) { return pending.contains({job.test, job.seed}); };
  campaign.go_on = [&differs] { return !differs; };
  NameReportedFailures(result.runs.tests, KnownFailures::kAccept, site, &campaign);
  const auto compare = [&](const Run& repeat) {
    const Run& first = *pending.extract({repeat.test, repeat.seed}).mapped();
    if (!EndsAlike(first, repeat)) differs = true;
    if (lacks_task && first.occasions != repeat.occasions) differs = true;
  };
  RETURN_IF_ERROR(RunPools(campaign, site, compare, [] {}));
  if (!differs && !pending.empty()) return absl::DeadlineExceededError("the budget has ended");
  return differs;
}

}  // namespace grading
