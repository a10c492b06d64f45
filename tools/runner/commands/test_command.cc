// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "runner/commands/commands.h"
#include "runner/commands/test_output.h"
#include "runner/coverage/comparison.h"
#include "runner/coverage/coverage.h"
#include "runner/early_stop.h"
#include "runner/feedback/earlier_stages.h"
#include "runner/feedback/grader_check.h"
#include "runner/feedback/isolation.h"
#include "runner/feedback/last_mistakes.h"
#include "runner/feedback/report_additions.h"
#include "runner/feedback/sanitizer_request.h"
#include "runner/guide/guided_steps.h"
#include "runner/guide/last_runs.h"
#include "runner/guide/passed_steps.h"
#include "runner/guide/step_code.h"
#include "runner/guide/step_progress.h"
#include "runner/results/causes.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/system/launcher.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

absl::Status PrintCoverage(const Site& site, const Catalog& catalog, const Campaign& campaign,
                           const Results& results) {
  absl::StatusOr<std::string> text = CoverageText(site, catalog, campaign);
  if (!text.ok()) return text.status();
  Print(*text);
  text = ComparisonText(site, catalog, campaign, results);
  if (text.ok()) Print(*text);
  return text.status();
}

bool WasCutShort(const Campaign& campaign, const Results& results) {
  if (results.interrupted_by != 0 || !results.fault.empty()) return true;
  if (campaign.go_on && !campaign.go_on()) return true;
  return campaign.stops_at_failure && results.failed_tests() > 0;
}

// The stages of which the campaign has every test.
std::vector<Stage> WholeStages(const Catalog& catalog, const Campaign& campaign) {
  std::vector<Stage> whole = catalog.stages;
  for (const Test& test : catalog.tests) {
    if (std::ranges::count(campaign.tests, test.name, &Test::name) > 0) continue;
    std::erase_if(whole, [&test](const Stage& stage) { return stage.name == test.stage; });
  }
  return whole;
}

enum class CheckTime { kNever, kBeforeResults, kAfterResults };

CheckTime TimeOfChecks(const CampaignOptions& options) {
  const std::string& wish = RequestOfLauncher().grader_check;
  if (options.coverage || wish == "never") return CheckTime::kNever;
  return wish == "after" ? CheckTime::kAfterResults : CheckTime::kBeforeResults;
}

// Somebody who names the seeds, or asks for coverage, wants to compare many runs.
bool WantsAllSeeds(const CampaignOptions& options) {
  const bool names_seeds = !options.seeds.empty() || !options.seed.empty();
  return names_seeds || options.coverage;
}

bool WritesReports(const CampaignOptions& options) {
  return !options.json.empty() || !options.junit.empty();
}

// A script that reads the files expects a result for each test.
bool MaySkipTests(const CampaignOptions& options) {
  return !WantsAllSeeds(options) && !WritesReports(options);
}

bool WantsGuidedSteps(const CampaignOptions& options) {
  if (options.all || options.failed) return false;
  return HasShortOutput(options) && MaySkipTests(options);
}

// The test programs read this variable when they explain a failure (sim/world/excuses.cc).
constexpr char kUnfinishedStage[] = "RAFTLAB_UNFINISHED_STAGE";

void NameUnfinishedStage(const GuidedStep& position) {
  if (position.number < position.steps)
    setenv(kUnfinishedStage, position.stage.c_str(), /*overwrite=*/1);
}

// One pass of `./lab test`: selects the tests, runs them, and reports and stores their results.
class TestPass {
 public:
  TestPass(const CampaignOptions& options, const Site& site)
      : options_(options),
        site_(site),
        check_time_(TimeOfChecks(options)),
        check_(site, campaign_) {}

