// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which failing tests get no more seeds. docs/points.md has the rules.

#ifndef RAFTLAB_RUNNER_EARLY_STOP_H_
#define RAFTLAB_RUNNER_EARLY_STOP_H_

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runner/results/costs.h"
#include "runner/results/results.h"

namespace runner {

// A test that never passes stops after this many seeds.
inline constexpr size_t kSeedsWithoutPass = 5;

// True if each run so far has cost the test its points.
bool HasOnlyLosses(const TestResult& result);

// True after kSeedsWithoutPass losses and nothing else. A hang costs seconds, so one is enough.
// The grader and `./lab test` share this rule, and so count the same points.
bool KeepsFailing(const TestResult& result);

// The tests that have timed out by the same rule as most other tests of their stage.
// REQUIRES: only the first seed has run.
std::set<std::string> StuckTests(const std::vector<TestResult>& results);

// The failed tests of each stage in which nearly all tests have failed, whatever their verdicts.
// The grader does not use this rule, because one unlucky seed must not decide a grade.
// REQUIRES: only the first seed has run.
std::set<std::string> TestsOfBrokenStages(const std::vector<TestResult>& results);

// Notices a solution that floods the network. A broken budget ends no run, because the test may still
// earn its points (sim/world/excuses.h). So even one seed of each test can take minutes.
class FloodWatch {
 public:
  explicit FloodWatch(std::vector<UsualCost> usual) : usual_(std::move(usual)) {}

  void Note(const Run& run);
  // True from the moment at which most runs have failed with many times the usual traffic.
  bool has_flood() const { return has_flood_; }

 private:
  const std::vector<UsualCost> usual_;
  int runs_ = 0;
  int flooded_runs_ = 0;
  bool has_broken_budget_ = false;
  bool has_flood_ = false;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_EARLY_STOP_H_
