// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/stage_runs.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/reports/review.h"
#include "grading/rounds.h"
#include "grading/run_findings.h"
#include "grading/submissions/crypto.h"
#include "runner/campaign.h"
#include "runner/seed_plan.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::StatusOr<std::vector<uint64_t>> SeedsFor(const GradingPlan& plan, const Stage& stage) {
  const auto chosen = std::ranges::find(plan.seeds, stage.name, &StageSeeds::stage);
  if (chosen == plan.seeds.end()) return absl::InternalError(stage.name + " has no seeds.");
  ASSIGN_OR_RETURN(std::vector<uint64_t> seeds, ParseSeedsOrPlan(chosen->seeds));
  if (chosen->key.empty()) return seeds;
  // The key is read only now, after the process that read the submission's archive has ended.
  ASSIGN_OR_RETURN(const auto key, ReadKeyFile(chosen->key));
  if (chosen->seeds == kPlannedSeeds) return DerivePlannedSeeds(chosen->KeyFrom(key));
  return DeriveSeeds(chosen->KeyFrom(key), static_cast<int>(seeds.size()));
}

void AddRuns(const Results& all, const Rounds& rounds, StoredResult* result) {
  const std::string stage = result->stage();
  Results& results = result->runs;
  results.real_seconds = all.real_seconds;
  std::ranges::copy_if(all.tests, std::back_inserter(results.tests),
                       [&](const TestResult& it) { return it.test.stage == stage; });
  std::vector<std::string> dropped;
  for (const TestResult& test : results.tests) {
    if (std::ranges::count(rounds.dropped(), test.test.name) > 0) dropped.push_back(test.test.name);
  }
  if (!dropped.empty()) {
    Finding note = {Finding::Severity::kNote, "stopped-early",
                    "These failed with each of their first seeds and were not run further: "};
    for (const std::string& test : dropped) {
      note.AppendTestName(test);
      note.text += test == dropped.back() ? "." : ", ";
    }
    result->findings.push_back(std::move(note));
  }
  if (!rounds.out_of_time(stage).empty()) {
    result->findings.push_back({Finding::Severity::kWarning, "budget", rounds.out_of_time(stage)});
  }
  AddRemarks(results, &result->findings);
  BoundTexts(&results);
}

absl::Status RunBuilt(const GradingPlan& plan, const LabBuilds& builds, const Site& site,
                      OpenResults* open) {
  Campaign campaign = {.command = "grade",
                       .strategy = plan.strategy,
                       .countings = plan.countings,
                       .warned_stages = plan.warned_stages,
                       .jobs_now = plan.jobs,
                       .deadline = plan.budget.deadline(),
                       .seed_plan = plan.catalog.seed_plan};
  for (const auto& [program, built] : builds) {
    for (const auto& [stage, build] : built.stages) {
      if (!open->contains(stage)) continue;
      StoredResult& result = open->at(stage);
      result.build = build.outcome;
      for (const Finding& finding : build.findings) {
        const bool is_new = std::ranges::count(result.findings, finding.text, &Finding::text) == 0;
        if (is_new) result.findings.push_back(finding);
      }
      if (!build.outcome.ok || !built.isolation.has_value()) continue;
      campaign.launches[program] = JudgeOf(site, program, *built.isolation);
    }
  }
  if (campaign.launches.empty()) return absl::OkStatus();
  std::ranges::copy_if(plan.catalog.tests, std::back_inserter(campaign.tests), [&](const Test& it) {
    return open->contains(it.stage) && open->at(it.stage).build.ok;
  });
  for (const Test& test : campaign.tests) {
    if (!ArePlanned(open->at(test.stage).runs.seeds)) campaign.seed_plan.erase(test.name);
  }
  Rounds::Seeds seeds;
  for (const auto& [stage, result] : *open) seeds[stage] = result.runs.seeds;
  const absl::Time start = absl::Now();
  Rounds rounds(std::move(campaign), std::move(seeds), plan.budget, site, plan.on_run);
  RETURN_IF_ERROR(rounds.Run());
  const Results all = {.tests = rounds.TakeResults(),
                       .real_seconds = absl::ToDoubleSeconds(absl::Now() - start)};
  for (auto& [stage, result] : *open) {
    if (result.build.ok) AddRuns(all, rounds, &result);
  }
  return absl::OkStatus();
}

}  // namespace

