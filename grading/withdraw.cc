// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/withdraw.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/regrade.h"
#include "grading/stage_build.h"
#include "grading/term/store.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// A build leaves out the files that have no effect, so a result may have fewer files than its upload.
bool HasFilesOf(const Submission& taken, const StoredResult& result) {
  const auto has_all = [&](const Submission& form) {
    return std::ranges::all_of(
        result.files, [&](const TakenFile& it) { return std::ranges::count(form.files, it) > 0; });
  };
  return has_all(taken) || has_all(taken.AsWritten());
}

bool IsOfSameCommand(const Receipt& stored, const Receipt& wanted) {
  return stored.stages == wanted.stages && stored.ref == wanted.ref;
}

// One grading of a repository may store several commits. Those that an earlier grading has seen stay.
std::set<std::string> CommitsSeenEarlier(const std::vector<StoredResult>& results,
                                         const Receipt& wanted) {
  std::set<std::string> commits;
  for (const StoredResult& result : results) {
    for (const Receipt& it : result.receipts) {
      if (it.is_withdrawn || it.commit == wanted.commit || !IsOfSameCommand(it, wanted)) continue;
      for (const Commit& commit : it.history) commits.insert(commit.id);
    }
  }
  return commits;
}

// `wanted` is the receipt that a grading would leave today. Moodle's times come with its worksheet, which
// the command may lack.
bool IsSameUpload(const Receipt& stored, const Receipt& wanted, bool has_owners) {
  const bool has_same_time = stored.time == wanted.time || (has_owners && !wanted.time);
  return has_same_time && stored.number == wanted.number;
}

// Returns false if no stored receipt is of this upload.
absl::StatusOr<bool> WithdrawSubmission(const GradingPlan& plan, const SubmissionPath& from,
                                        const std::string& out_dir, const Site& site,
                                        const Sandbox& sandbox) {
  ASSIGN_OR_RETURN(std::vector<StoredResult> results, ReadResults(out_dir, from.name));
  if (results.empty()) return false;
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  ASSIGN_OR_RETURN(const Submission taken, TakeForPlan(plan, from, site, sandbox, scratch.path()));
  const Receipt wanted = ReceiptOf(from, taken.git, plan.catalog.stages);
  const std::set<std::string> kept_commits = CommitsSeenEarlier(results, wanted);
  bool has_found = false;
  for (StoredResult& result : results) {
    bool is_affected = false;
    for (Receipt& receipt : result.receipts) {
      const bool is_of_download =
          wanted.ref.empty()
              ? HasFilesOf(taken, result) && IsSameUpload(receipt, wanted, !result.owners.empty())
              : !kept_commits.contains(receipt.commit);
      if (is_of_download && IsOfSameCommand(receipt, wanted))
        receipt.is_withdrawn = is_affected = true;
    }
    if (is_affected) RETURN_IF_ERROR(WriteResult(out_dir, result, ""));
    has_found |= is_affected;
  }
  return has_found;
}

}  // namespace

absl::StatusOr<std::vector<SubmissionPath>> Withdraw(const GradingPlan& plan,
                                                     const std::vector<SubmissionPath>& submissions,
                                                     const std::string& out_dir, const Site& site,
                                                     const Sandbox& sandbox) {
  const auto is_stored = [&](const SubmissionPath& it) { return IsStored(it, out_dir); };
  if (std::ranges::any_of(submissions, is_stored)) {
    return absl::InvalidArgumentError(
        "--withdraw takes the download that was graded, not the folder received/.");
  }
  std::vector<SubmissionPath> withdrawn;
  for (const SubmissionPath& from : submissions) {
    ASSIGN_OR_RETURN(const bool was_graded, WithdrawSubmission(plan, from, out_dir, site, sandbox));
    if (was_graded) withdrawn.push_back(from);
  }
  if (!withdrawn.empty()) return withdrawn;
  const std::string stages = absl::StrJoin(
      plan.catalog.stages, ",", [](std::string* text, const Stage& it) { *text += it.name; });
  return absl::InvalidArgumentError(absl::StrCat(
      "nothing is withdrawn, because these submissions were never graded with --stages ", stages,
      "; repeat the mistaken command exactly, and add --withdraw."));
}

}  // namespace grading
