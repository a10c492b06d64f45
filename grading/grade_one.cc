// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_one.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/reports/grade_view.h"
#include "grading/rounds.h"
#include "grading/run_findings.h"
#include "grading/stage_build.h"
#include "grading/students/owners.h"
#include "grading/submissions/crypto.h"
#include "grading/term/stages.h"
#include "grading/term/store.h"
#include "runner/campaign.h"
#include "runner/system/files.h"

namespace grading {
namespace {

absl::StatusOr<std::vector<uint64_t>> SeedsFor(const GradingPlan& plan) {
  if (plan.key_file.empty()) return plan.seeds;
  // The key is read only now, after the process that read the submission's archive has ended.
  const auto key = ReadKeyFile(plan.key_file);
  if (!key.ok()) return key.status();
  return DeriveSeeds(*key, plan.seed_count);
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
  ScoreSheet sheet =
      MakeScoreSheet(plan.catalog.stages, plan.catalog.tests, all, plan.strict_stages);
  for (StageScore& stage : sheet.stages) {
    for (TestScore& test : stage.tests) {
      if (not_run.contains(test.test)) test.tally = {};
    }
  }
  return sheet;
}

// The result of the stage before any file is read.
Grade PlannedResult(const GradingPlan& plan, const SubmissionPath& from, const Stage& stage) {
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
                    .assignment = plan.catalog.stages.back().name,
                    .late = from.late}};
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
  if (!plan.strict_stages.contains(stage.name)) absl::StrAppend(&runs, "\n", kByMistake);
  // The same files are graded anew when a doubt about them has come or gone.
  for (const Finding& finding : result->findings) {
    if (AsksForALook(finding)) absl::StrAppend(&runs, "\n", finding.text);
  }
  Origin& origin = result->origins[0];
  origin.files = DigestOf(result->files);
  origin.plan = Sha256Hex(runs);
  // The platform's word counts before the time of a commit, which a student can set.
  if (origin.handed_in != 0 || origin.late) return;
  const Lab& lab = LabOf(plan.catalog.labs, stage.program);
  for (const TakenFile& file : result->files) {
    if (FirstNeed(lab, file.path) > StageNumber(lab, stage.name)) continue;
    origin.handed_in = std::max(origin.handed_in, submission.committed.at(file.path));
  }
}

// Files that come again keep their first arrival. Only the platform can correct it, with facts about
// the same assignment or with facts that were missing.
void KeepArrival(const Grade& stored, const SubmissionPath& from, Grade* result) {
  const Origin& old = stored.origins[0];
  Origin& now = result->origins[0];
  const bool is_same_assignment = old.assignment == now.assignment;
  const bool takes_time = from.handed_in != 0
                              ? is_same_assignment || old.handed_in == 0
                              : is_same_assignment && old.handed_in == 0 && !old.late;
  if (!takes_time) now.handed_in = old.handed_in;
  now.late = old.late && (now.late || !is_same_assignment);
  now.assignment = std::min(old.assignment, now.assignment);
  const auto has_address = [](const Grade& grade) {
    return std::ranges::any_of(SendersOf(grade.owners),
                               [](const Student& it) { return !it.email.empty(); });
  };
  if (has_address(stored) && !(is_same_assignment && has_address(*result))) {
    result->owners = stored.owners;
  }
  result->has_namesake |= stored.has_namesake;
}

// Is this an earlier command again, after a later one has graded other files?
bool IsRepeated(const Grade& same, const Grade& newest, const Grade& result) {
  const auto command = [](const Grade& it) {
    return std::tie(it.source, it.origins[0].assignment);
  };
  return command(same) == command(result) && command(newest) != command(result);
}

// A course may take back a test that it had dropped.
bool HasAllTests(const Grade& result, const std::vector<Test>& tests) {
  const StageScore& score = result.sheet.stages[0];
  return std::ranges::all_of(tests, [&](const Test& test) {
    return test.stage != score.stage.name ||
           std::ranges::count(score.tests, test.name, &TestScore::test) > 0;
  });
}

