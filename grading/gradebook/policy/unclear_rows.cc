// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/unclear_rows.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/reports/review.h"

namespace grading {
namespace {

// Adds the flag to the stage, or with "" to all stages of the student.
void AddUnclearRow(const std::string& stage, const std::string& facts, const std::string& text,
                   StudentGrade* grade) {
  const Notice notice = {Finding::Severity::kWarning, kUnclearRow, facts, text};
  for (StageGrade& it : grade->stages) {
    if (stage.empty() || it.name() == stage) it.notices.push_back(notice);
  }
  for (Excuse& it : grade->excuses) {
    if (it.stage == stage) it.notices.push_back(notice);
  }
}

// A row for one student may make an exception from a row for a team, or for the class.
bool IsException(const PolicyRow& rule, const PolicyRow& from) {
  return rule.scope > from.scope || rule.reach < from.reach;
}

bool AreContradictory(const PolicyRow& earlier, const PolicyRow& later) {
  using enum PolicyRow::Kind;
  // An excuse holds wherever its row stands.
  if (earlier.kind == kExcuse) return later.changes_points() && !IsException(earlier, later);
  if (IsException(later, earlier)) return false;
  if (later.kind == kExcuse) return earlier.changes_points();
  return earlier.kind == kSet && later.kind == kSet && earlier.number != later.number;
}

// A "set" replaces the rows above it, as the manual says. A repeated row may have been pasted twice.
void RemarkOnPair(const PolicyRow& earlier, const PolicyRow& later, StudentGrade* grade,
                  std::set<Remark>* remarks) {
  if (!earlier.changes_points() || !later.changes_points() || earlier.kind == PolicyRow::Kind::kSet)
    return;
  if (later.kind == PolicyRow::Kind::kSet) {
    if (IsException(later, earlier)) return;
    remarks->insert(earlier.NotUsed(absl::StrCat(later.place, " sets the points afterwards")));
    return;
  }
  const bool is_same = earlier.kind == later.kind && earlier.number == later.number;
  if (!is_same || earlier.comment != later.comment) return;
  const std::string text =
      absl::StrCat(later.place, " repeats ", earlier.place,
                   " for the same student, and both count. Remove one, or change its comment.");
  remarks->insert(NeverPrinted(text));  // the review has the same text
  AddUnclearRow(later.stage, later.Key(), text, grade);
}

// A row for a total applies after those for stages, wherever it stands, and skips excused stages.
void QuestionPair(const PolicyRow* earlier, const PolicyRow* later, StudentGrade* grade,
                  std::set<Remark>* remarks) {
  if (earlier->is_total && !later->is_total) std::swap(earlier, later);
  const bool is_partly_excused = earlier->kind == PolicyRow::Kind::kExcuse &&
                                 earlier->stages_of_row.size() < later->stages_of_row.size();
  if (later->is_total && is_partly_excused) return;
  if (AreContradictory(*earlier, *later))
    return QuestionRivals({earlier, later}, later->stage, grade, remarks);
  RemarkOnPair(*earlier, *later, grade, remarks);
}

}  // namespace

void QuestionRows(const std::vector<const PolicyRow*>& rules, StudentGrade* grade,
                  std::set<Remark>* remarks) {
  std::vector<const PolicyRow*> before;  // the rows of adjustments.csv so far
  for (const PolicyRow* rule : rules) {
    for (const PolicyRow::Unclear& flag : rule->unclear) {
      remarks->insert(PrintedOnce(rule->RemarkOnIt(flag.remark)));
      AddUnclearRow(rule->stage, rule->Key(), flag.text, grade);
    }
    if (!rule->changes_points() && rule->kind != PolicyRow::Kind::kExcuse) continue;
    for (const PolicyRow* earlier : before) {
      if (earlier->stage == rule->stage) QuestionPair(earlier, rule, grade, remarks);
    }
    // A copy would give each later row the same remarks again.
    if (rule->copies == 0) before.push_back(rule);
  }
}

void QuestionRivals(const RivalRows& rows, const std::string& stage, StudentGrade* grade,
                    std::set<Remark>* remarks) {
  const PolicyRow &earlier = *rows.earlier, &later = *rows.later;
  const PolicyRow& holds = earlier.kind == PolicyRow::Kind::kExcuse ? earlier : later;
  const std::string text =
      absl::StrCat(earlier.place, " and ", later.place, " contradict each other, and ", holds.place,
                   " holds. Remove one of the two.");
  remarks->insert(NeverPrinted(text));  // the review has the same text
  AddUnclearRow(stage, absl::StrCat(earlier.Key(), " ", later.Key()), text, grade);
}

}  // namespace grading
