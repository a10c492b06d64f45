// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/unmatched_rows.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "grading/reports/review.h"

namespace grading {
namespace {

// Questions the rule's stages in the grades of these persons, or of all if there are none. Returns false if nobody
// has such a stage.
bool QuestionGrades(const PolicyRow& rule, const std::vector<size_t>& persons,
                    std::vector<StudentGrade>* grades) {
  constexpr size_t kMostNotices = 5;  // a table of another class has hundreds of such rows
  const Notice notice = {
      Finding::Severity::kWarning, kUnclearRow, rule.Key(),
      absl::StrCat(rule.place, " may be meant for this student, but ", rule.unmatched->why,
                   " Correct the name, or remove the row.")};
  bool has_found = false;
  for (StudentGrade& grade : *grades) {
    if (!persons.empty() && std::ranges::count(persons, grade.person) == 0) continue;
    for (StageGrade& stage : grade.stages) {
      if (!rule.stage.empty() && stage.name() != rule.stage) continue;
      if (rule.is_about_lateness() && !stage.has_late_work) continue;
      has_found = true;
      const size_t known = std::ranges::count(stage.notices, kUnclearRow, &Notice::kind);
      if (known < kMostNotices) stage.notices.push_back(notice);
    }
  }
  return has_found;
}

}  // namespace

void NoteMatches(const std::vector<PolicyRow>& rules, ClassCount* count) {
  for (const PolicyRow& rule : rules) {
    if (rule.who.empty() || rule.kind == PolicyRow::Kind::kAccept) continue;
    if (rule.reach > 0) count->ledger.RecordMatch(rule);
    if (!rule.unmatched) continue;
    if (rule.unmatched->is_ambiguous || !count->ledger.HasMatched(rule))
      count->unmatched_rows.push_back(rule);
  }
}

void QuestionUnmatchedRows(const std::vector<PolicyRow>& rules, bool has_roster,
                           std::vector<StudentGrade>* grades) {
  for (const PolicyRow& rule : rules) {
    const std::vector<size_t>& similar = rule.unmatched->persons;
    if (!similar.empty() && QuestionGrades(rule, similar, grades)) continue;
    if (rule.unmatched->is_ambiguous) continue;
    // Without a roster, a student with an extension or an excuse is unknown until their work arrives.
    const bool may_be_early = rule.is_about_lateness() || rule.kind == PolicyRow::Kind::kExcuse;
    if (has_roster || !may_be_early || rule.scope == PolicyRow::Scope::kSection)
      QuestionGrades(rule, {}, grades);
  }
}

}  // namespace grading