// Compares a new result with those that are stored for its submission. Returns true if its runs
// would end as before. Then `result` is the stored one, with today's facts about its senders.
bool Reuse(const std::vector<Grade>& stored, const SubmissionPath& from,
           const std::vector<Test>& tests, Grade* result) {
  Origin& now = result->origins[0];
  const Grade* same = nullptr;
  const Grade* newest = nullptr;  // with other files
  for (const Grade& old : stored) {
    const Origin& origin = old.origins[0];
    if (origin.stage != now.stage || old.sheet.stages[0].possible == 0) continue;
    if (origin.files == now.files) {
      same = &old;
    } else if (newest == nullptr || origin.graded > newest->origins[0].graded) {
      newest = &old;
    }
  }
  // `graded` gives the order of the submissions that have no time.
  const int64_t newest_time = newest == nullptr ? 0 : newest->origins[0].graded;
  now.graded = std::max(now.graded, newest_time + 1);
  if (same == nullptr) return false;
  const Origin& old = same->origins[0];
  const bool is_reused =
      old.judge == now.judge && old.plan == now.plan && HasAllTests(*same, tests);
  const bool is_last = newest == nullptr || old.graded > newest_time;
  if (is_last ? is_reused : IsRepeated(*same, *newest, *result)) now.graded = old.graded;
  KeepArrival(*same, from, result);
  if (!is_reused) return false;
  Grade kept = *same;
  kept.origins = result->origins;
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
  campaign.seeds = open->begin()->second.results.seeds;
  campaign.strategy = plan.strategy;
  campaign.strict_stages = plan.strict_stages;
  campaign.jobs = plan.jobs;
  const absl::Time start = absl::Now();
  Rounds rounds(std::move(campaign), plan.budget, site, on_run);
  if (absl::Status status = rounds.Run(); !status.ok()) return status;
  const Results all = {.tests = rounds.TakeResults(),
                       .real_seconds = absl::ToDoubleSeconds(absl::Now() - start)};
  for (auto& [stage, result] : *open) {
    if (result.build.ok) AddRuns(all, rounds, &result);
  }
  return absl::OkStatus();
}

}  // namespace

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
  if (!submission.ok()) return submission.status();
  const auto seeds = SeedsFor(plan);
  if (!seeds.ok()) return seeds.status();
  const auto stored = ReadResults(out_dir, from.name);
  if (!stored.ok()) return stored.status();
  for (const Grade& old : *stored) {
    const bool is_asked =
        std::ranges::count(plan.catalog.stages, old.origins[0].stage, &Stage::name);
    if (is_asked && old.sheet.stages[0].possible == 0) RemoveResult(out_dir, old);
  }
  absl::Status status;
  OpenResults open;
  const auto reuse_or_open = [&](const Stage& stage, const Submission& files) {
    Grade result = PlannedResult(plan, from, stage);
    result.results.seeds = *seeds;
    AddIntake(plan, stage, files, site, &result);
    open.erase(stage.name);
    if (!Reuse(*stored, from, plan.catalog.tests, &result)) {
      open[stage.name] = std::move(result);
    } else if (std::ranges::count(*stored, result) == 0) {
      status.Update(WriteResult(out_dir, result, ""));
    }
  };
  for (const Stage& stage : plan.catalog.stages) reuse_or_open(stage, *submission);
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
  }
  if (!status.ok()) return status;
  return !open.empty();
}

absl::Status WriteFault(const GradingPlan& plan, const SubmissionPath& from, const std::string& why,
                        const std::string& out_dir) {
  absl::Status status;
  for (const Stage& stage : plan.catalog.stages) {
    Grade result = PlannedResult(plan, from, stage);
    ++result.origins[0].graded;  // after every result that this command has written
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
