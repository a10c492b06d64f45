// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/upload_checks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "grading/reports/review.h"
#include "grading/students/owners.h"

namespace grading {
namespace {

bool WasGradedFor(const Receipt& receipt, const std::string& stage,
                  const Assignments& assignments) {
  return std::ranges::any_of(
      receipt.stages, [&](const std::string& it) { return assignments.AreJoined(it, stage); });
}

bool IsPackedFor(const Receipt& receipt, const std::string& stage, const Assignments& assignments) {
  return std::ranges::any_of(receipt.packed_for, [&](const std::string& packed) {
    const bool is_earlier = assignments.PlaceOf(stage) < assignments.PlaceOf(packed);
    return assignments.AreJoined(stage, packed) ||
           (is_earlier && WasGradedFor(receipt, packed, assignments));
  });
}

}  // namespace

std::string IdOfUpload(const StoredResult& result, const Receipt& receipt) {
  if (receipt.rank || !receipt.ref.empty()) return "";
  if (IsFromCanvas(result.owners))
    return receipt.number ? absl::StrCat(result.submission, " ", *receipt.number) : "";
  // Moodle numbers its students anew for each assignment, and Gradescope numbers the uploads.
  const auto is_from_moodle = [](const Student& it) { return !ParticipantNumber(it.id).empty(); };
  if (std::ranges::any_of(SendersOf(result.owners), is_from_moodle)) return result.submission;
  return GradescopesName(result.submission);
}

std::vector<PlatformUpload> UploadsIn(const std::vector<StoredResult>& results,
                                      const Assignments& assignments) {
  std::vector<PlatformUpload> uploads;
  for (const StoredResult& result : results) {
    for (Receipt receipt : result.receipts) {
      assignments.Label(&receipt);
      const std::string id = IdOfUpload(result, receipt);
      if (!id.empty()) uploads.push_back({id, receipt.assignment});
    }
  }
  return uploads;
}

std::optional<Notice> QuestionAssignment(const Choice& choice,
                                         const std::vector<PlatformUpload>& uploads,
                                         const Assignments& assignments) {
  const Receipt& receipt = choice.receipt;
  const std::string& stage = choice.result->stage();
  const std::string own = assignments.Of(stage).name;
  if (!receipt.packed_for.empty()) {
    if (IsPackedFor(receipt, stage, assignments)) return std::nullopt;
    const std::string& packed = receipt.packed_for.back();
    return Notice{Finding::Severity::kWarning, kOtherAssignment, packed,
                  absl::StrCat("The upload was packed for ", assignments.Of(packed).name,
                               ", but was graded for ", own, ".")};
  }
  const std::string id = IdOfUpload(*choice.result, receipt);
  for (const PlatformUpload& other : uploads) {
    if (other.id != id || WasGradedFor(receipt, other.stage, assignments)) continue;
    return Notice{Finding::Severity::kWarning, kTwoAssignments, other.stage,
                  absl::StrCat("The same upload was graded for ", own, " and for ",
                               assignments.Of(other.stage).name, ".")};
  }
  return std::nullopt;
}

}  // namespace grading
