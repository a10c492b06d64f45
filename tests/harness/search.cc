// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/search.h"

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <fnmatch.h>
#include <functional>
#include <iostream>
#include <optional>
#include <unistd.h>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "report/run.h"
#include "sim/world/processor.h"
#include "tests/harness/picture.h"
#include "tests/harness/plural.h"
#include "tests/harness/real_files.h"
#include "tests/harness/registry.h"
#include "tests/harness/runner.h"
#include "tests/harness/seeds.h"

namespace tests {
namespace {

struct SearchRequest {
  std::vector<std::string> patterns;
  uint64_t seed = 1;
  uint64_t seconds = 60;
  uint64_t deviations = 2;
  size_t jobs = std::max<size_t>(1, sim::UsableProcessors().size());
  std::string page = "search.html";
};

// One run: a scenario of a test, with some deviations.
struct Trial {
  const LabTest* test = nullptr;
  std::string request;
};

volatile sig_atomic_t g_search_is_stopped = 0;

// The last number of a request counts the passes of its point.
uint64_t CountOfPoint(const Trial& trial) {
  uint64_t count = 0;
  return absl::SimpleAtoi(trial.request.substr(trial.request.rfind(',') + 1), &count) ? count : 0;
}

class Searcher {
 public:
  explicit Searcher(SearchRequest request) : request_(std::move(request)) {}

  int Run() {
    FindScenarios();
    if (scenarios_.empty() && !IsOver()) {
      std::cerr << "none of these tests has a scenario to search\n";
      return 2;
    }
    // The number of runs with one more deviation is known when all runs before them have passed.
    size_t complete = 0;
    for (planned_ = scenarios_.size(); depth_ <= request_.deviations; ++depth_) {
      passed_ = 0;
      next_planned_ = 0;
      Explore(scenarios_, depth_);
      if (failed_.has_value()) return TellFailure();
      if (passed_ < planned_) break;
      complete += passed_;
      planned_ = next_planned_;
    }
    TellCoverage(complete);
    return 0;
  }

 private:
  using Take = std::function<void(const Trial&, const sim::RunResult&)>;

  sim::RunOptions OptionsOf(const Trial& trial) const {
    sim::RunOptions options{.seed = request_.seed, .strategy = sim::StrategyKind::kMix};
    options.variation.deviations = trial.request;
    return options;
  }

  bool IsOver() const {
    return failed_.has_value() || g_search_is_stopped != 0 || absl::Now() > end_;
  }

  // Runs the trials in their order, on all processors, until the search is over.
  void RunAll(const std::vector<Trial>& trials, const Take& take) {
    std::deque<sim::ChildRun> started;
    for (size_t next = 0, taken = 0; taken < next || (next < trials.size() && !IsOver());) {
      if (next < trials.size() && started.size() < request_.jobs && !IsOver()) {
        started.push_back(
            sim::ChildRun::Start(OptionsOf(trials[next]), BodyOf(*trials[next].test)));
        ++next;
        continue;
      }
      const sim::RunResult result = started.front().Collect();
      started.pop_front();
      if (!failed_.has_value() && g_search_is_stopped == 0) take(trials[taken], result);
      ++taken;
    }
  }

  // Only a run shows whether a test has a sweep.
  void FindScenarios() {
    std::vector<Trial> trials;
    for (const LabTest& test : AllTests()) {
      const auto matches = [&test](const std::string& pattern) {
        return fnmatch(pattern.c_str(), test.about.name.c_str(), 0) == 0;
      };
      if (std::ranges::any_of(request_.patterns, matches)) trials.push_back({&test, "0"});
    }
    RunAll(trials, [this](const Trial& trial, const sim::RunResult& result) {
      const auto count = result.stats.find("scenarios");
      for (int64_t i = 0; count != result.stats.end() && i < count->second; ++i) {
        scenarios_.push_back({trial.test, absl::StrCat(i)});
      }
    });
  }

  // Judges all runs with `more` further deviations. The runs on the way to them are repeated, because
  // a list of all runs would make each fork slow.
  void Explore(const std::vector<Trial>& trials, uint64_t more) {
    if (more == 0) return RunAll(trials, std::bind_front(&Searcher::Judge, this));
    const size_t at_once = &trials == &scenarios_ ? trials.size() : request_.jobs;
    for (size_t first = 0; first < trials.size() && !IsOver(); first += at_once) {
      const auto begin = trials.begin() + static_cast<ptrdiff_t>(first);
      std::vector<Trial> further;
      RunAll({begin, begin + static_cast<ptrdiff_t>(std::min(at_once, trials.size() - first))},
             [&further](const Trial& trial, const sim::RunResult& result) {
               for (const std::string& next : result.next_deviations) {
                 further.push_back({trial.test, absl::StrCat(trial.request, "+", next)});
               }
             });
      // So a rare line does not wait for all passes of a busy one.
      std::ranges::stable_sort(further, {}, CountOfPoint);
      Explore(further, more - 1);
    }
  }

