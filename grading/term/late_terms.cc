// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/late_terms.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace grading {
namespace {

// The class's own terms, without any extension.
LateTerms TermsOfClass(const std::vector<Rule>& rules) {
  std::vector<const Rule*> for_everybody;
  for (const Rule& rule : rules) {
    if (rule.who.empty()) for_everybody.push_back(&rule);
  }
  std::set<std::string> ignored;  // the terms of each student make the same remarks
  return TermsOf(for_everybody, Assignments(rules), &ignored);
}

void QuestionEqualDeadlines(const LateTerms& terms, Remarks* remarks) {
  std::map<UnixTime, std::vector<std::string>> by_deadline;
  for (const auto& [stage, deadline] : terms.deadlines) by_deadline[deadline].push_back(stage);
  for (const auto& [deadline, stages] : by_deadline) {
    if (terms.assignments.StagesWith(stages.front()).size() == stages.size()) continue;
    remarks->push_back(absl::StrCat(
        absl::StrJoin(stages, " and "),
        " have the same deadline, but a late submission uses free days for each of them. If they "
        "are one assignment, give them one row \"",
        absl::StrJoin(stages, "+"), "\" in deadlines.csv."));
  }
}

}  // namespace

std::optional<UnixTime> LateTerms::DeadlineOf(const std::string& stage) const {
  const auto found = deadlines.find(stage);
  return found == deadlines.end() ? std::nullopt : std::optional(found->second);
}

LateTerms TermsOf(const std::vector<const Rule*>& rules, const Assignments& assignments,
                  std::set<std::string>* remarks) {
  using Kind = Rule::Kind;
  LateTerms terms = {.assignments = assignments};
  // The student's own rules come last in this map.
  std::map<std::tuple<bool, Kind, std::string>, const Rule*> last;
  for (const Rule* rule : rules) {
    if (rule->kind == Kind::kHandedIn) terms.handed_in.push_back(rule);
    if (!rule->is_late_term()) continue;
    // A date for one stage of an assignment holds for all its stages.
    for (const std::string& stage : assignments.StagesWith(rule->stage)) {
      const Rule*& known = last[{!rule->who.empty(), rule->kind, stage}];
      if (known != nullptr && known->place != rule->place) {
        remarks->insert(known->NotUsed(absl::StrCat(rule->place, " replaces it")));
      }
      known = rule;
    }
  }
  for (const auto& [key, rule] : last) {
    const std::string& stage = std::get<std::string>(key);
    if (rule->kind == Kind::kLastDay) terms.last_days[stage] = rule->time;
    if (rule->kind == Kind::kPercentADay) terms.percent_a_day = rule->number;
    if (rule->kind == Kind::kFreeDays) terms.free_days = rule->number;
    if (rule->kind != Kind::kDeadline) continue;
    if (rule->time < terms.DeadlineOf(stage)) {
      remarks->insert(absl::StrCat(rule->place, " gives ", rule->who, " an earlier deadline for ",
                                   stage, " than the class has. Is it an old extension?"));
    }
    terms.deadlines[stage] = rule->time;
    terms.zones[stage] = rule->zone;
  }
  return terms;
}

Remarks QuestionDeadlines(const std::vector<Rule>& rules, const std::set<std::string>& graded) {
  const auto has = [&](Rule::Kind kind) {
    return std::ranges::count(rules, kind, &Rule::kind) > 0;
  };
  if (!has(Rule::Kind::kDeadline)) {
    if (!has(Rule::Kind::kPercentADay) && !has(Rule::Kind::kFreeDays)) return {};
    return {"deadlines.csv has no deadline, so its rules for late days are not used."};
  }
  Remarks remarks;
  if (!has(Rule::Kind::kPercentADay)) {
    remarks.emplace_back("deadlines.csv has no row \"percent a day\", so late days cost nothing.");
  }
  const LateTerms terms = TermsOfClass(rules);
  for (const std::string& stage : graded) {
    if (terms.deadlines.contains(stage) || terms.last_days.contains(stage)) continue;
    remarks.push_back(absl::StrCat(
        stage, " has no deadline for the class, although deadlines.csv has other deadlines. So ",
        stage, " is never late."));
  }
  QuestionEqualDeadlines(terms, &remarks);
  return remarks;
}

}  // namespace grading