void BeginResult(const GradingPlan& plan, const Stage& stage, StoredResult* result) {
  result->run = 0;
  result->judge = plan.judges.at(stage.name);
  result->graded = absl::ToUnixSeconds(absl::Now());
  result->framework = plan.framework;
  result->compiler = plan.compiler;
  result->raft.clear();
  if (RunsOnRaft(plan.catalog)) result->raft = plan.reference_raft ? "reference" : "own";
  result->races = std::ranges::count(plan.warned_stages, stage.name) > 0 ? "warning" : "rule";
  result->build = {};
  result->runs = {.command = "grade", .strategy = plan.strategy};
  result->score = {.stage = stage, .way = ScoringPolicyOf(plan.countings, stage.name)};
}

absl::Status PlanRuns(const GradingPlan& plan, const Site& site, StoredResult* result) {
  ASSIGN_OR_RETURN(const auto seeds, SeedsFor(plan, result->score.stage));
  result->runs.seeds = seeds;
  const bool is_on_reference = !SourceSetOfStage(plan, result->score.stage, site).unseen.empty();
  std::string runs = absl::StrCat(plan.compiler, "\n", CompilerOptions(), "\n",
                                  is_on_reference ? "reference\n" : "", plan.strategy, "\n",
                                  absl::StrJoin(seeds, " "));
  if (result->score.way != ScoringPolicy::kStrict)
    absl::StrAppend(&runs, "\n", ScoringPolicyName(result->score.way));
  if (result->races == "rule") absl::StrAppend(&runs, "\nraces");
  // The same files are graded anew when a review flag about them has come or gone.
  for (const Finding& finding : result->findings) {
    if (RequiresReview(finding))
      absl::StrAppend(&runs, "\n", finding.kind, " ", std::string(SeverityName(finding.severity)));
  }
  result->plan = Sha256Hex(runs);
  return absl::OkStatus();
}

bool HasAllTests(const StoredResult& result, const std::vector<Test>& tests) {
  return std::ranges::all_of(tests, [&](const Test& test) {
    return test.stage != result.stage() ||
           std::ranges::count(result.score.tests, test.name, &TestScore::test) > 0;
  });
}

StageScore ScoreOfRuns(const GradingPlan& plan, const Stage& stage,
                       const std::vector<TestResult>& ran) {
  std::vector<TestResult> all = ran;
  std::set<std::string> not_run;
  for (const Test& test : plan.catalog.tests) {
    if (std::ranges::any_of(ran, [&](const auto& result) { return result.test == test; })) continue;
    Run run;
    run.test = test.name;
    run.verdict = Verdict::kContract;
    all.push_back({.test = test, .runs = {std::move(run)}});
    not_run.insert(test.name);
  }
  const ScoreSheet sheet = MakeScoreSheet({stage}, plan.catalog.tests, all, plan.countings);
  StageScore score = sheet.stages.empty() ? StageScore{.stage = stage} : sheet.stages.front();
  for (TestScore& test : score.tests) {
    if (not_run.contains(test.test)) test.tally = {};
  }
  return score;
}

absl::StatusOr<LabBuilds> BuildLabs(const GradingPlan& plan, const Submission& submission,
                                    const std::string& folder, const Site& site,
                                    const Sandbox& sandbox, const OpenResults& open) {
  std::map<std::string, std::vector<Stage>> by_program;
  for (const Stage& stage : plan.catalog.stages) {
    if (open.contains(stage.name)) by_program[stage.program].push_back(stage);
  }
  LabBuilds builds;
  for (const auto& [program, stages] : by_program) {
    ASSIGN_OR_RETURN(auto built, BuildLab(plan, stages, submission, folder, site, sandbox));
    builds.emplace(program, std::move(built));
  }
  return builds;
}

absl::Status RunTests(const GradingPlan& plan, const LabBuilds& builds, const Site& site,
                      OpenResults* open) {
  RETURN_IF_ERROR(RunBuilt(plan, builds, site, open));
  for (auto& [stage, result] : *open) {
    result.score = ScoreOfRuns(plan, result.score.stage, result.runs.tests);
    AddOpenPoints({.stages = {result.score}}, result.runs, &result.findings);
    plan.on_score(result.score);
  }
  return absl::OkStatus();
}

}  // namespace grading
