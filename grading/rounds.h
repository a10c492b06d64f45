// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs the tests of one submission in rounds, each with some of the seeds. So every test has early
// results, and hopeless tests do not cost all seeds.

#ifndef RAFTLAB_GRADING_ROUNDS_H_
#define RAFTLAB_GRADING_ROUNDS_H_

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "grading/time_budget.h"
#include "runner/campaign.h"

namespace grading {

class Rounds {
 public:
  // The seeds of each stage. All have the same number of them.
  using Seeds = std::map<std::string, std::vector<uint64_t>>;

  // `on_run` is called as in GradingPlan. `site` must outlive this object.
  Rounds(Campaign campaign, Seeds seeds, TimeBudget budget, const Site& site,
         std::function<void(int done, int left)> on_run);

  // Runs all rounds. Call once.
  absl::Status Run();

  // The results of all tests, with their runs in the order of the seeds.
  std::vector<TestResult> TakeResults() { return std::move(results_); }
  // The tests that stopped because they never passed.
  const std::vector<std::string>& dropped() const { return dropped_; }
  // A sentence about the seeds that did not run because the time was over, or empty.
  const std::string& out_of_time() const { return out_of_time_; }

 private:
  // Whether the budget allows a run of the seed at this place of its list.
  bool HasTimeFor(size_t place) const;
  // The end of the round that starts at this place of the seeds.
  size_t EndOfRound(size_t begin) const;
  // Runs the seeds at these places of each stage's list.
  absl::Status RunRound(size_t begin, size_t end);
  void Take(grading::Run run);
  void DropHopeless(const std::set<std::string>& stuck);
  // Counts the missing seeds of the tests that were unfinished when the time was over.
  void CountMissing(size_t seeds);

  Campaign campaign_;
  const Seeds seeds_;
  const TimeBudget budget_;
  const Site& site_;
  const std::function<void(int, int)> on_run_;
  std::vector<TestResult> results_;
  std::map<std::string, size_t> index_;  // of a test's result, by name
  std::vector<std::string> dropped_;
  std::string out_of_time_;
  double judge_ms_ = 0;  // of all runs so far
  double servers_ms_ = 0;
  int done_ = 0;
  int left_ = 0;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_ROUNDS_H_
