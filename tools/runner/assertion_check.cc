// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/assertion_check.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/strings/str_cat.h"
#include "runner/own_tests.h"
#include "runner/results/terminal.h"
#include "runner/solution/home_build.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/trial_runs.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// Compares the results of one test program with runs of a library that has no assertions.
class AssertionTrial {
 public:
  AssertionTrial(const Campaign& campaign, const std::vector<TestResult>& results, const Site& site,
                 std::string library)
      : campaign_(campaign), results_(results), site_(site), library_(std::move(library)) {}

  absl::StatusOr<bool> HasFewerFailures() const {
    // Most failures have nothing to do with an assertion. So one run for each broken rule comes first.
    std::set<std::string> rules;
    std::set<uint64_t> seeds;
    for (const TestResult& result : results_) {
      const Run* const failure = result.FirstFailure();
      if (failure == nullptr || !rules.insert(failure->rule.id).second) continue;
      ASSIGN_OR_RETURN(const auto repeat, Repeat({result.test}, {failure->seed}));
      if (repeat.at(0).runs.at(0).rule.id != failure->rule.id) seeds.insert(failure->seed);
    }
    if (seeds.empty()) return false;

    std::vector<Test> tests;
    tests.reserve(results_.size());
    for (const TestResult& result : results_) tests.push_back(result.test);
    ASSIGN_OR_RETURN(const auto repeats, Repeat(tests, {seeds.begin(), seeds.end()}));
    int gain = 0;
    for (size_t i = 0; i < results_.size(); ++i) {
      for (const Run& repeat : repeats.at(i).runs) {
        if (repeat.verdict == Verdict::kFrameworkFault)
          return absl::UnavailableError(repeat.message + ".");
        const auto first = std::ranges::find(results_[i].runs, repeat.seed, &Run::seed);
        if (first != results_[i].runs.end())
          gain += IsFailure(first->verdict) - IsFailure(repeat.verdict);
      }
    }
    return gain > 0;
  }

 private:
  absl::StatusOr<std::vector<TestResult>> Repeat(std::vector<Test> tests,
                                                 std::vector<uint64_t> seeds) const {
    return RunTrial({.command = campaign_.command,
                     .tests = std::move(tests),
                     .seeds = std::move(seeds),
                     .strategy = campaign_.strategy,
                     .countings = campaign_.countings,
                     .race_is_rule = campaign_.race_is_rule,
                     .jobs = campaign_.jobs},
                    site_, library_);
  }

  const Campaign& campaign_;
  const std::vector<TestResult>& results_;
  const Site& site_;
  const std::string library_;
};

absl::StatusOr<bool> DropIn(const std::string& program, const Campaign& campaign,
                            std::vector<TestResult> results, const Site& site) {
  std::erase_if(results, [&](const TestResult& it) {
    return it.test.program != program || it.test.stage == kOwnStage;
  });
  const HomeLab home = {.build = site.build, .lab = FolderOf(program)};
  if (FirstFailures(results).empty() || !HasAssertionsAtHome(home)) return false;
  if (!std::filesystem::exists(site.JudgePath(program))) return false;  // as in GraderCheck
  ProgressBar bar(1);
  bar.ShowWork("checking whether your assertions cause a failure");
  const absl::StatusOr<TrialLibrary> library = BuildWithoutAssertions(home);
  bar.Clear();
  if (!library.ok()) return library.status();
  if (library->path.empty()) return false;
  absl::StatusOr<bool> is_better =
      AssertionTrial(campaign, results, site, library->path).HasFewerFailures();
  if (!is_better.ok() || !*is_better) return is_better;

  const std::string warning =
      PlainText(RunWarning(FirstFailures(results), library->assertions).text);
  RETURN_IF_ERROR(DropAssertions(home, warning));
  Print(absl::StrCat(
      Paint(Verdict::kContract, "==== Your assertions make tests fail ====", UseColour()), "\n",
      sim::Wrapped("warning: " + warning, ""),
      "All tests now run again without them. These results count:\n\n"));
  return true;
}

}  // namespace

bool DropCostlyAssertions(const Campaign& campaign, const Results& results, const Site& site) {
  bool has_dropped = false;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    if (InterruptSignal() != 0) return false;
    const absl::StatusOr<bool> dropped = DropIn(program, campaign, results.tests, site);
    has_dropped = has_dropped || dropped.value_or(false);
    if (dropped.ok() || absl::IsCancelled(dropped.status())) continue;
    Print(absl::StrCat("Could not check whether your assertions cause a failure: ",
                       PlainText(std::string(dropped.status().message())), "\n"));
  }
  return has_dropped;
}

}  // namespace grading