  // Returns the exit code, or nothing if the grader gets other results.
  absl::StatusOr<std::optional<int>> RunAndReport(bool is_repeat) {
    unsetenv(kUnfinishedStage);
    RETURN_IF_ERROR(Plan());
    if (!is_repeat) Print(RemarksOfBuild(campaign_, site_));
    RETURN_IF_ERROR(PrepareLaunches());
    ASSIGN_OR_RETURN(ReportFiles files, ReportFiles::Open(options_));
    if (guided_steps_.has_value()) {
      RunGuided(*guided_steps_);
    } else {
      RunSelectedTests();
    }
    if (guided_steps_.has_value() && was_interrupted_early()) {
      Print("The test was interrupted before it had a result.\n");
      return ExitCodeOf(outcome_.results);
    }
    Evaluate();
    CheckAt(CheckTime::kBeforeResults);
    if (check_.differs()) return std::nullopt;

    if (site_.IsStudents() && ExitCodeOf(outcome_.results) == kPassed)
      outcome_.earlier_stages = RunEarlierStages(outcome_.whole, campaign_, site_, catalog_);
    RememberRuns();
    if (!was_interrupted_early()) RememberMistakes();
    const TestOutput output = {options_, site_, catalog_, costs_, campaign_, outcome_};
    output.PrintResults();
    CheckAt(CheckTime::kAfterResults);
    if (check_.differs()) return std::nullopt;

    const Run* const shown = outcome_.shown();
    if (NeedsSanitizer(outcome_.results, shown)) RequestSanitizer(outcome_.results, *shown);
    RETURN_IF_ERROR(files.Write(outcome_.results, catalog_.stages, nullptr));
    if (options_.coverage) {
      const absl::Status printed = PrintCoverage(site_, catalog_, campaign_, outcome_.results);
      if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
      RETURN_IF_ERROR(printed);
    }
    output.PrintEnd();
    return outcome_.ExitCode();
  }

 private:
  bool checks_grader() const { return check_time_ != CheckTime::kNever && !options_.isolated; }

  // Such a pass has nothing that could replace the last report.
  bool was_interrupted_early() const {
    return outcome_.results.interrupted_by != 0 && outcome_.results.failed_tests() == 0;
  }

  absl::Status Plan() {
    ASSIGN_OR_RETURN(campaign_, MakeCampaign("test", options_));
    ASSIGN_OR_RETURN(catalog_, LoadCatalog(site_));
    ASSIGN_OR_RETURN(costs_, LoadCosts(site_));
    if (options_.failed) {
      ASSIGN_OR_RETURN(campaign_.tests, SelectAll(catalog_.TestsAndStepChecks(), options_.names));
      RETURN_IF_ERROR(ReadLastRuns(site_).SelectFailed(options_, &campaign_));
    } else {
      ASSIGN_OR_RETURN(campaign_.tests, SelectInCatalog(catalog_, options_.names));
    }
    if (site_.IsStudents() && WantsGuidedSteps(options_)) {
      ASSIGN_OR_RETURN(guided_steps_, GuidedSteps::Find(site_, catalog_, options_.names));
    }
    campaign_.Follow(catalog_);
    campaign_.prints_table = !HasShortOutput(options_);
    campaign_.stops_at_failure = options_.fail_fast;
    campaign_.stops_early = !WantsAllSeeds(options_) && !options_.failed;
    campaign_.needs_all_reports = WritesReports(options_) || options_.coverage;
    campaign_.on_answer = [this](const Job& job, const tests::Answer& answer) {
      if (checks_grader()) check_.Note(job, answer);
    };
    return absl::OkStatus();
  }

  absl::Status PrepareLaunches() {
    if (options_.isolated) {
      ASSIGN_OR_RETURN(isolations_, IsolateOwnServers(site_, ProgramsOf(campaign_.tests)));
    }
    for (const auto& [program, isolation] : isolations_)
      campaign_.launches[program] = JudgeOf(site_, program, isolation);
    return options_.coverage ? PrepareCoverage(site_, &campaign_) : absl::OkStatus();
  }

  void RunSelectedTests() {
    Campaign watched = campaign_;
    FloodWatch flood(costs_);
    if (MaySkipTests(options_)) {
      watched.go_on = [&flood] { return !flood.has_flood(); };
      watched.on_answer = [&](const Job& job, const tests::Answer& answer) {
        flood.Note(answer.run);
        campaign_.on_answer(job, answer);
      };
    }
    if (check_time_ == CheckTime::kBeforeResults && checks_grader()) {
      watched.may_print = [this] {
        check_.CheckEarly();
        return !check_.differs();
      };
    }
    outcome_.results = RunCampaign(watched, site_);
    outcome_.has_flood = flood.has_flood();
    outcome_.was_cut_short = WasCutShort(watched, outcome_.results);
  }

