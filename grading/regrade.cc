// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/regrade.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "grading/gradebook/store/store.h"
#include "grading/reports/review.h"
#include "grading/stage_runs.h"
#include "grading/students/owners.h"
#include "grading/tables/folders.h"
#include "runner/documents/submit_note.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Will the build or the runs make this finding again, if it still holds?
bool IsOfGrading(const Finding& finding) {
  static const auto* const kinds = new std::set<std::string>{
      "build",           "later-stage",     "suspicious",       "stopped-early",
      "budget",          "unusual",         "refused-call",     "open-points",
      "framework-fault", "lost-by-refusal", kWithoutAssertions, kAssertionsUnchecked,
      kStaleAssertion};
  return kinds->contains(finding.kind);
}

// The stored result before its new runs.
absl::StatusOr<StoredResult> Reopened(const GradingPlan& plan, const Stage& stage, const Site& site,
                                      StoredResult result) {
  std::erase_if(result.findings, IsOfGrading);
  if (result.compiler != plan.compiler) {
    std::erase_if(result.findings, [](const Finding& it) { return it.kind == kOtherCompiler; });
  }
  // On the reference's Raft, the student's own Raft is no part of the version.
  const SourceSet source_set = SourceSetOfStage(plan, stage, site);
  const auto is_not_used = [&](const TakenFile& file) {
    return IsInReference(source_set, file.path);
  };
  if (!source_set.unseen.empty() && std::erase_if(result.files, is_not_used) > 0) {
    result.digest = DigestOf(result.files);
  }
  BeginResult(plan, stage, &result);
  RETURN_IF_ERROR(PlanRuns(plan, site, &result));
  return result;
}

// The digests of today's plan that a stored run of this version may have. A digest covers the review flags of the intake.
// Those of the linker follow them among the findings, and nothing shows where they begin.
absl::StatusOr<std::set<std::string>> EqualPlans(const GradingPlan& plan, const Site& site,
                                                 StoredResult reopened) {
  std::set<std::string> digests = {reopened.plan};
  std::erase_if(reopened.findings, [](const Finding& it) { return !RequiresReview(it); });
  while (!reopened.findings.empty()) {
    reopened.findings.pop_back();
    RETURN_IF_ERROR(PlanRuns(plan, site, &reopened));
    digests.insert(reopened.plan);
  }
  return digests;
}

// Says why the taken files cannot stand for the stored version. Empty if they can.
std::string WhyNotGradable(const GradingPlan& plan, const StoredResult& stored,
                           const StoredResult& reopened, const Submission& taken) {
  const auto is_taken = [&](const TakenFile& it) {
    return std::ranges::count(taken.files, it) > 0;
  };
  if (!std::ranges::all_of(reopened.files, is_taken)) return "its files are missing or changed";
  const Lab& lab = LabOf(plan.catalog.labs, reopened.score.stage.program);
  const bool needs_own_raft = !plan.reference_raft && !lab.manifest.builds_on.empty();
  if (needs_own_raft && stored.raft == "reference") return "it was stored without its Raft";
  const bool is_complete = IsComplete(taken.files, plan.editable, stored.stage());
  return stored.build.ok && !is_complete ? "the current lab needs additional files" : "";
}

// The results of the submission, without those that another name has replaced. A new grading would
// make such a result the last one again, and so bring back a team's earlier members.
absl::StatusOr<std::vector<StoredResult>> ReadCurrentResults(const std::string& out_dir,
                                                             const std::string& name) {
  const std::string at_gradescope = GradescopesName(name);
  std::vector<StoredResult> related;
  ASSIGN_OR_RETURN(const auto names, StoredNames(out_dir));
  for (const std::string& other : names) {
    const bool is_renamed = !at_gradescope.empty() && GradescopesName(other) == at_gradescope;
    if (other != name && !is_renamed) continue;
    ASSIGN_OR_RETURN(const auto results, ReadResults(out_dir, other));
    related.insert(related.end(), results.begin(), results.end());
  }
  std::vector<StoredResult> current;
  for (const StoredResult* result : CurrentResults(related)) {
    if (result->submission == name) current.push_back(*result);
  }
  return current;
}

// The outdated results of one set of files. They need only one build.
struct OutdatedVersion {
  std::map<std::string, const StoredResult*> stored;  // by stage
  OpenResults open;
};

class Regrade {
 public:
  Regrade(GradingPlan plan, const std::string& out_dir, const Site& site, const Sandbox& sandbox,
          Remarks* remarks)
      : plan_(std::move(plan)),
        out_dir_(out_dir),
        site_(site),
        sandbox_(sandbox),
        remarks_(remarks) {}

