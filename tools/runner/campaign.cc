// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/campaign.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "runner/names.h"
#include "runner/own_tests.h"
#include "runner/pool.h"
#include "runner/results/by_mistake.h"
#include "runner/results/causes.h"
#include "runner/results/json_report.h"
#include "runner/results/junit_report.h"
#include "runner/results/points.h"
#include "runner/results/report_text.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "tests/harness/worker.h"

namespace runner {
namespace {

const std::vector<uint64_t>& SeedsOf(const Campaign& campaign, const std::string& test) {
  const auto own = campaign.own_seeds.find(test);
  return own == campaign.own_seeds.end() ? campaign.seeds : own->second;
}

int PlannedRuns(const Campaign& campaign) {
  size_t runs = 0;
  for (const Test& test : campaign.tests)
    runs += PlannedCount(campaign.seed_plan, test.name, SeedsOf(campaign, test.name).size());
  return static_cast<int>(runs);
}

// Collects the runs and shows them as they arrive. A test's row appears when all its seeds are
// done. The rows keep the order of the tests.
class LiveTable {
 public:
  explicit LiveTable(const Campaign& campaign)
      : campaign_(campaign),
        plan_(campaign.seed_plan),
        strategy_(campaign.strategy),
        prints_table_(campaign.prints_table),
        may_print_(campaign.may_print),
        table_(campaign.tests, UseColour()),
        bar_(PlannedRuns(campaign)) {
    for (const Test& test : campaign.tests) {
      index_[test.name] = results_.size();
      results_.push_back({.test = test, .runs = {}});
    }
    if (!may_print_) Open();
  }

  void Add(Run run) {
    if (IsFailure(run.verdict) && failed_++ == 0) PrintFirstFailure(run);
    TestResult& result = results_[index_.at(run.test)];
    if (PlannedRunsLeft(result) > 0) ++done_;
    result.runs.push_back(std::move(run));
    while (next_ < results_.size() && IsComplete(results_[next_])) PrintNext();
    Idle();
  }

  // The test gets no more runs.
  void Stop(const std::string& test) {
    if (stopped_.insert(test).second) done_ += PlannedRunsLeft(results_[index_.at(test)]);
  }

  SeedPlan& plan() { return plan_; }
  bool is_stopped(const Test& test) const { return stopped_.contains(test.name); }
  const std::vector<TestResult>& results() const { return results_; }
  bool has_failure() const { return failed_ > 0; }

  void Idle() {
    if (next_ == results_.size()) return;
    const bool awaits_report = failed_ > 0 && !prints_table_;
    bar_.Update(done_, failed_, awaits_report ? "Ctrl-C reports now" : results_[next_].test.name);
  }

  // Also prints the rows of tests that an interruption left incomplete.
  std::vector<TestResult> Finish() {
    while (next_ < results_.size()) PrintNext();
    bar_.Clear();
    return std::move(results_);
  }

 private:
  // The progress bar leaves out the seeds that a failure adds.
  int PlannedRunsLeft(const TestResult& result) const {
    const std::string& test = result.test.name;
    const size_t planned = PlannedCount(campaign_.seed_plan, test, SeedsOf(campaign_, test).size());
    return static_cast<int>(planned - std::min(planned, result.runs.size()));
  }

  // Begins the output, at the first call. Returns false if the campaign must be silent.
  bool Open() {
    if (is_open_.has_value()) return *is_open_;
    bar_.Clear();
    is_open_ = !may_print_ || may_print_();
    if (*is_open_ && prints_table_) Print(table_.Header());
    return *is_open_;
  }

  void PrintFirstFailure(const Run& run) {
    if (!Open() || !prints_table_) return;
    bar_.Clear();
    Print(Fitted(FirstFailureText(run, strategy_, UseColour())));
  }

  bool IsComplete(const TestResult& result) const {
    const size_t all = SeedsOf(campaign_, result.test.name).size();
    return result.runs.size() == WantedCount(plan_, result, all) || is_stopped(result.test);
  }

  void PrintNext() {
    TestResult& result = results_[next_++];
    Sort(result.runs, {}, &Run::seed);
    if (result.runs.empty() || !prints_table_ || !Open()) return;
    bar_.Clear();
    Print(table_.Row(result));
  }

