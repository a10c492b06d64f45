// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/rounds.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "runner/hopeless.h"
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

absl::Status Rounds::Run() {
  const std::vector<uint64_t>& seeds = seeds_.begin()->second;
  size_t begun = 0;
  while (begun < seeds.size() && HasTimeFor(begun)) {
    if (campaign_.tests.empty()) break;  // all are hopeless
    const size_t until = EndOfRound(begun);
    left_ = static_cast<int>(campaign_.tests.size() * (seeds.size() - begun));
    RETURN_IF_ERROR(RunRound(std::exchange(begun, until), until));
    DropHopeless(begun == 1 && seeds.size() > 1 ? StuckTests(results_) : std::set<std::string>());
  }
  CountMissing(seeds.size());
  return absl::OkStatus();
}

bool Rounds::HasTimeFor(size_t place) const {
  return absl::Now() < (place < kLeastSeeds ? budget_.deadline() : budget_.end());
}

size_t Rounds::EndOfRound(size_t begin) const {
  if (begin == 0) return 1;
  size_t end = seeds_.begin()->second.size();
  if (begin < kSeedsWithoutPass) end = std::min(end, kSeedsWithoutPass);
  if (!budget_.is_limited()) return end;
  // The time may end in any round, and all tests should then have about the same seeds. So a round has
  // only enough runs of each stage to keep the jobs busy.
  const size_t jobs = campaign_.jobs_now ? campaign_.jobs_now() : campaign_.jobs;
  return std::min(end, begin + 1 + kRunsPerJob * jobs * seeds_.size() / campaign_.tests.size());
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
    part.go_on = [this, begin] { return HasTimeFor(begin); };
    // A result keeps only the reports of a test's lowest failing seeds (BoundTexts).
    NameReportedFailures(results_, KnownFailures::kConfirm, site_, &part);
    RETURN_IF_ERROR(RunPools(
        part, site_, [this](grading::Run run) { Take(std::move(run)); }, [] {}));
  }
  return absl::OkStatus();
}

void Rounds::Take(grading::Run run) {
  judge_ms_ += run.cpu_ms;
  servers_ms_ += run.waited_ms;
  std::vector<grading::Run>& runs = results_[index_.at(run.test)].runs;
  const auto place = std::ranges::upper_bound(runs, run.seed, {}, &grading::Run::seed);
  runs.insert(place, std::move(run));
  on_run_(++done_, --left_);
}

void Rounds::DropHopeless(const std::set<std::string>& stuck) {
  std::erase_if(campaign_.tests, [&](const Test& test) {
    const TestResult& result = results_[index_.at(test.name)];
    if (result.runs.empty()) return false;  // the budget has ended
    const bool hopeless = KeepsFailing(result) || stuck.contains(test.name);
    if (hopeless) dropped_.push_back(test.name);
    return hopeless;
  });
}

void Rounds::CountMissing(size_t seeds) {
  const bool is_slow = servers_ms_ > kSlowServers * judge_ms_;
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
    out_of_time_ =
        is_slow
            ? absl::StrFormat(
                  "The submission reached its time limit before all seeds were run. Its servers "
                  "took %.0f times as long as the judge, so the other seeds count as failed.",
                  servers_ms_ / std::max(judge_ms_, 1.0))
            : "The submission reached its time limit before all seeds were run; the points are "
              "based on the completed seeds.";
  }
}

}  // namespace grading
