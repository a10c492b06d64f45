// Part of Raftlab, under the MIT License (see LICENSE).
//
// Most tests find their bugs with the first few seeds. The seed plan says how many each test needs, and `test`,
// `submit` and the grader all follow it (docs/points.md).

#ifndef RAFTLAB_TOOLS_RUNNER_SEED_PLAN_H_
#define RAFTLAB_TOOLS_RUNNER_SEED_PLAN_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "runner/results/results.h"

namespace runner {

inline constexpr char kPlannedSeeds[] = "planned";  // the default of --seeds
inline constexpr int kSeedsOfPlan = 20;

// As ParseSeeds(). The plan has the seeds 1 to kSeedsOfPlan.
absl::StatusOr<std::vector<uint64_t>> ParseSeedsOrPlan(const std::string& text);

// Two seeds that differ by a multiple of this select the same variants of each test (tests/harness/seed_variants.h).
inline constexpr uint64_t kCycleOfVariants = 27'720;  // the least common multiple of 1 to 12

// Are these the seeds that a course key gives for the plan? They are large, and select the variants of the seeds 1, 2, 3...
bool ArePlanned(const std::vector<uint64_t>& seeds);

// By the name of a test, how many of the seeds it gets at first. A test without an entry gets all.
using SeedPlan = std::map<std::string, size_t>;

// The table of a lab, which tools/upkeep/seed_plan.py writes. Most labs of courses have none.
std::string SeedPlanPath(const std::string& root, const std::string& lab);
absl::Status ReadSeedPlan(const std::string& path, SeedPlan* plan);

// The plan relies on each test of a stage. So a stage gets all seeds if a course drops one of its tests, or takes its points.
void WidenForLostTests(const std::vector<Test>& listed, const std::vector<Test>& of_course,
                       SeedPlan* plan);

// How many of `all` seeds the test gets if it passes.
size_t PlannedCount(const SeedPlan& plan, const std::string& test, size_t all);

// The same, judging by its runs so far. A failure, a skip or a fault brings all seeds.
size_t WantedCount(const SeedPlan& plan, const TestResult& result, size_t all);

// Those among the first `end` of `seeds` that the test wants, and has not run yet.
std::vector<uint64_t> SeedsLeft(const SeedPlan& plan, const TestResult& result,
                                const std::vector<uint64_t>& seeds, size_t end);

// Most occasions decide whether a main task is missing, so failing tests must not outnumber the others by their
// seeds. A stage that may come near that limit gets all seeds for all tests.
// REQUIRES: only the first seed of the stage has run.
void WidenForMainTasks(const std::string& stage, const std::vector<TestResult>& results,
                       SeedPlan* plan);

}  // namespace runner

#endif  // RAFTLAB_TOOLS_RUNNER_SEED_PLAN_H_
