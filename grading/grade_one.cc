// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_one.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/gradebook/store/store.h"
#include "grading/migrations/old_releases.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/stage_runs.h"
#include "grading/submissions/compile/machine_faults.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

std::vector<Stage> StagesOf(const GradingPlan& plan, const SubmissionPath& from) {
  std::vector<Stage> stages = plan.catalog.stages;
  std::erase_if(stages, [&](const Stage& it) {
    return !from.stages.empty() && std::ranges::count(from.stages, it.name) == 0;
  });
  return stages;
}

// The result of the stage before any file is read.
StoredResult PlannedResult(const GradingPlan& plan, const SubmissionPath& from,
                           const ChosenCommit& git, const Stage& stage) {
  StoredResult result = {.submission = from.name,
                         .source = from.path,
                         .owners = from.owners,
                         .has_namesake = from.has_namesake,
                         .receipts = {ReceiptOf(from, git, plan.catalog.stages)}};
  BeginResult(plan, stage, &result);
  return result;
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
               const Site& site, StoredResult* result) {
  result->files = FilesOfLab(submission, SourceSetOfStage(plan, stage, site));
  result->digest = DigestOf(result->files);
  result->findings = FindingsOfStage(submission.findings, stage.name);
  const bool is_whole =
      std::ranges::count(result->findings, Finding::Severity::kError, &Finding::severity) == 0;
  if (is_whole && IsSkeleton(LabOf(plan.catalog.labs, stage.program), stage, submission)) {
    result->findings.push_back({Finding::Severity::kWarning, kSkeleton,
                                "The files equal the skeleton. Were the wrong files submitted?"});
  }
  result->receipts.front().has_our_solution =
      plan.our_solutions.IsMostlyIn(stage.name, submission.code);
  // A repository serves for several assignments, whatever note it may contain.
  if (submission.git.commit.empty()) result->receipts.front().packed_for = submission.note.stages;
  for (const auto& [file, chosen, stages] : submission.documents) {
    if (std::ranges::count(stages, stage.name) == 0) continue;
    Receipt& receipt = result->receipts.front();
    receipt.documents.push_back(file);
    if (!chosen.is_tie) continue;
    receipt.doubts.push_back(
        {Finding::Severity::kWarning, kAmbiguous,
         absl::StrCat("Several files could be ", file.name, ": ", chosen.remarks.front())});
  }
}

// With the reference's Raft, the same upload has fewer files than with its own.
bool HasSameUpload(const StoredResult& stored, const StoredResult& result) {
  if (stored.stage() != result.stage()) return false;
  const auto is_within = [](const StoredResult& part, const StoredResult& whole) {
    if (part.raft != "reference" || whole.raft != "own") return false;
    return !part.files.empty() && std::ranges::all_of(part.files, [&](const TakenFile& file) {
      return std::ranges::count(whole.files, file) > 0;
    });
  };
  return is_within(stored, result) || is_within(result, stored);
}

// The next grading tries again if the machine or the framework may have cost points.
bool MayEndBetter(const StoredResult& result) {
  if (result.runs.faulty_tests() > 0) return true;
  if (std::ranges::any_of(result.runs.tests, HasLostByTheClock)) return true;
  const auto lacks_runs = [](const TestResult& test) { return test.missing > 0; };
  if (std::ranges::any_of(result.runs.tests, lacks_runs)) return true;
  if (std::ranges::count(result.findings, kAssertionsUnchecked, &Finding::kind) > 0) return true;
  const BuildOutcome& build = result.build;
  return !build.ok && (build.was_stopped || BlamesTheMachine(build.output));
}

// Equal plans have the same kinds of review flags in the same order, but today's upload may have other details.
void UpdateReviewFlags(const StoredResult& today, StoredResult* kept) {
  auto next = kept->findings.begin();
  for (const Finding& flag : today.findings) {
    if (!RequiresReview(flag)) continue;
    next = std::find_if(next, kept->findings.end(), RequiresReview);
    if (next == kept->findings.end()) return;
    if (next->kind == flag.kind) next->text = flag.text;
    ++next;
  }
}

// Gives the result a stored run that would end the same, if there is one.
bool Reuse(const std::vector<StoredResult>& runs, const std::vector<Test>& tests,
           StoredResult* result) {
  const auto same = std::ranges::find_if(runs, [&](const StoredResult& it) {
    if (it.stage() != result->stage() || it.digest != result->digest) return false;
    if (it.judge != result->judge || it.plan != result->plan) return false;
    return HasAllTests(it, tests) && !MayEndBetter(it);
  });
  if (same == runs.end()) return false;
  StoredResult kept = *same;
  UpdateReviewFlags(*result, &kept);
  if (kept.findings != same->findings) kept.run = 0;  // a stored run never changes
  kept.receipts = result->receipts;
  kept.source = result->source;
  kept.owners = result->owners;
  kept.has_namesake = result->has_namesake;
  *result = std::move(kept);
  return true;
}

