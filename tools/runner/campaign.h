// Part of Raftlab, under the MIT License (see LICENSE).
//
// A campaign runs some tests over some seeds, to the end or to Ctrl-C. The table of results grows
// on standard output. `test` and `grade` share this code.

#ifndef RAFTLAB_RUNNER_CAMPAIGN_H_
#define RAFTLAB_RUNNER_CAMPAIGN_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "runner/catalog.h"
#include "runner/early_stop.h"
#include "runner/results/causes.h"
#include "runner/results/points.h"
#include "runner/results/results.h"
#include "runner/system/output_file.h"

namespace runner {

// The options as typed. Empty means not given.
struct CampaignOptions {
  std::vector<std::string> names;  // stages, tests, patterns; empty means all
  std::string seeds;               // "200", "100..200", or kPlannedSeeds
  std::string seed;
  std::string jobs;
  std::string strategy;
  bool isolated = false;
  bool coverage = false;
  bool rows = false;
  bool fail_fast = false;
  bool failed = false;
  bool all = false;
  std::string json;
  std::string junit;
};

// The command that starts a test program as a worker.
struct Launch {
  enum class Kind { kPlain, kIsolated, kCovered };

  std::string path;
  std::vector<std::string> arguments;
  Kind kind = Kind::kPlain;
};

// The checked options.
struct Campaign {
  std::string command;
  std::vector<Test> tests;
  std::vector<uint64_t> seeds;
  std::string strategy;
  StagePolicies countings;
  // The stages in which data races and memory errors are only warnings.
  std::vector<std::string> warned_stages = {};
  bool is_watched = true;  // each test has one run with the race detector
  // The WatchedSeed() of each test, by name. It is needed if `seeds` are only a part of the tests' seeds.
  std::map<std::string, uint64_t> watched_seeds = {};
  int jobs = 1;
  std::function<int()> jobs_now;                 // as in PoolOptions
  absl::Time deadline = absl::InfiniteFuture();  // as in PoolOptions
  // By program. Other programs start from the site's path, without arguments.
  std::map<std::string, Launch> launches;
  // If set, a run starts only if this function returns true.
  std::function<bool()> go_on;
  bool stops_at_failure = false;  // the results then lack the tests that have not run
  // Stuck tests never get a second seed. With this flag, the other rules of early_stop.h apply, too.
  bool stops_early = false;
  // A report costs several times as much as its run. Without this flag, a run may lack its report if
  // the test has failed in the same way with an earlier seed.
  bool needs_all_reports = true;
  std::function<void(const Job&, const tests::Answer&)> on_answer;  // as in PoolOptions
  // If set, is called before the first output. If it returns false, the campaign prints nothing.
  std::function<bool()> may_print;
  bool prints_table = true;  // a row for each test
  // The tests that run only some of `seeds`, by name.
  std::map<std::string, std::vector<uint64_t>> own_seeds = {};
  bool is_planned = false;  // nobody has named the seeds
  SeedPlan seed_plan = {};

  // Counts as the course does, and takes the seed plan if the campaign is planned.
  void Follow(const Catalog& catalog);
};

// A run with the race detector costs several plain ones, and most races show with any seed. So a
// test has one such run, whose seed this returns. REQUIRES: there is a seed.
uint64_t WatchedSeed(const std::vector<uint64_t>& seeds);

// Checks the numbers and the name of the strategy. This does not need the test programs.
absl::StatusOr<Campaign> MakeCampaign(const std::string& command, const CampaignOptions& options,
                                      const std::string& default_seeds = kPlannedSeeds);

// The tests that `names` select, each once, in the catalog's order.
absl::StatusOr<std::vector<Test>> SelectAll(const std::vector<Test>& tests,
                                            const std::vector<std::string>& names);

// As SelectAll(), with the student's own tests, and with the step checks that a name asks for.
absl::StatusOr<std::vector<Test>> SelectInCatalog(const Catalog& catalog,
                                                  const std::vector<std::string>& names);

absl::StatusOr<std::string> ParseStrategy(const std::string& text);

// The programs of the tests, each once.
std::vector<std::string> ProgramsOf(const std::vector<Test>& tests);

Launch LaunchOf(const Campaign& campaign, const Site& site, const std::string& program);

// Tells the workers of `round` that the failures in `results` have their reports.
void NameReportedFailures(const std::vector<TestResult>& results, const Site& site,
                          Campaign* round);

// Runs every test over all its seeds, without the seed plan, and prints nothing. The errors are those of Pool::Run().
absl::Status RunPools(const Campaign& campaign, const Site& site,
                      const std::function<void(Run)>& done, const std::function<void()>& idle);

// Runs all tests. Prints the table, and a notice of the first failure.
Results RunCampaign(const Campaign& campaign, const Site& site);

// The exit code of the command (terminal.h).
int ExitCodeOf(const Results& results);

// The --json and --junit files of a command, opened before it runs.
class ReportFiles {
 public:
  static absl::StatusOr<ReportFiles> Open(const CampaignOptions& options);
  absl::Status Write(const Results& results, const std::vector<Stage>& stages,
                     const ScoreSheet* sheet);

 private:
  std::optional<OutputFile> json_;
  std::optional<OutputFile> junit_;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_CAMPAIGN_H_
