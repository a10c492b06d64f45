// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/late_checks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/rating.h"
#include "grading/gradebook/upload_checks.h"
#include "grading/reports/review.h"

namespace grading {
namespace {

void Question(const char* kind, const std::string& facts, const std::string& text,
              StageGrade* stage) {
  stage->notices.push_back({Finding::Severity::kWarning, kind, facts, text});
}

bool HasLateReceipt(const StoredResult& result, const Due& due) {
  return std::ranges::any_of(result.receipts,
                             [&](const Receipt& it) { return due.LateDays(it.time) > 0; });
}

// Nothing dates the first collection of plain folders, so it counts as on time. But Moodle and Gradescope accept late
// uploads and know their times, and a better version may have come at any time.
bool MayHaveComeLate(const CountedVersion& version, const std::vector<StoredResult>& results,
                     const Due& due) {
  const StoredResult& counted = version.result;
  const Receipt& receipt = version.receipt;
  // Canvas numbers its uploads, and flags the late ones.
  if (version.time || receipt.number || receipt.rank || receipt.late) return false;
  if (counted.files.empty() || due.LateDays(counted.arrived) == 0) return false;
  if (!IdOfUpload(counted, receipt).empty()) return true;
  return std::ranges::any_of(results, [&](const StoredResult& other) {
    if (other.stage() != counted.stage() || other.is_fault()) return false;
    return other.score.points < counted.score.points;
  });
}

}  // namespace

void QuestionLateness(const std::vector<StoredResult>& results, const LatePolicyOfStudent& terms,
                      StageGrade* stage) {
  const CountedVersion& version = *stage->version;
  const std::string& name = stage->name();
  if (version.result.is_fault()) return;
  if (version.receipt.late && version.time && !stage->deadline) {
    Question(
        kNoLateRule, "deadline",
        absl::StrCat(name, " is late at the platform, but has no deadline here. Add the row \"",
                     name, ",,YYYY-MM-DD HH:MM\" to deadlines.csv."),
        stage);
  }
  Due due = {.deadline = stage->deadline, .grace_seconds = terms.grace_seconds};
  if (terms.last_days.contains(name)) due.last_day = terms.last_days.at(name);
  if (MayHaveComeLate(version, results, due)) {
    Question(kLateWithoutTime, "undated",
             name + " may be late: it was graded after the deadline, and its time is unknown.",
             stage);
  }
  stage->has_late_work = version.late_days > 0 || std::ranges::any_of(results, [&](const auto& it) {
                           const bool could_count =
                               it.stage() == name && it.score.points > version.result.score.points;
                           return could_count && HasLateReceipt(it, due);
                         });
  const bool pays_for_days = version.late_days > version.free_days && !due.IsClosed(version.time);
  if (pays_for_days && !terms.has_percent_a_day) {
    Question(kNoLateRule, "policy",
             name +
                 " is late, but no late policy says what that costs. Add the row \"percent a "
                 "day,,10\" to deadlines.csv, or write 0 to make late days free.",
             stage);
  }
  for (const auto& [about, flag] : terms.doubts) {
    const bool decides =
        about.second.empty() ? pays_for_days : about.second == name && stage->has_late_work;
    if (decides && !flag.empty())
      Question(kUnclearRow, absl::StrCat("late ", version.late_days), flag, stage);
  }
}

}  // namespace grading