// If the files as written have failed before, new guesses may repair them. Then no stored result counts
// before the build.
bool MayNeedGuesses(const Submission& submission, const std::vector<StoredResult>& stored,
                    const Stage& stage) {
  return submission.as_written != nullptr && std::ranges::any_of(stored, [&](const auto& old) {
           return old.stage() == stage.name && !old.build.ok;
         });
}

// The submission without files that have no effect. So a stray file does not make it another one.
Submission Without(Submission submission, const std::set<std::string>& unused) {
  std::erase_if(submission.files, [&](const TakenFile& it) { return unused.contains(it.path); });
  submission.digest = DigestOf(submission.files);
  return submission;
}

}  // namespace

bool RunsOnRaft(const Catalog& catalog) {
  return std::ranges::any_of(catalog.stages, [&](const Stage& stage) {
    return !LabOf(catalog.labs, stage.program).manifest.builds_on.empty();
  });
}

absl::StatusOr<bool> GradeSubmission(const GradingPlan& plan, const SubmissionPath& from,
                                     const std::string& out_dir, const Site& site,
                                     const Sandbox& sandbox) {
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  const auto submission = TakeForPlan(plan, from, site, sandbox, scratch.path());
  if (absl::IsNotFound(submission.status()) && !from.git.commit.empty()) return false;
  if (!submission.ok()) return submission.status();
  const std::vector<Stage> stages = StagesOf(plan, from);
  ASSIGN_OR_RETURN(const auto stored, ReadRuns(out_dir, from.name));
  ASSIGN_OR_RETURN(const auto counting, ReadResults(out_dir, from.name));
  // Withdrawn versions are named too, so that the record does not depend on which entries count.
  const auto record = [&](const StoredResult& result, const std::string& files) {
    const SourceSet source_set = SourceSetOfStage(plan, result.score.stage, site);
    const std::string guessed_digest = DigestOf(FilesOfLab(*submission, source_set));
    std::set<std::string> replaces;
    for (const StoredResult& old : stored) {
      if (HasSameUpload(old, result) || IsUploadOfOldIntake(old, result, guessed_digest))
        replaces.insert(old.digest);
    }
    replaces.erase(result.digest);
    return RecordResult(out_dir, plan.entry, result, {replaces.begin(), replaces.end()}, files);
  };
  absl::Status status = WriteDocuments(out_dir, from.name, submission->documents);
  OpenResults open;
  bool has_other_runs = false;
  const auto reuse_or_open = [&](const Stage& stage, const Submission& files, bool needs_build) {
    StoredResult result = PlannedResult(plan, from, files.git, stage);
    AddIntake(plan, stage, files, site, &result);
    status.Update(PlanRuns(plan, site, &result));
    if (!status.ok()) return;
    open.erase(stage.name);
    if (needs_build || !Reuse(stored, plan.catalog.tests, &result)) {
      open[stage.name] = std::move(result);
      return;
    }
    status = record(result, "");
    const auto has_same_runs = [&](const StoredResult& it) {
      return it.digest == result.digest && it.score == result.score && it.runs == result.runs;
    };
    if (std::ranges::any_of(counting, has_same_runs)) return;
    has_other_runs = true;
    plan.on_score(result.score);
  };
  for (const Stage& stage : stages) {
    reuse_or_open(stage, submission->AsWritten(), MayNeedGuesses(*submission, stored, stage));
  }
  ASSIGN_OR_RETURN(auto builds, BuildLabs(plan, *submission, scratch.path(), site, sandbox, open));
  // Only the build knows which files are the solution.
  for (const Stage& stage : stages) {
    if (!open.contains(stage.name)) continue;
    const LabBuild& built = builds.at(stage.program);
    const auto build = built.stages.find(stage.name);
    const auto unused =
        build != built.stages.end() ? build->second.unused : std::set<std::string>();
    reuse_or_open(stage, Without(*built.submission, unused), /*needs_build=*/false);
  }
  status.Update(RunTests(plan, builds, site, &open));
  RETURN_IF_ERROR(status);
  for (const auto& [stage, result] : open)
    RETURN_IF_ERROR(record(result, builds.at(result.score.stage.program).folder));
  return has_other_runs || !open.empty();
}

absl::Status WriteFault(const GradingPlan& plan, const SubmissionPath& from, const std::string& why,
                        const std::string& out_dir) {
  absl::Status status;
  for (const Stage& stage : StagesOf(plan, from)) {
    StoredResult result = PlannedResult(plan, from, {}, stage);
    result.runs.fault = why;
    result.findings.push_back({Finding::Severity::kError, "framework-fault",
                               absl::StrCat("The framework could not grade this: ", why,
                                            " No points are lost; run the command again.")});
    result.score = ScoreOfRuns(plan, stage, {});
    result.score.possible = 0;
    for (TestScore& test : result.score.tests) test.graded = false;
    status.Update(RecordResult(out_dir, plan.entry, result, {}, ""));
  }
  return status;
}

}  // namespace grading
