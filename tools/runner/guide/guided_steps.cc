// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/guided_steps.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "runner/own_tests.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"
#include "sim/rules.h"

namespace runner {
namespace {

using RunFilter = std::function<bool(const Run&)>;

bool EndsInFailure(const Run& run) { return IsFailure(run.LastVerdict()); }
bool EndsInCrash(const Run& run) { return run.LastVerdict() == Verdict::kCrash; }

// Drops the runs that began after the first one that `stops`, because they exist only with several jobs.
StoppedRuns CutAtFirst(Results results, const RunFilter& stops) {
  // A campaign starts the first seed of all tests, and then the other seeds test by test.
  using Start = std::tuple<bool, size_t, uint64_t>;
  const auto start_of = [&results](size_t test, const Run& run) {
    return Start(run.seed != results.seeds.front(), test, run.seed);
  };
  std::vector<Start> stopping;
  for (size_t i = 0; i < results.tests.size(); ++i) {
    for (const Run& run : results.tests[i].runs) {
      if (stops(run)) stopping.push_back(start_of(i, run));
    }
  }
  if (stopping.empty()) return {std::move(results), std::nullopt};

  const Start first = std::ranges::min(stopping);
  const Test stopped_by = results.tests[std::get<1>(first)].test;
  for (size_t i = 0; i < results.tests.size(); ++i)
    std::erase_if(results.tests[i].runs, [&](const Run& run) { return start_of(i, run) > first; });
  std::erase_if(results.tests,
                [](const TestResult& it) { return it.runs.empty() || it.test.stage == kOwnStage; });
  return {std::move(results), stopped_by};
}

StoppedRuns RunUntil(const Campaign& campaign, const Site& site, const RunFilter& stops) {
  bool has_stopped = false;
  Campaign quiet = campaign;
  quiet.stops_at_failure = false;
  quiet.may_print = [] { return false; };
  quiet.go_on = [&has_stopped] { return !has_stopped; };
  quiet.on_answer = [&](const Job& job, const tests::Answer& answer) {
    if (campaign.on_answer) campaign.on_answer(job, answer);
    if (stops(answer.run)) has_stopped = true;
  };
  return CutAtFirst(RunCampaign(quiet, site), stops);
}

// Leaves out the course's scoring policy, since a strict one would demand the later steps.
Campaign CampaignOfChecks(const Campaign& base, std::vector<Test> checks) {
  return {.command = base.command,
          .tests = std::move(checks),
          .seeds = {1, 2},
          .strategy = base.strategy,
          .is_watched = false,  // no conduct rule fails a step
          .jobs = base.jobs,
          .launches = base.launches,
          .may_print = [] { return false; },
          .prints_table = false};
}

const Run& LastRunOf(const Results& results, const Test& test) {
  return std::ranges::find(results.tests, test, &TestResult::test)->runs.back();
}

// Returns the run of a later check of the step that crashes with the same seed, or else `failure`.
Run PreferCrash(Campaign checks, const Site& site, const Test& failed, const Run& failure) {
  const bool is_slow =
      failure.LastVerdict() == Verdict::kHang;  // each further run would take seconds
  if (EndsInCrash(failure) || is_slow) return failure;
  checks.tests.erase(checks.tests.begin(), std::ranges::find(checks.tests, failed) + 1);
  for (const Test& test : checks.tests) checks.own_seeds[test.name] = {failure.seed};
  const StoppedRuns runs = RunUntil(checks, site, EndsInCrash);
  return runs.stopped_by.has_value() ? LastRunOf(runs.results, *runs.stopped_by) : failure;
}

Run EndOf(const Run& run) { return run.behind.empty() ? run : run.behind.back(); }

bool DependsOnRealClock(const Run& end) {
  return end.verdict == Verdict::kHang || end.rule.id == sim::run_rules::kRealTime.id;
}

Run AsUnrepeatable(const Run& failure) {
  const sim::Rule& rule = sim::run_rules::kRepeatable;
  return {.test = failure.test,
          .seed = failure.seed,
          .strategy = failure.strategy,
          .isolated = failure.isolated,
          .verdict = rule.verdict,
          .message = absl::StrCat("two runs with the same seed differed, and only the second one "
                                  "passed. Does the code depend on addresses (a hash map's order), "
                                  "or on uninitialized memory? The first time: ",
                                  EndOf(failure).message),
          .rule = {.id = std::string(rule.id), .stage = std::string(rule.stage)}};
}

// Empty if a name is something else, such as a test. A folder's default names include the own tests.
std::vector<std::string> NamedStages(const Catalog& catalog, std::vector<std::string> names) {
  const bool wants_all = names.empty();
  std::erase(names, kOwnStage);
  std::vector<std::string> stages;
  for (const Stage& stage : catalog.stages) {
    const auto is_its_name = [&stage](const std::string& name) {
      return absl::EqualsIgnoreCase(name, stage.name);
    };
    if (std::erase_if(names, is_its_name) > 0 || wants_all) stages.push_back(stage.name);
  }
  if (!names.empty()) stages.clear();
  return stages;
}

std::vector<Test> ChecksOf(const PageStep& step, const Catalog& catalog) {
  const std::vector<Test> known = catalog.TestsAndStepChecks();
  std::vector<Test> checks;
  for (const std::string& name : step.passes) {
    const bool is_dropped = std::ranges::count(catalog.course.dropped, name) > 0;
    if (is_dropped || std::ranges::count(checks, name, &Test::name) > 0) continue;
    const auto test = std::ranges::find(known, name, &Test::name);
    if (test != known.end() && test->stage != kOwnStage) {
      checks.push_back(*test);
      continue;
    }
    Print(
        Fitted(PlainText(absl::StrCat("warning: the step \"", step.title, "\" is checked without ",
                                      name, ", because there is no such test here.\n"))));
  }
  return checks;
}

}  // namespace

Campaign WithoutReports(Campaign campaign, const Site& site) {
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    Launch launch = LaunchOf(campaign, site, program);
    launch.arguments.insert(launch.arguments.begin(), "--no-reports");
    campaign.launches[program] = std::move(launch);
  }
  return campaign;
}

