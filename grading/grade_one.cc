// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_one.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/grading_log.h"
#include "grading/migrations/old_releases.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/stage_runs.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/machine_faults.h"
#include "grading/term/store.h"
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
StoredResult PlannedResult(const GradingPlan& plan, const SubmissionPath& from, const Arrival& git,
                           const Stage& stage) {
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
  result->files = FilesOfLab(submission, SdkOfStage(plan, stage, site));
  result->digest = DigestOf(result->files);
  result->upload_digest = submission.digest;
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
  if (stored.stage() != result.stage() || stored.is_fault()) return false;
  if (stored.digest == result.digest) return true;
  const auto is_within = [](const StoredResult& part, const StoredResult& whole) {
    if (part.raft != "reference" || whole.raft != "own") return false;
    return !part.files.empty() && std::ranges::all_of(part.files, [&](const TakenFile& file) {
      return std::ranges::count(whole.files, file) > 0;
    });
  };
  return is_within(stored, result) || is_within(result, stored);
}

// Up to 0.13, the grader always guessed, and took no file outside of the lab's folder. So the same upload may
// have other files today. `guessed_digest` is the digest that those releases give it before the build.
bool IsUploadOfOldIntake(const StoredResult& stored, const StoredResult& result,
                         const std::string& guessed_digest) {
  if (stored.stage() != result.stage() || stored.is_fault()) return false;
  const bool is_old = !IsReleaseSince(stored.framework, 0, 14);
  // Without such a finding, the old grader has taken the whole upload as it was. A new file is then new work.
  const bool was_changed = std::ranges::any_of(stored.findings, [](const Finding& it) {
    const std::set<std::string> kinds = {"left-out", "too-large", "build-folder", "renamed",
                                         "include"};
    return kinds.contains(it.kind);
  });
  return is_old && was_changed && stored.digest == guessed_digest;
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

// Equal plans have the same kinds of doubts in the same order, but today's upload may have other details.
void UpdateDoubts(const StoredResult& today, StoredResult* kept) {
  auto next = kept->findings.begin();
  for (const Finding& doubt : today.findings) {
    if (!RequiresReview(doubt)) continue;
    next = std::find_if(next, kept->findings.end(), RequiresReview);
    if (next == kept->findings.end()) return;
    if (next->kind == doubt.kind) next->text = doubt.text;
    ++next;
  }
}

// Adds the stored receipts of its files to a new result. Returns true if its runs would end as
// before. Then `result` is the stored one, with today's facts about its senders.
bool Reuse(const std::vector<StoredResult>& stored, const std::vector<Test>& tests,
           StoredResult* result) {
  const StoredResult* same = nullptr;
  for (const StoredResult& old : stored) {
    if (!HasSameUpload(old, *result)) continue;
    KeepReceipts(old, result);
    if (old.digest == result->digest) same = &old;
  }
  if (same == nullptr) return false;
  if (same->judge != result->judge || same->plan != result->plan) return false;
  if (!HasAllTests(*same, tests) || MayEndBetter(*same)) return false;
  StoredResult kept = *same;
  UpdateDoubts(*result, &kept);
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
  ASSIGN_OR_RETURN(const auto stored, ReadResults(out_dir, from.name));
  for (const StoredResult& old : stored) {
    const bool is_asked = std::ranges::count(stages, old.stage(), &Stage::name);
    if (!is_asked || !old.is_fault()) continue;
    RETURN_IF_ERROR(RemoveResult(out_dir, old));
  }
  const auto is_superseded = [&](const StoredResult& old, const StoredResult& result) {
    const Sdk sdk = SdkOfStage(plan, result.score.stage, site);
    return old.digest != result.digest &&
           (HasSameUpload(old, result) ||
            IsUploadOfOldIntake(old, result, DigestOf(FilesOfLab(*submission, sdk))));
  };
  absl::Status status = WriteDocuments(out_dir, from.name, submission->documents);
  const std::string upload = UploadKey(from, *submission);
  OpenResults open;
  OpenResults as_found;  // without the stored receipts
  const auto reuse_or_open = [&](const Stage& stage, const Submission& files, bool needs_build) {
    StoredResult result = PlannedResult(plan, from, files.git, stage);
    AddIntake(plan, stage, files, site, &result);
    status.Update(PlanRuns(plan, site, &result));
    if (!status.ok()) return;
    open.erase(stage.name);
    as_found[stage.name] = result;
    if (needs_build || !Reuse(stored, plan.catalog.tests, &result)) {
      open[stage.name] = std::move(result);
      return;
    }
    status = LogResult(out_dir, from, upload, as_found[stage.name]);
    if (status.ok() && std::ranges::count(stored, result) == 0)
      status = WriteResult(out_dir, result, "");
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
  for (auto& [stage, result] : open) {
    if (status.ok()) status = LogResult(out_dir, from, upload, as_found[stage]);
    if (!status.ok()) break;
    for (const StoredResult& old : stored) {
      if (is_superseded(old, result) && !HasSameUpload(old, result)) KeepReceipts(old, &result);
    }
    status = WriteResult(out_dir, result, builds.at(result.score.stage.program).folder);
    for (const StoredResult& old : stored) {
      if (!is_superseded(old, result)) continue;
      if (status.ok()) status = LogMove(out_dir, old, result.digest);
      if (status.ok()) status = RemoveResult(out_dir, old);
    }
  }
  if (!status.ok()) return status;
  return !open.empty();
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
    status.Update(LogResult(out_dir, from, "", result));
    status.Update(WriteResult(out_dir, result, ""));
  }
  return status;
}

}  // namespace grading