  absl::StatusOr<bool> Run(const std::string& name) {
    ASSIGN_OR_RETURN(const auto results, ReadCurrentResults(out_dir_, name));
    ASSIGN_OR_RETURN(const auto runs, ReadRuns(out_dir_, name));
    std::map<std::string, OutdatedVersion> versions;  // by digest
    bool has_run = false;
    for (const StoredResult& stored : results) {
      const auto stage = std::ranges::find(plan_.catalog.stages, stored.stage(), &Stage::name);
      if (stage == plan_.catalog.stages.end() || stored.files.empty()) continue;
      ASSIGN_OR_RETURN(StoredResult reopened, Reopened(plan_, *stage, site_, stored));
      ASSIGN_OR_RETURN(const auto plans, EqualPlans(plan_, site_, reopened));
      const auto is_current = [&](const StoredResult& it) {
        return it.judge == reopened.judge && plans.contains(it.plan) &&
               HasAllTests(it, plan_.catalog.tests);
      };
      // This entry vouches for the run too, in case the one that has brought it is withdrawn.
      if (is_current(stored)) {
        RETURN_IF_ERROR(Record(stored, stored, ""));
        continue;
      }
      const auto earlier = std::ranges::find_if(runs, [&](const StoredResult& it) {
        return it.stage() == stage->name && it.digest == reopened.digest && is_current(it);
      });
      if (earlier != runs.end()) {
        RETURN_IF_ERROR(Record(stored, *earlier, ""));
        plan_.on_score(earlier->score);
        has_run = true;
        continue;
      }
      versions[stored.digest].stored[stage->name] = &stored;
      versions[stored.digest].open[stage->name] = std::move(reopened);
    }
    for (auto& [digest, version] : versions) {
      RETURN_IF_ERROR(GradeVersion(&version));
      has_run |= !version.open.empty();
      plan_.budget.start = absl::Now();  // each version was a submission of its own
    }
    return has_run;
  }

 private:
  absl::Status GradeVersion(OutdatedVersion* version) {
    ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
    const StoredResult& first = *version->stored.begin()->second;
    const SubmissionPath from = {first.submission, FolderOf(out_dir_, first) + "/files"};
    absl::StatusOr<Submission> taken = Submission();
    ASSIGN_OR_RETURN(const bool has_files, PathExists(from.path));
    if (has_files) taken = TakeForPlan(plan_, from, site_, sandbox_, scratch.path());
    if (!taken.ok()) return taken.status();
    for (const auto& [stage, stored] : version->stored) {
      const std::string why =
          WhyNotGradable(plan_, *stored, version->open.at(stage), taken->AsWritten());
      if (why.empty()) continue;
      version->open.erase(stage);
      remarks_->push_back(absl::StrCat(FolderOf(out_dir_, *stored),
                                       " is not graded again, because ", why,
                                       ". Grade the download that has this version."));
    }
    ASSIGN_OR_RETURN(const auto builds,
                     BuildLabs(plan_, *taken, scratch.path(), site_, sandbox_, version->open));
    absl::Status status = RunTests(plan_, builds, site_, &version->open);
    for (auto& [stage, result] : version->open) {
      const std::string& files = builds.at(result.score.stage.program).folder;
      if (status.ok()) status = Record(*version->stored.at(stage), result, files);
    }
    return status;
  }

  // `files` is the folder that has the result's files.
  absl::Status Record(const StoredResult& stored, StoredResult run, const std::string& files) {
    run.source.clear();
    run.owners.clear();
    run.has_namesake = false;
    run.receipts.clear();
    if (run.digest == stored.digest) return RecordResult(out_dir_, plan_.entry, run, {}, "");
    // Versions that differed only in their Raft become one.
    return RecordResult(out_dir_, plan_.entry, run, {stored.digest}, files);
  }

  GradingPlan plan_;
  const std::string& out_dir_;
  const Site& site_;
  const Sandbox& sandbox_;
  Remarks* remarks_;
};

}  // namespace

SubmissionPath StoredSubmission(const std::string& name, const std::string& out_dir) {
  return {name, std::filesystem::absolute(ReceivedFolder(out_dir)) / name};
}

bool IsStored(const SubmissionPath& from, const std::string& out_dir) {
  const std::string path = StoredSubmission(from.name, out_dir).path;
  // Only the part of a plan may spell the folder in another way than its maker did.
  return from.path == path || AreSameFile(from.path, path).value_or(false);
}

absl::StatusOr<std::vector<SubmissionPath>> StoredSubmissionsAt(const std::string& path,
                                                                const std::string& out_dir) {
  ASSIGN_OR_RETURN(const auto names, StoredNames(out_dir));
  ASSIGN_OR_RETURN(const bool wants_all, AreSameFile(path, ReceivedFolder(out_dir)));
  std::vector<SubmissionPath> found;
  for (const std::string& name : names) {
    SubmissionPath stored = StoredSubmission(name, out_dir);
    ASSIGN_OR_RETURN(const bool is_wanted, wants_all ? true : AreSameFile(path, stored.path));
    if (is_wanted) found.push_back(std::move(stored));
  }
  return found;
}

absl::StatusOr<bool> RegradeStored(const GradingPlan& plan, const std::string& name,
                                   const std::string& out_dir, const Site& site,
                                   const Sandbox& sandbox, Remarks* remarks) {
  return Regrade(plan, out_dir, site, sandbox, remarks).Run(name);
}

}  // namespace grading