  void RunGuided(const GuidedSteps& guided_steps) {
    if (!StopsAtStep(guided_steps)) {
      campaign_.tests = SimplestFirst(campaign_.tests, costs_);
      StoppedRuns runs = RunWholeStages(campaign_, site_);
      outcome_.results = std::move(runs.results);
      if (runs.stopped_by.has_value()) StopAt(guided_steps.WholeStageOf(runs.stopped_by->stage));
    }
    outcome_.was_cut_short =
        outcome_.position.has_value() || WasCutShort(campaign_, outcome_.results);
  }

  void StopAt(const GuidedStep& position) {
    outcome_.position = position;
    outcome_.news = {.furthest = position};
    if (HasMemory(position.stage))
      outcome_.news =
          PassedSteps(site_, position.stage, FilesOfStage(position.stage)).NewsAt(position);
  }

  // If a step fails, the campaign shrinks to the failed run.
  bool StopsAtStep(const GuidedSteps& guided_steps) {
    std::optional<FailingStep> step = guided_steps.CheckSteps(campaign_, site_);
    if (!step.has_value()) return false;
    std::pair<Job, tests::Answer> answered;
    Campaign repeat = step->repeat;
    repeat.on_answer = [&answered](const Job& job, const tests::Answer& answer) {
      answered = {job, answer};
    };
    NameUnfinishedStage(step->position);
    outcome_.results = RunCampaign(repeat, site_);
    if (!ConfirmFailure(*step, &outcome_.results)) {
      unsetenv(kUnfinishedStage);
      return false;  // the graded tests decide
    }

    campaign_ = std::move(step->repeat);
    // After two different runs, a third one at the grader would decide nothing.
    if (outcome_.results.tests.front().runs.front().LastVerdict() != Verdict::kNondeterministic)
      check_.Note(answered.first, answered.second);
    check_.UpholdUnrepeatableFailure();
    StopAt(step->position);
    failing_step_ = step->step;
    // A crash names its own line, and a step that has passed names the changes. Neither needs more.
    const bool has_crashed = outcome_.results.tests.front().Count(Verdict::kCrash) > 0;
    if (step->position.checked == 0 && !has_crashed && !outcome_.news.has_passed_before)
      outcome_.earlier_step = FindEarlierFailure(step->position.stage, campaign_, site_, catalog_);
    return true;
  }

  void Evaluate() {
    if (!outcome_.was_cut_short && !options_.failed)
      outcome_.whole = WholeStages(catalog_, campaign_);
    outcome_.scores = ScoresOf(outcome_.whole, catalog_, outcome_.results);
    std::vector<Test> order = SimplestFirst(catalog_.RunnableTests(), costs_);
    order.insert(order.begin(), catalog_.step_checks.begin(), catalog_.step_checks.end());
    outcome_.causes = OrderedCauses(outcome_.results, outcome_.scores, order);
    if (failing_step_.has_value()) {
      std::erase_if(outcome_.causes, [this](const Cause& cause) {
        const bool ends_run = cause.tests.front().losses > 0;
        return !ends_run && MayAwaitLaterStep(cause.first(), *outcome_.position);
      });
    }
    Run* const shown = const_cast<Run*>(outcome_.shown());  // it is in our results
    if (shown == nullptr) return;
    outcome_.story = CompleteReport(campaign_, site_, shown);
    if (!failing_step_.has_value()) return;
    const GuidedStep& position = *outcome_.position;
    const Texts files = FilesOfStage(position.stage);
    const StepProgress progress = ProgressAt(site_, position, CodeOfStage(position.stage), files);
    outcome_.advice = AdviceFor(*failing_step_, position.stage, progress, *shown, files, site_);
  }

  // A failing step shows no points, so it only needs to know that the grader sees its failure, too.
  void CheckAt(CheckTime time) {
    if (time != check_time_) return;
    if (outcome_.position.has_value()) check_.ForgetPassingRuns();
    if (checks_grader()) check_.Check(outcome_.shown());
  }

  const std::string& ProgramOfStage(const std::string& stage) const {
    return std::ranges::find(catalog_.stages, stage, &Stage::name)->program;
  }

