// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/seed_plan.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "runner/results/main_task.h"
#include "runner/seeds.h"
#include "runner/system/csv.h"
#include "runner/system/files.h"
#include "runner/system/tree.h"

namespace runner {

absl::StatusOr<std::vector<uint64_t>> ParseSeedsOrPlan(const std::string& text) {
  return ParseSeeds(text == kPlannedSeeds ? absl::StrCat(kSeedsOfPlan) : text);
}

bool ArePlanned(const std::vector<uint64_t>& seeds) {
  if (seeds.size() != kSeedsOfPlan || seeds.back() - seeds.front() < kCycleOfVariants) return false;
  uint64_t place = 0;
  return std::ranges::all_of(seeds,
                             [&](uint64_t seed) { return seed % kCycleOfVariants == ++place; });
}

std::string SeedPlanPath(const std::string& root, const std::string& lab) {
  return InTree(root, absl::StrCat("tests/", lab, "/seeds.csv"));
}

absl::Status ReadSeedPlan(const std::string& path, SeedPlan* plan) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return absl::IsNotFound(text.status()) ? absl::OkStatus() : text.status();
  for (const CsvRecord& row : SplitCsv(*text, ',')) {
    const std::string& test = row.cells.front();
    if (row.line == 1) continue;
    size_t& count = (*plan)[test];
    if (row.cells.size() != 2 || !absl::SimpleAtoi(row.cells[1], &count) || count == 0) {
      return absl::FailedPreconditionError(
          absl::StrCat(path, ", row ", row.line, " is not a test with its number of seeds."));
    }
  }
  return absl::OkStatus();
}

void WidenForLostTests(const std::vector<Test>& listed, const std::vector<Test>& of_course,
                       SeedPlan* plan) {
  std::set<std::string> stages;
  for (const Test& test : listed) {
    const auto kept = std::ranges::find(of_course, test.name, &Test::name);
    const bool is_lost = kept == of_course.end() || (kept->points == 0 && test.points > 0);
    if (is_lost && plan->contains(test.name)) stages.insert(test.stage);
  }
  for (const Test& test : listed) {
    if (stages.contains(test.stage)) plan->erase(test.name);
  }
}

size_t PlannedCount(const SeedPlan& plan, const std::string& test, size_t all) {
  const auto entry = plan.find(test);
  return entry == plan.end() ? all : std::min(entry->second, all);
}

size_t WantedCount(const SeedPlan& plan, const TestResult& result, size_t all) {
  const size_t planned = PlannedCount(plan, result.test.name, all);
  return planned == all || result.Count(Verdict::kPass) < std::ssize(result.runs) ? all : planned;
}

std::vector<uint64_t> SeedsLeft(const SeedPlan& plan, const TestResult& result,
                                const std::vector<uint64_t>& seeds, size_t end) {
  std::set<uint64_t> done;
  for (const Run& run : result.runs) done.insert(run.seed);
  std::vector<uint64_t> left = seeds;
  left.resize(std::min(end, WantedCount(plan, result, seeds.size())));
  std::erase_if(left, [&done](uint64_t seed) { return done.contains(seed); });
  return left;
}

void WidenForMainTasks(const std::string& stage, const std::vector<TestResult>& results,
                       SeedPlan* plan) {
  std::vector<sim::Occasions> tasks;
  for (const TestResult& result : results) {
    if (result.test.stage == stage) AddOccasions(result, &tasks);
  }
  const auto is_often_missed = [](const sim::Occasions& it) {
    return 10 * it.done < 9 * it.needed;
  };
  if (std::ranges::none_of(tasks, is_often_missed)) return;
  for (const TestResult& result : results) {
    if (result.test.stage == stage) plan->erase(result.test.name);
  }
}

}  // namespace runner
