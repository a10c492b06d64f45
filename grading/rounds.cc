// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/rounds.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "runner/hopeless.h"

namespace grading {
namespace {

// Fewer seeds prove too little. These seeds run even after the budget, up to kLongestOvertime.
constexpr size_t kLeastSeeds = 5;
constexpr double kLongestOvertime = 1.3;  // times the budget

// An honest submission's servers compute about as long as the judge. Slow ones exceed this factor.
constexpr double kSlowServers = 10;

}  // namespace

Rounds::Rounds(Campaign campaign, Seeds seeds, absl::Duration budget, const Site& site,
               std::function<void(int done, int left)> on_run)
    : campaign_(std::move(campaign)),
      seeds_(std::move(seeds)),
      budget_(budget),
      site_(site),
      on_run_(std::move(on_run)) {
  for (const Test& test : campaign_.tests) {
    index_[test.name] = results_.size();
    results_.push_back({.test = test, .runs = {}});
  }
}

absl::Status Rounds::Run() {
  const std::vector<uint64_t>& seeds = seeds_.begin()->second;
  const absl::Time start = absl::Now();
  const bool hurried = budget_ != absl::InfiniteDuration();
  size_t begun = 0;
  const auto in_time = [this, start, &begun] {
    const double overtime = begun <= kLeastSeeds ? kLongestOvertime : 1;
    return absl::Now() < start + overtime * budget_;
  };
  if (hurried) campaign_.go_on = in_time;
  while (begun < seeds.size() && in_time()) {
    size_t until = begun == 0 ? 1 : begun < kSeedsWithoutPass ? kSeedsWithoutPass : seeds.size();
    if (hurried) until = begun + 1;
    until = std::min(until, seeds.size());
    left_ = static_cast<int>(campaign_.tests.size() * (seeds.size() - begun));
    const absl::Status status = RunRound(std::exchange(begun, until), until);
    if (!status.ok()) return status;
    DropHopeless(begun == 1 && seeds.size() > 1 ? StuckTests(results_) : std::set<std::string>());
  }
  CountMissing(seeds.size());
  return absl::OkStatus();
}

absl::Status Rounds::RunRound(size_t begin, size_t end) {
  for (const auto& [stage, seeds] : seeds_) {
    Campaign part = campaign_;
    std::erase_if(part.tests, [&name = stage](const Test& test) { return test.stage != name; });
    if (part.tests.empty()) continue;
    part.first_place = begin;
    part.all_seeds = seeds.size();
    part.seeds = {seeds.begin() + static_cast<ptrdiff_t>(begin),
                  seeds.begin() + static_cast<ptrdiff_t>(end)};
    const absl::Status status = RunPools(
        part, site_, [this](grading::Run run) { Take(std::move(run)); }, [] {});
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

std::vector<TestResult> Rounds::TakeResults() {
  for (TestResult& result : results_) std::ranges::sort(result.runs, {}, &grading::Run::seed);
  return std::move(results_);
}

void Rounds::Take(grading::Run run) {
  results_[index_.at(run.test)].runs.push_back(std::move(run));
  on_run_(++done_, --left_);
}

void Rounds::DropHopeless(const std::set<std::string>& stuck) {
  std::erase_if(campaign_.tests, [&](const Test& test) {
    const TestResult& result = results_[index_.at(test.name)];
    const bool hopeless = KeepsFailing(result) || stuck.contains(test.name);
    if (hopeless) dropped_.push_back(test.name);
    return hopeless;
  });
}

void Rounds::CountMissing(size_t seeds) {
  double computed = 0;
  double waited = 0;
  for (const TestResult& result : results_) {
    for (const grading::Run& run : result.runs) {
      computed += run.cpu_ms;
      waited += run.waited_ms;
    }
  }
  const bool is_slow = waited > kSlowServers * computed;
  for (const Test& test : campaign_.tests) {
    TestResult& result = results_[index_.at(test.name)];
    const auto runs = result.runs.size();
    if (runs >= seeds) continue;
    if (is_slow) {
      result.lost = static_cast<int>(seeds - runs);
    } else {
      result.missing =
          static_cast<int>(std::min(seeds, kLeastSeeds) - std::min({seeds, kLeastSeeds, runs}));
    }
    out_of_time_ = is_slow ? absl::StrFormat(
                                 "The time for one submission was over before all seeds were run. "
                                 "Its servers took %.0f times as long as the judge, so the other "
                                 "seeds count as failed.",
                                 waited / std::max(computed, 1.0))
                           : "The time for one submission was over before all seeds were run; the "
                             "points are those of the seeds that were.";
  }
}

}  // namespace grading