  const Campaign& campaign_;
  SeedPlan plan_;
  const std::string strategy_;
  const bool prints_table_;
  const std::function<bool()> may_print_;
  std::optional<bool> is_open_;
  const TestTable table_;
  ProgressBar bar_;
  std::vector<TestResult> results_;
  std::map<std::string, size_t> index_;  // in results_, by test name
  size_t next_ = 0;                      // the first result without a row
  std::set<std::string> stopped_;
  int done_ = 0;
  int failed_ = 0;
};

// The jobs of one program, test by test, so that the first rows appear early.
std::vector<Job> JobsOf(const Campaign& campaign, const std::string& program) {
  std::vector<Job> jobs;
  for (const Test& test : campaign.tests) {
    if (test.program != program) continue;
    const bool is_strict =
        ScoringPolicyOf(campaign.countings, test.stage) == ScoringPolicy::kStrict;
    const bool race_is_rule = std::ranges::count(campaign.warned_stages, test.stage) == 0;
    const std::vector<uint64_t>& seeds = SeedsOf(campaign, test.name);
    if (seeds.empty()) continue;
    const auto chosen = campaign.watched_seeds.find(test.name);
    const uint64_t watched =
        chosen != campaign.watched_seeds.end() ? chosen->second : WatchedSeed(seeds);
    for (const uint64_t seed : seeds) {
      jobs.push_back({.test = test.name,
                      .seed = seed,
                      .strategy = campaign.strategy,
                      .stop_at = is_strict ? "" : sim::kFirstOutcome,
                      .is_strict = is_strict,
                      .finds_races = campaign.is_watched && seed == watched,
                      .race_is_rule = race_is_rule});
    }
  }
  return jobs;
}

// Runs what is left of the first `end` seeds, for each test that is not stopped.
absl::Status RunRound(const Campaign& campaign, const Site& site, size_t end, LiveTable* live) {
  Campaign round = campaign;
  round.tests.clear();
  for (const TestResult& result : live->results()) {
    const std::string& test = result.test.name;
    const std::vector<uint64_t>& seeds = SeedsOf(campaign, test);
    round.own_seeds[test] = SeedsLeft(live->plan(), result, seeds, end);
    if (round.own_seeds[test].empty() || live->is_stopped(result.test)) continue;
    round.tests.push_back(result.test);
    round.watched_seeds[test] = WatchedSeed(seeds);
  }
  if (campaign.stops_at_failure) round.go_on = [live] { return !live->has_failure(); };
  if (!campaign.needs_all_reports) NameReportedFailures(live->results(), site, &round);
  return RunPools(
      round, site, [live](Run run) { live->Add(std::move(run)); }, [live] { live->Idle(); });
}

void StopFailingTests(const Campaign& campaign, size_t seeds_done, LiveTable* live) {
  if (seeds_done == 1) {
    for (const std::string& test : StuckTests(live->results())) live->Stop(test);
  }
  if (!campaign.stops_early) return;
  if (seeds_done == 1) {
    for (const std::string& test : TestsOfBrokenStages(live->results())) live->Stop(test);
  }
  for (const TestResult& result : live->results()) {
    if (KeepsFailing(result)) live->Stop(result.test.name);
  }
}

// A test's seeds change only between rounds, so the results do not depend on the order in which runs end.
absl::Status RunRounds(const Campaign& campaign, const Site& site, LiveTable* live) {
  const size_t seeds = campaign.seeds.size();
  RETURN_IF_ERROR(RunRound(campaign, site, 1, live));
  StopFailingTests(campaign, 1, live);
  std::set<std::string> stages;
  for (const Test& test : campaign.tests) {
    if (stages.insert(test.stage).second)
      WidenForMainTasks(test.stage, live->results(), &live->plan());
  }
  if (campaign.stops_early && std::ranges::any_of(live->results(), HasOnlyLosses)) {
    RETURN_IF_ERROR(RunRound(campaign, site, kSeedsWithoutPass, live));
    StopFailingTests(campaign, kSeedsWithoutPass, live);
  }
  RETURN_IF_ERROR(RunRound(campaign, site, seeds, live));
  // The tests that have failed in that round now want all seeds.
  return campaign.seed_plan.empty() ? absl::OkStatus() : RunRound(campaign, site, seeds, live);
}

}  // namespace

void Campaign::Follow(const Catalog& catalog) {
  const Course& course = catalog.course;
  if (is_planned) seed_plan = catalog.seed_plan;
  countings = course.countings();
  if (course.race_is_rule) return;
  warned_stages = {kOwnStage};
  for (const CourseStage& stage : course.stages) warned_stages.push_back(stage.name);
}

uint64_t WatchedSeed(const std::vector<uint64_t>& seeds) {
  // The first seed should be quick, because it may be the only one of a stuck solution. With the
  // usual seeds, the second one is 2, and `--failed` must watch it again wherever it is in its list.
  constexpr uint64_t kUsual = 2;
  if (std::ranges::count(seeds, kUsual) > 0) return kUsual;
  return seeds.size() > 1 ? seeds[1] : seeds.front();
}

absl::StatusOr<std::string> ParseStrategy(const std::string& text) {
  if (text.empty()) return std::string(kDefaultStrategy);
  const std::vector<std::string> known(std::begin(kStrategies), std::end(kStrategies));
  if (std::ranges::find(known, text) != known.end()) return text;
  return absl::InvalidArgumentError(absl::StrCat("no strategy is called ", text,
                                                 NearestHint(text, known), " There are ",
                                                 absl::StrJoin(known, ", "), "."));
}

absl::StatusOr<Campaign> MakeCampaign(const std::string& command, const CampaignOptions& options,
                                      const std::string& default_seeds) {
  Campaign campaign;
  campaign.command = command;
  if (!options.seed.empty() && !options.seeds.empty()) {
    return absl::InvalidArgumentError(
        "--seed is one seed and --seeds are many: give one of the two options.");
  }
  if (!options.seed.empty()) {
    ASSIGN_OR_RETURN(const auto seed, ParseSeed(options.seed));
    campaign.seeds = {seed};
  } else {
    const std::string& seeds = options.seeds.empty() ? default_seeds : options.seeds;
    campaign.is_planned = seeds == kPlannedSeeds;
    ASSIGN_OR_RETURN(campaign.seeds, ParseSeedsOrPlan(seeds));
  }
  ASSIGN_OR_RETURN(campaign.jobs, ParseJobs(options.jobs));
  ASSIGN_OR_RETURN(campaign.strategy, ParseStrategy(options.strategy));
  return campaign;
}

absl::StatusOr<std::vector<Test>> SelectAll(const std::vector<Test>& tests,
                                            const std::vector<std::string>& names) {
  if (names.empty()) return tests;
  std::vector<Test> wanted;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const auto found, SelectTests(tests, name));
    wanted.insert(wanted.end(), found.begin(), found.end());
  }
  std::vector<Test> ordered;
  std::ranges::copy_if(tests, std::back_inserter(ordered), [&](const Test& test) {
    return std::ranges::find(wanted, test) != wanted.end();
  });
  return ordered;
}

