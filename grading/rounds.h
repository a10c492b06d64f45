// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs the tests of one submission in rounds, each with some of the seeds. So every test has early
// results, and tests that keep failing do not cost all seeds.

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
#include "grading/model/runner_names.h"
#include "grading/time_budget.h"
#include "runner/campaign.h"

namespace grading {

class Rounds {
 public:
  // The seeds of each stage. The seed plan of the campaign may give a test fewer.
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
  // A sentence about the stage's seeds that did not run because the time was over, or empty.
  const std::string& out_of_time(const std::string& stage) const {
    return stages_.at(stage).out_of_time;
  }

 private:
  // Each stage answers only for the time of its own runs.
  struct StageTime {
    bool is_slow() const;

    double judge_ms = 0;
    double servers_ms = 0;
    size_t next_place = 0;  // of the first seed whose round is not complete
    std::string out_of_time;
  };

  // Under a budget, a slow stage waits until the others have finished.
  bool MustWait(const std::string& stage) const;
  // Gives the stages a round each in turn, until none can run.
  absl::Status TakeTurns();
  // Whether the budget allows a run of the seed at this place of its list.
  bool HasTimeFor(size_t place) const;
  // The place in the seeds at which the next round of the stage ends.
  size_t EndOfRound(const std::string& stage) const;
  absl::Status RunRound(const std::string& stage);
  // Runs what is left of the stage's first `end` seeds, as long as `go_on` allows.
  absl::Status RunUpTo(const std::string& stage, size_t end, const std::function<bool()>& go_on);
  // The runs that the test still wants.
  int RunsLeft(const Test& test) const;
  void Take(grading::Run run);
  void DropStoppedTests(const std::string& stage, const std::set<std::string>& stuck);
  // Counts the missing seeds of the tests that were unfinished when the time was over.
  void CountMissing();

  Campaign campaign_;
  const Seeds seeds_;
  const TimeBudget budget_;
  const Site& site_;
  const std::function<void(int, int)> on_run_;
  std::vector<TestResult> results_;
  std::map<std::string, size_t> index_;  // of a test's result, by name
  std::vector<std::string> dropped_;
  std::map<std::string, StageTime> stages_;
  bool postpones_slow_stages_ = budget_.is_limited() && seeds_.size() > 1;
  int done_ = 0;
  int left_ = 0;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_ROUNDS_H_
