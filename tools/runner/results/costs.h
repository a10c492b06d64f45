// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RUNNER_RESULTS_COSTS_H_
#define RAFTLAB_RUNNER_RESULTS_COSTS_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/results/results.h"

namespace runner {

// The usual costs of a test: those of the reference solution with seed 1, from
// tests/LAB/costs.csv.
struct UsualCost {
  std::string test;
  double virtual_seconds = 0;
  double rpcs = 0;
  double bytes = 0;
};

// `path` is for the errors.
absl::StatusOr<std::vector<UsualCost>> ParseCosts(std::string_view csv, const std::string& path);

// Sorts the tests of each stage. Its first test is the basic one and stays in front. The others follow
// by their usual number of RPCs, and tests that nobody has measured come last.
std::vector<Test> SimplestFirst(std::vector<Test> tests, const std::vector<UsualCost>& usual);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_COSTS_H_
