// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_one.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/reports/grade_view.h"
#include "grading/rounds.h"
#include "grading/run_findings.h"
#include "grading/stage_build.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/machine_faults.h"
#include "grading/term/arrival_set.h"
#include "grading/term/stages.h"
#include "grading/term/store.h"
#include "runner/campaign.h"
#include "runner/system/files.h"

namespace grading {
namespace {

absl::StatusOr<std::vector<uint64_t>> SeedsFor(const GradingPlan& plan, const Stage& stage) {
  if (plan.key_file.empty()) return plan.seeds;
  // The key is read only now, after the process that read the submission's archive has ended.
  const auto key = ReadKeyFile(plan.key_file);
  if (!key.ok()) return key.status();
  return DeriveSeeds(SeedKey(plan, *key, stage.name), plan.seed_count);
}

// A test that could not run gives 0 of its points, because the submission caused the problem.
ScoreSheet SheetOf(const GradingPlan& plan, const std::vector<TestResult>& ran) {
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
  ScoreSheet sheet = MakeScoreSheet(plan.catalog.stages, plan.catalog.tests, all, plan.countings);
  for (StageScore& stage : sheet.stages) {
    for (TestScore& test : stage.tests) {
      if (not_run.contains(test.test)) test.tally = {};
    }
  }
  return sheet;
}

std::vector<Stage> StagesOf(const GradingPlan& plan, const SubmissionPath& from) {
  std::vector<Stage> stages = plan.catalog.stages;
  std::erase_if(stages, [&](const Stage& it) {
    return !from.stages.empty() && std::ranges::count(from.stages, it.name) == 0;
  });
  return stages;
}

// The result of the stage before any file is read.
Grade PlannedResult(const GradingPlan& plan, const SubmissionPath& from, const Arrival& git,
                    const Stage& stage) {
  const std::string& assignment = plan.catalog.stages.back().name;
  Grade grade;
  grade.submission = from.name;
  grade.source = from.path;
  grade.owners = from.owners;
  grade.has_namesake = from.has_namesake;
  grade.framework = plan.framework;
  grade.compiler = plan.compiler;
  if (RunsOnRaft(plan.catalog)) {
    grade.raft = plan.reference_raft ? "reference" : "own";
  }
  grade.origins = {{.stage = stage.name,
                    .judge = plan.judges.at(stage.program),
                    .graded = absl::ToUnixSeconds(absl::Now()),
                    .handed_in = from.handed_in,
                    .submission = from.name,
                    .assignment = assignment,
                    .late = from.late,
                    .arrivals = {ArrivalOf(from, git, assignment)}}};
  grade.results.command = "grade";
  grade.results.strategy = plan.strategy;
  return grade;
}

bool IsSkeleton(const Lab& lab, const Stage& stage, const Submission& submission) {
  int own = 0;
  for (const TakenFile& file : submission.files) {
    if (!file.path.starts_with(lab.folder + "/")) continue;
    if (FirstNeed(lab, file.path) > StageNumber(lab, stage.name)) continue;
    if (!submission.untouched.contains(file.path)) return false;
    ++own;
  }
  return own > 0;
}

// Adds the files and the findings of the submission that concern the stage.
void AddIntake(const GradingPlan& plan, const Stage& stage, const Submission& submission,
               const Site& site, Grade* result) {
  const Sdk sdk = SdkOfStage(plan, stage, site);
  std::ranges::copy_if(submission.files, std::back_inserter(result->files),
                       [&](const TakenFile& file) { return IsStudents(sdk, file.path); });
  result->digest = submission.digest;
  result->findings = submission.findings;
  const bool is_whole = std::ranges::count(OnlyStage(*result, stage.name).findings,
                                           Finding::Severity::kError, &Finding::severity) == 0;
  if (is_whole && IsSkeleton(LabOf(plan.catalog.labs, stage.program), stage, submission)) {
    result->findings.push_back({Finding::Severity::kWarning, kSkeleton,
                                "The files equal the skeleton. Were the wrong files handed in?"});
  }
  *result = OnlyStage(*result, stage.name);
  std::string runs = absl::StrCat(plan.compiler, "\n", CompilerOptions(), "\n",
                                  sdk.unseen.empty() ? "" : "reference\n", plan.strategy, "\n",
                                  absl::StrJoin(result->results.seeds, " "));
  const Way way = WayOf(plan.countings, stage.name);
  if (way != Way::kStrict) absl::StrAppend(&runs, "\n", WayName(way));
  if (plan.catalog.course.race_is_rule) absl::StrAppend(&runs, "\nraces");
  // The same files are graded anew when a doubt about them has come or gone.
  for (const Finding& finding : result->findings) {
    if (AsksForALook(finding)) absl::StrAppend(&runs, "\n", finding.text);
  }
  Origin& origin = result->origins[0];
  origin.files = DigestOf(result->files);
  origin.arrivals[0].has_our_solution = plan.our_solutions.IsMostlyIn(stage.name, submission.code);
  origin.plan = Sha256Hex(runs);
}

// A course may take back a test that it had dropped.
bool HasAllTests(const Grade& result, const std::vector<Test>& tests) {
  const StageScore& score = result.sheet.stages[0];
  return std::ranges::all_of(tests, [&](const Test& test) {
    return test.stage != score.stage.name ||
           std::ranges::count(score.tests, test.name, &TestScore::test) > 0;
  });
}

// With the reference's Raft, the same upload has fewer files than with its own.
bool HasSameUpload(const Grade& a, const Grade& b) {
  if (a.origins[0].stage != b.origins[0].stage || a.sheet.stages[0].possible == 0) return false;
  if (a.origins[0].files == b.origins[0].files) return true;
  const auto is_within = [](const Grade& part, const Grade& whole) {
    return part.raft == "reference" && whole.raft == "own" && !part.files.empty() &&
           std::ranges::all_of(part.files, [&](const TakenFile& file) {
             return std::ranges::count(whole.files, file) > 0;
           });
  };
  return is_within(a, b) || is_within(b, a);
}

// The next grading tries again if the machine or the framework may have cost points.
bool MayEndBetter(const Grade& result) {
  if (result.results.faulty_tests() > 0) return true;
  if (std::ranges::any_of(result.results.tests, HasLostByTheClock)) return true;
  const std::string& output = result.build.output;
  // Without an error, the compiler has met a limit, and the machine may have been slow.
  return !result.build.ok && !output.empty() &&
         (BlamesTheMachine(output) || output.find("error") == output.npos);
}

// Adds the stored arrivals of its files to a new result. Returns true if its runs would end as
// before. Then `result` is the stored one, with today's facts about its senders.
bool Reuse(const std::vector<Grade>& stored, const std::vector<Test>& tests, Grade* result) {
  const Origin& now = result->origins[0];
  const Grade* same = nullptr;
  for (const Grade& old : stored) {
    if (!HasSameUpload(old, *result)) continue;
    KeepArrivals(old, result);
    if (old.origins[0].files == now.files) same = &old;
  }
  if (same == nullptr || same->origins[0].judge != now.judge || same->origins[0].plan != now.plan ||
      !HasAllTests(*same, tests) || MayEndBetter(*same)) {
    return false;
  }
  Grade kept = *same;
  kept.origins[0].arrivals = now.arrivals;
  kept.source = result->source;
  kept.owners = result->owners;
  kept.has_namesake = result->has_namesake;
  *result = std::move(kept);
  return true;
}

// The results that need runs, by stage.
using OpenResults = std::map<std::string, Grade>;

void AddRuns(const Results& all, const Rounds& rounds, Grade* result) {
  const std::string stage = result->origins[0].stage;
  Results& results = result->results;
  results.real_seconds = all.real_seconds;
  std::ranges::copy_if(all.tests, std::back_inserter(results.tests),
                       [&](const TestResult& it) { return it.test.stage == stage; });
  std::vector<std::string> dropped;
  for (const TestResult& test : results.tests) {
    if (std::ranges::count(rounds.dropped(), test.test.name) > 0) dropped.push_back(test.test.name);
  }
  if (!dropped.empty()) {
    result->findings.push_back(
        {Finding::Severity::kNote, "stopped-early",
         absl::StrCat("These failed with each of their first seeds and were not run further: ",
                      absl::StrJoin(dropped, ", "), ".")});
  }
  if (!rounds.out_of_time().empty()) {
    result->findings.push_back({Finding::Severity::kWarning, "budget", rounds.out_of_time()});
  }
  AddRemarks(results, &result->findings);
  BoundTexts(&results);
}

// The submission without files that have no effect. So a stray file does not make it another one.
Submission Without(Submission submission, const std::set<std::string>& unused) {
  std::erase_if(submission.files, [&](const TakenFile& it) { return unused.contains(it.path); });
  submission.digest = DigestOf(submission.files);
  return submission;
}

// The builds for the open results, by test program.
using LabBuilds = std::map<std::string, LabBuild>;

absl::StatusOr<LabBuilds> BuildLabs(const GradingPlan& plan, const Submission& submission,
                                    const std::string& folder, const Site& site,
                                    const Sandbox& sandbox, const OpenResults& open) {
  std::map<std::string, std::vector<Stage>> by_program;
  for (const Stage& stage : plan.catalog.stages) {
    if (open.contains(stage.name)) by_program[stage.program].push_back(stage);
  }
  LabBuilds builds;
  for (const auto& [program, stages] : by_program) {
    auto built = BuildLab(plan, stages, submission, folder, site, sandbox);
    if (!built.ok()) return built.status();
    builds.emplace(program, *std::move(built));
  }
  return builds;
}

absl::Status RunTests(const GradingPlan& plan, const LabBuilds& builds, const Site& site,
                      const std::function<void(int, int)>& on_run, OpenResults* open) {
  Campaign campaign;
  for (const auto& [program, built] : builds) {
    for (const auto& [stage, build] : built.stages) {
      if (!open->contains(stage)) continue;
      Grade& result = open->at(stage);
      result.build = build.outcome;
      result.findings.insert(result.findings.end(), build.findings.begin(), build.findings.end());
      if (!build.outcome.ok || !built.isolation.has_value()) continue;
      campaign.launches[program] = JudgeOf(site, program, *built.isolation);
    }
  }
  if (campaign.launches.empty()) return absl::OkStatus();
  campaign.command = "grade";
  std::ranges::copy_if(plan.catalog.tests, std::back_inserter(campaign.tests), [&](const Test& it) {
    return open->contains(it.stage) && open->at(it.stage).build.ok;
  });
  Rounds::Seeds seeds;
  for (const auto& [stage, result] : *open) seeds[stage] = result.results.seeds;
  campaign.strategy = plan.strategy;
  campaign.countings = plan.countings;
  campaign.is_for_class = true;
  campaign.race_is_rule = plan.catalog.course.race_is_rule;
  campaign.jobs = plan.jobs;
  const absl::Time start = absl::Now();
  Rounds rounds(std::move(campaign), std::move(seeds), plan.budget, site, on_run);
  if (absl::Status status = rounds.Run(); !status.ok()) return status;
  const Results all = {.tests = rounds.TakeResults(),
                       .real_seconds = absl::ToDoubleSeconds(absl::Now() - start)};
  for (auto& [stage, result] : *open) {
    if (result.build.ok) AddRuns(all, rounds, &result);
  }
  return absl::OkStatus();
}

}  // namespace

std::string SeedKey(const GradingPlan& plan, const std::string& course_key,
                    const std::string& stage) {
  return plan.early_stages.contains(stage) ? course_key : StageKey(course_key, stage);
}

bool RunsOnRaft(const Catalog& catalog) {
  return std::ranges::any_of(catalog.stages, [&](const Stage& stage) {
    return !LabOf(catalog.labs, stage.program).manifest.builds_on.empty();
  });
}

absl::StatusOr<bool> GradeSubmission(const GradingPlan& plan, const SubmissionPath& from,
                                     const std::string& out_dir, const Site& site,
                                     const Sandbox& sandbox,
                                     const std::function<void(int done, int left)>& on_run) {
  const auto scratch = ScratchFolder::Make();
  if (!scratch.ok()) return scratch.status();
  const auto submission = TakeSubmission(from, plan.editable, sandbox, scratch->path());
  if (absl::IsNotFound(submission.status()) && !from.git.commit.empty()) return false;
  if (!submission.ok()) return submission.status();
  const std::vector<Stage> stages = StagesOf(plan, from);
  const auto stored = ReadResults(out_dir, from.name);
  if (!stored.ok()) return stored.status();
  for (const Grade& old : *stored) {
    const bool is_asked = std::ranges::count(stages, old.origins[0].stage, &Stage::name);
    if (is_asked && old.sheet.stages[0].possible == 0) RemoveResult(out_dir, old);
  }
  absl::Status status;
  OpenResults open;
  const auto reuse_or_open = [&](const Stage& stage, const Submission& files) {
    const auto seeds = SeedsFor(plan, stage);
    if (!seeds.ok()) return status.Update(seeds.status());
    Grade result = PlannedResult(plan, from, files.git, stage);
    result.results.seeds = *seeds;
    AddIntake(plan, stage, files, site, &result);
    open.erase(stage.name);
    if (!Reuse(*stored, plan.catalog.tests, &result)) {
      open[stage.name] = std::move(result);
    } else if (std::ranges::count(*stored, result) == 0) {
      status.Update(WriteResult(out_dir, result, ""));
    }
  };
  for (const Stage& stage : stages) reuse_or_open(stage, *submission);
  auto builds = BuildLabs(plan, *submission, scratch->path(), site, sandbox, open);
  if (!builds.ok()) return builds.status();
  for (const Stage& stage : plan.catalog.stages) {
    const std::map<std::string, StudentBuild>& built = (*builds)[stage.program].stages;
    const auto build = built.find(stage.name);
    if (build == built.end() || build->second.unused.empty()) continue;
    reuse_or_open(stage, Without(*submission, build->second.unused));
  }
  status.Update(RunTests(plan, *builds, site, on_run, &open));
  for (auto& [stage, result] : open) {
    if (!status.ok()) break;
    result.sheet = SheetOf(plan, result.results.tests);
    AddOpenPoints(result.sheet, result.results, &result.findings);
    status = WriteResult(out_dir, OnlyStage(result, stage), scratch->path());
    for (const Grade& old : *stored) {
      const bool has_other_home = old.origins[0].files != result.origins[0].files;
      if (status.ok() && has_other_home && HasSameUpload(old, result)) RemoveResult(out_dir, old);
    }
  }
  if (!status.ok()) return status;
  return !open.empty();
}

absl::Status WriteFault(const GradingPlan& plan, const SubmissionPath& from, const std::string& why,
                        const std::string& out_dir) {
  absl::Status status;
  for (const Stage& stage : StagesOf(plan, from)) {
    Grade result = PlannedResult(plan, from, {}, stage);
    result.results.fault = why;
    result.findings.push_back({Finding::Severity::kError, "framework-fault",
                               absl::StrCat("The framework could not grade this: ", why,
                                            " No points are lost by it; type the command again.")});
    result.sheet = SheetOf(plan, {});
    for (StageScore& score : result.sheet.stages) {
      score.possible = 0;
      for (TestScore& test : score.tests) test.graded = false;
    }
    status.Update(WriteResult(out_dir, OnlyStage(result, stage.name), ""));
  }
  return status;
}

}  // namespace grading