absl::StatusOr<std::vector<Test>> SelectInCatalog(const Catalog& catalog,
                                                  const std::vector<std::string>& names) {
  if (names.empty()) return catalog.RunnableTests();
  std::set<std::string> wanted;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const auto found, SelectTests(catalog.CandidatesFor(name), name));
    for (const Test& test : found) wanted.insert(test.name);
  }
  std::vector<Test> tests = catalog.TestsAndStepChecks();
  std::erase_if(tests, [&wanted](const Test& test) { return !wanted.contains(test.name); });
  return tests;
}

std::vector<std::string> ProgramsOf(const std::vector<Test>& tests) {
  std::vector<std::string> programs;
  for (const Test& test : tests) {
    if (std::ranges::find(programs, test.program) == programs.end()) {
      programs.push_back(test.program);
    }
  }
  return programs;
}

Launch LaunchOf(const Campaign& campaign, const Site& site, const std::string& program) {
  const auto named = campaign.launches.find(program);
  return named != campaign.launches.end() ? named->second : Launch{site.ProgramPath(program)};
}

void NameReportedFailures(const std::vector<TestResult>& results, const Site& site,
                          Campaign* round) {
  for (const Cause& cause : FindCauses(results)) {
    for (const Cause::In& in : cause.tests) {
      const Test& test = in.test->test;
      const Run& run = *in.first;
      if (run.rule.id.empty()) continue;  // its key would not tell it from other runs
      round->launches.try_emplace(test.program, Launch{site.ProgramPath(test.program)});
      std::vector<std::string>& arguments = round->launches[test.program].arguments;
      const std::string key = tests::KeyOfFailure(test.name, run.rule.id, run.place);
      arguments.insert(arguments.begin(), {"--reported", absl::StrCat(run.seed), key});
    }
  }
}

