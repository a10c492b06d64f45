// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/early_stop.h"

#include <algorithm>
#include <map>
#include <utility>

namespace runner {
namespace {

// Fewer failed tests say little about a stage, and their seeds cost little.
constexpr size_t kFewestTests = 6;

// A failed run has no count of RPCs, so its events stand in. One RPC causes about three.
constexpr double kFloodEventsPerUsualRpc = 30;
constexpr double kFewestFloodEvents = 3'000;
constexpr int kFewestFloodedRuns = 3;

}  // namespace

bool HasOnlyLosses(const TestResult& result) { return result.losses() == std::ssize(result.runs); }

bool KeepsFailing(const TestResult& result) {
  const auto hangs = std::ranges::count(result.runs, Verdict::kHang, &Run::LastVerdict);
  if (hangs == std::ssize(result.runs)) return true;
  return HasOnlyLosses(result) && result.runs.size() >= kSeedsWithoutPass;
}

std::set<std::string> StuckTests(const std::vector<TestResult>& results) {
  std::map<std::string, size_t> tests;                                          // by stage
  std::map<std::pair<std::string, std::string>, std::set<std::string>> waited;  // by stage and rule
  for (const TestResult& result : results) {
    ++tests[result.test.stage];
    const Run* const loss = result.FirstLoss();
    if (loss == nullptr || loss->verdict != Verdict::kLiveness) continue;
    waited[{result.test.stage, loss->rule.id}].insert(result.test.name);
  }
  std::set<std::string> stuck;
  for (auto& [key, names] : waited) {
    if (names.size() >= kFewestTests && 3 * names.size() >= 2 * tests[key.first])
      stuck.merge(names);
  }
  return stuck;
}

std::set<std::string> TestsOfBrokenStages(const std::vector<TestResult>& results) {
  std::map<std::string, size_t> tests;                  // by stage
  std::map<std::string, std::set<std::string>> failed;  // by stage
  for (const TestResult& result : results) {
    ++tests[result.test.stage];
    if (result.losses() > 0) failed[result.test.stage].insert(result.test.name);
  }
  std::set<std::string> broken;
  for (auto& [stage, names] : failed) {
    const bool are_nearly_all = 4 * names.size() >= 3 * tests[stage];
    if (are_nearly_all && names.size() >= kFewestTests) broken.merge(names);
  }
  return broken;
}

void FloodWatch::Note(const Run& run) {
  ++runs_;
  const auto usual = std::ranges::find(usual_, run.test, &UsualCost::test);
  if (usual == usual_.end() || !IsFailure(run.verdict)) return;
  // Without a broken budget, a long run has only waited in vain, as those of an unfinished stage do.
  if (run.verdict == Verdict::kBudget) has_broken_budget_ = true;
  const double limit = std::max(kFewestFloodEvents, kFloodEventsPerUsualRpc * usual->rpcs);
  if (static_cast<double>(run.events) > limit) ++flooded_runs_;
  const bool are_most_flooded = flooded_runs_ >= kFewestFloodedRuns && 2 * flooded_runs_ > runs_;
  if (has_broken_budget_ && are_most_flooded) has_flood_ = true;
}

}  // namespace runner