absl::StatusOr<std::optional<GuidedSteps>> GuidedSteps::Find(
    const Site& site, const Catalog& catalog, const std::vector<std::string>& names) {
  GuidedSteps guided_steps;
  for (const std::string& stage : NamedStages(catalog, names)) {
    ASSIGN_OR_RETURN(const auto steps, ReadSteps(site.root, stage));
    guided_steps.AddStage(catalog, stage, steps);
  }
  if (guided_steps.whole_stages_.empty() || guided_steps.whole_stages_.back().steps == 0)
    return std::nullopt;
  return guided_steps;
}

void GuidedSteps::AddStage(const Catalog& catalog, const std::string& stage,
                           const std::vector<PageStep>& steps) {
  GuidedStep position = {.stage = stage, .number = 1, .steps = std::ssize(steps)};
  for (const PageStep& step : steps) {
    position.title = step.title;
    if (std::vector<Test> checks = ChecksOf(step, catalog); !checks.empty()) {
      steps_.push_back({position, step, std::move(checks)});
      position.checked = position.number;
    }
    ++position.number;
  }
  position.title.clear();
  whole_stages_.push_back(position);
}

std::optional<FailingStep> GuidedSteps::CheckSteps(const Campaign& base, const Site& site) const {
  for (const CheckedStep& step : steps_) {
    const Campaign checks = WithoutReports(CampaignOfChecks(base, step.checks), site);
    const StoppedRuns runs = RunUntil(checks, site, EndsInFailure);
    if (runs.results.interrupted_by != 0 || !runs.results.fault.empty()) break;
    if (!runs.stopped_by.has_value()) continue;

    const Run& first = LastRunOf(runs.results, *runs.stopped_by);
    Run failure = PreferCrash(checks, site, *runs.stopped_by, first);
    const Test& shown = *std::ranges::find(step.checks, failure.test, &Test::name);
    Campaign repeat = CampaignOfChecks(base, {shown});
    repeat.own_seeds[shown.name] = {failure.seed};
    return FailingStep{step.position, step.step, std::move(failure), std::move(repeat)};
  }
  return std::nullopt;
}

bool ConfirmFailure(const FailingStep& step, Results* repeated) {
  if (repeated->runs() == 0 || repeated->faulty_tests() > 0) return false;
  Run& repeat = repeated->tests.front().runs.front();
  if (EndsInFailure(repeat)) return true;
  if (DependsOnRealClock(EndOf(step.failure))) return false;
  repeat = AsUnrepeatable(step.failure);
  return true;
}

bool MayAwaitLaterStep(const Run& violation, const GuidedStep& position) {
  return violation.is_excused && violation.rule.stage == position.stage &&
         position.number < position.steps;
}

const GuidedStep& GuidedSteps::WholeStageOf(const std::string& stage) const {
  return *std::ranges::find(whole_stages_, stage, &GuidedStep::stage);
}

std::optional<GuidedStep> FindEarlierFailure(const std::string& stage, const Campaign& base,
                                             const Site& site, const Catalog& catalog) {
  const auto current = std::ranges::find(catalog.stages, stage, &Stage::name);
  for (auto earlier = catalog.stages.begin(); earlier != current; ++earlier) {
    if (earlier->program != current->program) continue;
    const auto guided_steps =
        GuidedSteps::Find(site, catalog, {earlier->name}).value_or(std::nullopt);
    if (!guided_steps.has_value()) continue;
    if (const auto step = guided_steps->CheckSteps(base, site)) return step->position;
  }
  return std::nullopt;
}

StoppedRuns RunWholeStages(const Campaign& campaign, const Site& site) {
  return RunUntil(campaign, site, [&campaign](const Run& run) {
    return IsFailure(run.verdict) &&
           std::ranges::find(campaign.tests, run.test, &Test::name)->stage != kOwnStage;
  });
}

}  // namespace runner