absl::Status RunPools(const Campaign& campaign, const Site& site,
                      const std::function<void(Run)>& done, const std::function<void()>& idle) {
  const auto count = [&](Run run) {
    const std::string& stage = std::ranges::find(campaign.tests, run.test, &Test::name)->stage;
    if (ScoringPolicyOf(campaign.countings, stage) == ScoringPolicy::kByMistake)
      run = AsCountedByMistake(std::move(run));
    done(std::move(run));
  };
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    const Launch launch = LaunchOf(campaign, site, program);
    PoolOptions options = {.program = launch.path,
                           .arguments = launch.arguments,
                           .jobs = campaign.jobs,
                           .on_answer = campaign.on_answer,
                           .jobs_now = campaign.jobs_now,
                           .deadline = campaign.deadline};
    if (campaign.go_on) options.wanted = [&campaign](size_t) { return campaign.go_on(); };
    Pool pool(std::move(options), JobsOf(campaign, program), count, idle);
    RETURN_IF_ERROR(pool.Run());
  }
  return absl::OkStatus();
}

Results RunCampaign(const Campaign& campaign, const Site& site) {
  Results results;
  results.command = campaign.command;
  results.strategy = campaign.strategy;
  results.seeds = campaign.seeds;
  const absl::Time start = absl::Now();
  CatchInterrupts();
  LiveTable live(campaign);
  const absl::Status status = RunRounds(campaign, site, &live);
  results.tests = live.Finish();
  if (campaign.stops_at_failure || (campaign.go_on && !campaign.go_on()))
    std::erase_if(results.tests, [](const TestResult& test) { return test.runs.empty(); });
  results.real_seconds = absl::ToDoubleSeconds(absl::Now() - start);
  results.interrupted_by = absl::IsCancelled(status) ? InterruptSignal() : 0;
  if (!status.ok() && results.interrupted_by == 0) results.fault = std::string(status.message());
  if (!results.fault.empty()) Complain(status);
  return results;
}

int ExitCodeOf(const Results& results) {
  if (results.interrupted_by != 0) return kInterrupted + results.interrupted_by;
  if (!results.fault.empty() || results.faulty_tests() > 0) return kFault;
  const auto is_open = [](const TestResult& test) { return !HasEnoughRuns(TallyOf(test)); };
  return results.failed_tests() > 0 || std::ranges::any_of(results.tests, is_open) ? kFailed
                                                                                   : kPassed;
}

absl::StatusOr<ReportFiles> ReportFiles::Open(const CampaignOptions& options) {
  ReportFiles files;
  if (!options.json.empty()) {
    ASSIGN_OR_RETURN(auto file, OutputFile::Open("--json", options.json));
    files.json_.emplace(std::move(file));
  }
  if (!options.junit.empty()) {
    ASSIGN_OR_RETURN(auto file, OutputFile::Open("--junit", options.junit));
    files.junit_.emplace(std::move(file));
  }
  return files;
}

absl::Status ReportFiles::Write(const Results& results, const std::vector<Stage>& stages,
                                const ScoreSheet* sheet) {
  absl::Status status = absl::OkStatus();
  if (json_) status.Update(json_->Write(JsonReport(results, stages, sheet)));
  if (junit_) status.Update(junit_->Write(JunitReport(results)));
  return status;
}

}  // namespace runner