  std::string CodeOfStage(const std::string& stage) const {
    return DigestOfCode(LabOf(catalog_.labs, ProgramOfStage(stage)));
  }

  Texts FilesOfStage(const std::string& stage) const {
    return FilesOfLab(site_.root, catalog_.labs, ProgramOfStage(stage));
  }

  // False if the tool was started without the launcher.
  bool HasMemory(const std::string& stage) const { return !CodeOfStage(stage).empty(); }

  void RememberSteps(const GuidedStep& position) const {
    if (!HasMemory(position.stage)) return;
    const Texts files = FilesOfStage(position.stage);
    RememberProgress(site_, position, CodeOfStage(position.stage), files);
    PassedSteps(site_, position.stage, files).Remember(position);
  }

  // A new guided test, or a pass of the whole stage, outdates the stage's position and its failed step checks.
  void ForgetSteps(const std::string& stage, LastRuns* last) const {
    std::erase_if(last->rungs, [&](const ReachedStep& it) { return it.rung.stage == stage; });
    for (const Test& check : catalog_.step_checks) {
      if (check.stage != stage) continue;
      std::erase_if(last->failures, [&](const FailedSeeds& it) { return it.test == check.name; });
    }
  }

  void RememberRuns() {
    LastRuns last = ReadLastRuns(site_);
    if (outcome_.position.has_value()) {
      const GuidedStep& position = *outcome_.position;
      ForgetSteps(position.stage, &last);
      last.rungs.push_back({outcome_.news.furthest, CodeOfStage(position.stage)});
      RememberSteps(position);
    }
    for (const StageScore& score : outcome_.scores.stages) {
      const std::string& stage = score.stage.name;
      if (guided_steps_.has_value() || score.points == score.possible) ForgetSteps(stage, &last);
      if (guided_steps_.has_value()) RememberSteps(guided_steps_->WholeStageOf(stage));
      std::erase_if(last.stages, [&](const TestedStage& old) { return old.name == stage; });
      const int64_t seeds = campaign_.is_planned ? 0 : std::ssize(outcome_.results.seeds);
      last.stages.push_back({stage, ShownPoints(score), score.possible, seeds, CodeOfStage(stage)});
    }
    last.Add(outcome_.results, outcome_.shown());
    if (outcome_.earlier_stages.stopped_by.has_value())
      last.Add(outcome_.earlier_stages.results, /*shown=*/nullptr);
    WriteLastRuns(site_, last);
    const std::vector<Test>& related = options_.failed ? catalog_.tests : campaign_.tests;
    outcome_.has_other_failures = std::ranges::any_of(last.failures, [&](const FailedSeeds& it) {
      return std::ranges::count(related, it.test, &Test::name) > 0;
    });
  }

  void RememberMistakes() const {
    std::vector<ListedMistake> mistakes;
    for (const Cause& cause : outcome_.causes) {
      const Run& run = cause.first();
      const Test& test = std::ranges::find(cause.tests, &run, &Cause::In::first)->test->test;
      const Lab& lab = LabOf(catalog_.labs, test.program);
      mistakes.push_back({.title = MistakeTitle(outcome_.results, outcome_.scores, cause),
                          .lab = lab.folder,
                          .code = DigestOfCode(lab),
                          .run = run});
    }
    WriteLastMistakes(site_, mistakes);
  }

  const CampaignOptions& options_;
  const Site& site_;
  const CheckTime check_time_;
  Catalog catalog_;
  std::vector<UsualCost> costs_;
  Campaign campaign_;
  std::optional<GuidedSteps> guided_steps_;
  std::optional<PageStep> failing_step_;
  std::map<std::string, Isolation> isolations_;  // by program
  GraderCheck check_;
  TestOutcome outcome_;
};

}  // namespace

absl::StatusOr<int> TestCommand(const CampaignOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(std::optional<int> code,
                   TestPass(options, site).RunAndReport(/*is_repeat=*/false));
  if (code.has_value()) return *code;
  CampaignOptions as_grader = options;
  as_grader.isolated = true;
  ASSIGN_OR_RETURN(code, TestPass(as_grader, site).RunAndReport(/*is_repeat=*/true));
  return code.value_or(kFault);
}

}  // namespace runner