  void Judge(const Trial& trial, const sim::RunResult& result) {
    if (result.verdict != sim::Verdict::kPass) {
      failed_ = {trial, result};
      return;
    }
    TellRealFiles(result.warnings);
    ++passed_;
    ++all_passed_;
    next_planned_ += result.next_deviations.size();
    if (isatty(STDERR_FILENO) == 0 || absl::Now() < next_progress_) return;
    next_progress_ = absl::Now() + absl::Milliseconds(200);
    std::cerr << absl::StrFormat("\r\033[K%s: %d of %s; %d s left", Counted(depth_, "deviation"),
                                 passed_, Counted(planned_, "run"),
                                 absl::ToInt64Seconds(end_ - absl::Now()))
              << std::flush;
  }

  static void EndProgress() {
    if (isatty(STDERR_FILENO) == 1) std::cerr << "\r\033[K" << std::flush;
  }

  int TellFailure() const {
    EndProgress();
    const auto& [trial, first] = *failed_;
    sim::RunOptions options = OptionsOf(trial);
    const ConfirmedRun run = Confirm(*trial.test, options, first);
    std::cout << "After " << Counted(all_passed_, "good run") << ", a run with "
              << Counted(depth_, "deviation")
              << (run.report.empty() ? " ends early: " + first.message + "\n"
                                     : " fails.\n\n" + run.report);
    sim::RunOptions drawn = options;
    drawn.verbose = drawn.record_run = drawn.finds_races = true;
    WritePicture(request_.page, *trial.test, options, sim::RunInChild(drawn, BodyOf(*trial.test)));
    return 1;
  }

  void TellCoverage(size_t complete) const {
    EndProgress();
    if (depth_ == 0) {
      std::cout << "The search has ended before its first deviation.\n";
      return;
    }
    std::cout << absl::StrFormat("All %s of %s with up to %s pass, with the timers of seed %d.\n",
                                 Counted(complete, "run"), Counted(scenarios_.size(), "scenario"),
                                 Counted(depth_ - 1, "deviation"), request_.seed);
    if (depth_ > request_.deviations) return;
    std::cout << absl::StrFormat(
        "Of the %s with %s, the first %s pass. The others were not tried.\n",
        Counted(planned_, "run"), Counted(depth_, "deviation"), Counted(passed_, "run"));
  }

  const SearchRequest request_;
  const absl::Time end_ = absl::Now() + absl::Seconds(request_.seconds);
  absl::Time next_progress_;
  std::vector<Trial> scenarios_;
  uint64_t depth_ = 0;  // the number of deviations in the runs that are judged now
  size_t planned_ = 0;
  size_t passed_ = 0;
  size_t next_planned_ = 0;
  size_t all_passed_ = 0;
  std::optional<std::pair<Trial, sim::RunResult>> failed_;
};

}  // namespace

int Search(const std::vector<std::string>& arguments) {
  SearchRequest request;
  for (size_t i = 0; i < arguments.size(); i += 2) {
    const std::string& flag = arguments[i];
    const std::string value = i + 1 < arguments.size() ? arguments[i + 1] : "";
    uint64_t* const number = flag == "--seed"         ? &request.seed
                             : flag == "--seconds"    ? &request.seconds
                             : flag == "--deviations" ? &request.deviations
                                                      : nullptr;
    if (flag == "--search" && !value.empty()) {
      request.patterns = absl::StrSplit(value, ',');
    } else if (flag == "--html" && !value.empty()) {
      request.page = value;
    } else if (flag == "--jobs") {
      const absl::StatusOr<int> jobs = ParseJobs(value);
      if (!jobs.ok()) {
        std::cerr << jobs.status().message() << "\n";
        return 2;
      }
      request.jobs = static_cast<size_t>(*jobs);
    } else if (number == nullptr || !absl::SimpleAtoi(value, number)) {
      std::cerr << "cannot use \"" << flag << " " << value
                << "\"; the flags are --search TESTS, --seed S, --seconds N, --deviations N, "
                   "--jobs J and --html FILE\n";
      return 2;
    }
  }
  // Ctrl-C ends the runs under way, and this process then tells what it has covered.
  static const pid_t kSearcher = getpid();
  signal(SIGINT, [](int number) {
    g_search_is_stopped = 1;
    signal(number, SIG_DFL);
    if (getpid() != kSearcher) raise(number);
  });
  return Searcher(std::move(request)).Run();
}

}  // namespace tests
