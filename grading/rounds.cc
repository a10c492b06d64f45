// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/rounds.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "runner/early_stop.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// These seeds also run in the budget's overtime.
constexpr size_t kLeastSeeds = 5;
constexpr size_t kRunsPerJob = 4;  // in a round under a budget

// Honest servers compute up to a few times as long as the judge. Slow ones exceed this factor.
constexpr double kSlowServers = 20;

}  // namespace

Rounds::Rounds(Campaign campaign, Seeds seeds, TimeBudget budget, const Site& site,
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

bool Rounds::StageTime::is_slow() const { return servers_ms > kSlowServers * judge_ms; }

absl::Status Rounds::Run() {
  for (const auto& [stage, seeds] : seeds_) stages_[stage] = {};
  RETURN_IF_ERROR(TakeTurns());
  postpones_slow_stages_ = false;
  RETURN_IF_ERROR(TakeTurns());
  CountMissing();
  return absl::OkStatus();
}

bool Rounds::MustWait(const std::string& stage) const {
  constexpr double kNoticeableMs = 1000;
  const StageTime& time = stages_.at(stage);
  return postpones_slow_stages_ && time.is_slow() && time.servers_ms > kNoticeableMs;
}

absl::Status Rounds::TakeTurns() {
  for (bool has_run = true; std::exchange(has_run, false);) {
    for (const auto& [stage, seeds] : seeds_) {
      const size_t place = stages_.at(stage).next_place;
      const bool has_work =
          place < seeds.size() && std::ranges::count(campaign_.tests, stage, &Test::stage) > 0;
      if (!has_work || !HasTimeFor(place) || MustWait(stage)) continue;
      RETURN_IF_ERROR(RunRound(stage));
      has_run = true;
    }
  }
  return absl::OkStatus();
}

bool Rounds::HasTimeFor(size_t place) const {
  return absl::Now() < (place < kLeastSeeds ? budget_.deadline() : budget_.end());
}

size_t Rounds::EndOfRound(const std::string& stage) const {
  const size_t begin = stages_.at(stage).next_place;
  if (begin == 0) return 1;
  size_t end = seeds_.at(stage).size();
  if (begin < kSeedsWithoutPass) end = std::min(end, kSeedsWithoutPass);
  if (!budget_.is_limited()) return end;
  // The time may end in any round, and all tests should then have about the same seeds. So a round has
  // only enough runs of each stage to keep the jobs busy.
  const size_t jobs = campaign_.jobs_now ? campaign_.jobs_now() : campaign_.jobs;
  return std::min(end, begin + 1 + kRunsPerJob * jobs * seeds_.size() / campaign_.tests.size());
}

absl::Status Rounds::RunRound(const std::string& stage) {
  const size_t begin = stages_.at(stage).next_place;
  const size_t end = EndOfRound(stage);
  bool was_postponed = false;
  const auto go_on = [&] {
    was_postponed = was_postponed || MustWait(stage);
    return HasTimeFor(begin) && !was_postponed;
  };
  RETURN_IF_ERROR(RunUpTo(stage, end, go_on));
  RETURN_IF_ERROR(RunUpTo(stage, end, go_on));  // a test that has just failed wants more seeds
  if (was_postponed) return absl::OkStatus();
  stages_.at(stage).next_place = end;
  if (end == 1) WidenForMainTasks(stage, results_, &campaign_.seed_plan);
  const bool may_be_stuck = end == 1 && seeds_.at(stage).size() > 1;
  DropStoppedTests(stage, may_be_stuck ? StuckTests(results_) : std::set<std::string>());
  return absl::OkStatus();
}

absl::Status Rounds::RunUpTo(const std::string& stage, size_t end,
                             const std::function<bool()>& go_on) {
  const std::vector<uint64_t>& seeds = seeds_.at(stage);
  Campaign part = campaign_;
  part.tests.clear();
  part.go_on = go_on;
  left_ = 0;
  for (const Test& test : campaign_.tests) {
    left_ += RunsLeft(test);
    if (test.stage != stage) continue;
    std::vector<uint64_t> left =
        SeedsLeft(part.seed_plan, results_[index_.at(test.name)], seeds, end);
    if (left.empty()) continue;
    part.tests.push_back(test);
    part.own_seeds[test.name] = std::move(left);
    part.watched_seeds[test.name] = WatchedSeed(seeds);
  }
  // A result keeps only the reports of a test's lowest failing seeds (BoundTexts).
  NameReportedFailures(results_, site_, &part);
  return RunPools(
      part, site_, [this](grading::Run run) { Take(std::move(run)); }, [] {});
}

int Rounds::RunsLeft(const Test& test) const {
  const TestResult& result = results_[index_.at(test.name)];
  const size_t wanted = WantedCount(campaign_.seed_plan, result, seeds_.at(test.stage).size());
  return static_cast<int>(wanted - result.runs.size());
}

void Rounds::Take(grading::Run run) {
  StageTime& time = stages_.at(results_[index_.at(run.test)].test.stage);
  time.judge_ms += run.cpu_ms;
  time.servers_ms += run.waited_ms;
  std::vector<grading::Run>& runs = results_[index_.at(run.test)].runs;
  const auto place = std::ranges::upper_bound(runs, run.seed, {}, &grading::Run::seed);
  runs.insert(place, std::move(run));
  on_run_(++done_, --left_);
}

void Rounds::DropStoppedTests(const std::string& stage, const std::set<std::string>& stuck) {
  std::erase_if(campaign_.tests, [&](const Test& test) {
    const TestResult& result = results_[index_.at(test.name)];
    if (test.stage != stage) return false;
    if (result.runs.empty()) return false;  // the budget has ended
    const bool stops = KeepsFailing(result) || stuck.contains(test.name);
    if (stops) dropped_.push_back(test.name);
    return stops;
  });
}

void Rounds::CountMissing() {
  for (const Test& test : campaign_.tests) {
    const int left = RunsLeft(test);
    if (left == 0) continue;
    TestResult& result = results_[index_.at(test.name)];
    StageTime& time = stages_.at(test.stage);
    const bool is_slow = time.is_slow();
    if (is_slow) {
      result.lost = left;
    } else {
      const size_t below_least = kLeastSeeds - std::min(kLeastSeeds, result.runs.size());
      result.missing = std::min(left, static_cast<int>(below_least));
    }
    time.out_of_time =
        is_slow
            ? absl::StrFormat(
                  "The submission reached its time limit before all seeds were run. Its servers "
                  "took %.0f times as long as the judge, so the other seeds count as failed.",
                  time.servers_ms / std::max(time.judge_ms, 1.0))
            : "The submission reached its time limit before all seeds were run; the points are "
              "based on the completed seeds.";
  }
}

}  // namespace grading
