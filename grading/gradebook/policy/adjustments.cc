// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/adjustments.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/cell_points.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"

namespace grading {
namespace {

using Kind = PolicyRow::Kind;

// More points than this suggest "80" in place of "set 80".
constexpr double kImplausiblePoints = 125;

// ---- Does a row still fit? ----

Notice OtherFilesCount(const PolicyRow& rule, const StoredResult* counted) {
  return {Finding::Severity::kWarning, kOldDecision, rule.Key(),
          absl::StrCat(rule.place, " was written for other files of ", rule.stage,
                       ". Remove the row, or write ", FilesWord(counted).substr(0, 12),
                       " into its column \"files\", or else at its end.")};
}

// The row keeps its effect, because it may be meant for the new work too, as after cheating.
Notice WorkHasArrived(const PolicyRow& rule, const CountedVersion& version) {
  Notice notice = OtherFilesCount(rule, &version.result);
  const std::string days = version.free_days > 0
                               ? absl::StrCat(" (free days used: ", Number(version.free_days), ")")
                               : "";
  notice.text = absl::StrCat(
      rule.place, " was written when ", rule.stage, " was missing, and still sets its score to ",
      Number(rule.number), ", although work has arrived since", days,
      ". To count that work, remove the row. To keep the score, write ",
      FilesWord(&version.result).substr(0, 12), " into its column \"files\", or else at its end.");
  return notice;
}

// Returns false if the row was written for other files than those that count.
bool CheckFiles(const PolicyRow& rule, StageGrade* stage, Ledger* ledger) {
  if (!rule.is_decision()) return true;
  const StoredResult* counted = stage->result();
  if (rule.files.empty()) {
    // Only "set" says something about a stage without files. Other rows wait for them.
    if (counted != nullptr || rule.kind == Kind::kSet)
      ledger->RecordFiles(rule, FilesWord(counted));
    return true;
  }
  if (counted == nullptr || rule.IsAbout(counted)) return true;
  if (rule.admits_files) return false;  // they compete, but another version is better
  const bool was_missing = rule.kind == PolicyRow::Kind::kSet && rule.IsAbout(nullptr);
  stage->notices.push_back(was_missing ? WorkHasArrived(rule, *stage->version)
                                       : OtherFilesCount(rule, counted));
  return false;
}

// The basis that the writer of a new row has seen. The weights may have changed since the last
// report, and an export that only reads records no row.
Basis SeenBasis(const StoredResult& version, const Grade* last_report) {
  if (last_report == nullptr) return BasisOf(version.score);
  const Origin* origin = OriginOf(*last_report, version.stage());
  const StageScore* score = StageOf(*last_report, version.stage());
  if (origin == nullptr || score == nullptr) return BasisOf(version.score);
  const bool shows_version = origin->files == version.digest && score->possible > 0;
  return BasisOf(shows_version ? *score : version.score);
}

Notice OtherResultsCount(const PolicyRow& rule, const Basis& then, const Basis& now) {
  const std::string change =
      Number(then.points) == Number(now.points)
          ? absl::StrCat(" was written when other tests of ", rule.stage, " lost points. ")
          : absl::StrCat(" was written when the tests gave ", Number(then.points), " points in ",
                         rule.stage, ", and now they give ", Number(now.points), ". ");
  // An "ok" changes no points. It only stops covering the review flags, which then ask for a review.
  if (rule.kind == Kind::kAccept) {
    return {
        .kind = "old-review",
        .text = absl::StrCat(rule.place, change, "So it no longer marks the grade as reviewed.")};
  }
  return {Finding::Severity::kWarning, kOldDecision, absl::StrCat(rule.Key(), " ", now.points),
          absl::StrCat(rule.place, change, "Remove the row, or change its comment to confirm it.")};
}

// Returns false if the tests gave something else when the row was written. Points by hand often make
// up for a wrong test, and would be given twice after its repair.
bool CheckBasis(const PolicyRow& rule, const StudentFacts& facts, StageGrade* stage,
                Ledger* ledger) {
  // A penalty in percent makes up for nothing, and follows the new points by itself.
  if (rule.kind == Kind::kAddPercent && rule.number < 0) return true;
  std::vector<const StoredResult*> versions;
  if (stage->result() != nullptr) versions.push_back(stage->result());
  // A row for everybody has no files, so it would not notice that another version counts now.
  for (const StoredResult& it : facts.results) {
    const bool is_of_stage = it.stage() == rule.stage && !it.is_fault();
    if (is_of_stage && rule.who.empty()) versions.push_back(&it);
  }
  bool fits = true;
  for (const StoredResult* version : versions) {
    const Basis then = ledger->BasisFor(rule, *version, SeenBasis(*version, facts.last_report));
    const Basis now = BasisOf(version->score);
    if (then == now) continue;
    if (fits) stage->notices.push_back(OtherResultsCount(rule, then, now));
    fits = false;
  }
  return fits;
}

void QuestionHighPoints(StageGrade* stage) {
  const StageScore& score = stage->score;
  if (score.points <= kImplausiblePoints) return;
  stage->notices.push_back({Finding::Severity::kWarning, kImplausible, Number(score.points),
                            absl::StrCat(stage->name(), " has ", Number(score.points),
                                         " of 100 points. In adjustments.csv, \"80\" adds points, "
                                         "and \"set 80\" replaces them.")});
}

// A time may let another version count. That needs no review if the row's writer knew that version.
bool WasKnownToWriter(const PolicyRow& rule, const Choice& choice, const StudentFacts& facts,
                      const Ledger& ledger) {
  const auto dated = std::ranges::find_if(facts.results, [&](const StoredResult& it) {
    return it.stage() == rule.stage && rule.IsAbout(&it);
  });
  if (dated == facts.results.end()) return false;
  if (ledger.HasBasis(rule, *choice.result)) return true;
  // A row that names its files has no record, so only the order of the versions can tell.
  const std::optional<int64_t> number = dated->receipts.front().number;
  if (number && choice.receipt.number) return choice.receipt.number < number;
  return choice.result->graded <= dated->graded;
}

void CheckWrittenTime(const PolicyRow& rule, const Choice& choice, const StudentFacts& facts,
                      const LatePolicyOfStudent& terms, StageGrade* stage, ClassCount* count) {
  if (!terms.deadlines.contains(rule.stage)) {
    count->remarks.insert(rule.RemarkOnIt(
        absl::StrCat(rule.place, " costs nothing, because ", rule.stage, " has no deadline.")));
  }
  const auto found = choice.written.find(&rule);
  if (found == choice.written.end()) {
    count->remarks.insert(rule.NotUsed("another row replaces it, or its files are not there"));
  } else if (rule.files.empty()) {
    count->ledger.RecordFiles(rule, found->second);
    for (const StoredResult& it : facts.results) {
      if (it.stage() == rule.stage && FilesWord(&it) != found->second)
        count->ledger.BasisFor(rule, it, BasisOf(it.score));
    }
  }
  const bool has_own_time = std::ranges::any_of(
      choice.written, [&](const auto& it) { return it.second == FilesWord(choice.result); });
  if (!has_own_time && !rule.files.empty() &&
      !WasKnownToWriter(rule, choice, facts, count->ledger)) {
    stage->notices.push_back(OtherFilesCount(rule, choice.result));
  }
}

}  // namespace

void CheckWrittenTimes(const std::vector<Choice>& choices, const StudentFacts& facts,
                       const LatePolicyOfStudent& terms, StudentGrade* grade, ClassCount* count) {
  for (const PolicyRow* rule : terms.handed_in) {
    const auto choice = std::ranges::find(choices, rule->stage,
                                          [](const Choice& it) { return it.result->stage(); });
    if (choice == choices.end()) {
      count->remarks.insert(
          rule->NotUsed(absl::StrCat(rule->who, " has no submission of ", rule->stage)));
    } else if (!choice->result->is_fault()) {
      CheckWrittenTime(*rule, *choice, facts, terms, grade->Find(rule->stage), count);
    }
  }
}

void CheckAdjustments(const StudentFacts& facts, StudentGrade* grade, ClassCount* count) {
  for (const PolicyRow* rule : facts.rules) {
    if (!rule->is_adjustment()) continue;
    StageGrade* const stage = grade->Find(rule->stage);
    const std::optional<std::string> why =
        WhyAdjustmentIsUnused(*rule, stage == nullptr ? nullptr : stage->result(), stage != nullptr,
                              count->graded.contains(rule->stage));
    if (why && !why->empty()) count->remarks.insert(rule->NotUsed(*why));
    if (why || stage == nullptr) continue;
    // A row that is older than the stage's first grading waits for the files.
    if (count->graded.contains(rule->stage)) {
      if (!CheckFiles(*rule, stage, &count->ledger)) continue;
      if (!CheckBasis(*rule, facts, stage, &count->ledger)) continue;
    }
    if (rule->is_review()) stage->reviews.push_back(rule);
  }
  for (StageGrade& stage : grade->stages) QuestionHighPoints(&stage);
}

void Settle(StudentGrade* grade, Ledger* ledger) {
  for (StageGrade& stage : grade->stages) {
    std::vector<ReviewFlag> doubts;
    for (const Notice& it : stage.notices) {
      if (RequiresReview({it.severity, it.kind})) doubts.push_back({it.kind, it.facts});
    }
    const bool has_unclear_row = std::ranges::count(doubts, kUnclearRow, &ReviewFlag::kind) > 0;
    for (const PolicyRow* review : stage.reviews) {
      const bool covers = !stage.version || ledger->Covers(*review, stage.result()->digest, doubts);
      // A "set" may itself be the unclear row, so only an "ok" can accept such a row.
      stage.is_settled |= covers && (!has_unclear_row || review->kind == Kind::kAccept);
    }
  }
}

}  // namespace grading
