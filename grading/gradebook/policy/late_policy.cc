// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/late_policy.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace grading {
namespace {

// The class's own terms, without any extension.
LatePolicyOfStudent TermsOfClass(const std::vector<PolicyRow>& rules,
                                 const Assignments& assignments) {
  std::vector<const PolicyRow*> for_everybody;
  for (const PolicyRow& rule : rules) {
    if (rule.who.empty()) for_everybody.push_back(&rule);
  }
  std::set<Remark> ignored;  // the terms of each student make the same remarks
  return TermsOf(for_everybody, assignments, &ignored);
}

void QuestionEqualDeadlines(const LatePolicyOfStudent& terms, Remarks* remarks) {
  std::map<UnixTime, std::vector<std::string>> by_deadline;
  for (const auto& [stage, deadline] : terms.deadlines) by_deadline[deadline].push_back(stage);
  for (const auto& [deadline, stages] : by_deadline) {
    if (terms.assignments->StagesWith(stages.front()).size() == stages.size()) continue;
    remarks->push_back(
        PrintedOnce({absl::StrCat(absl::StrJoin(stages, " and "),
                                  " have the same deadline, but a late submission uses free days "
                                  "for each of them. If they are one assignment, give them one "
                                  "row \"",
                                  absl::StrJoin(stages, "+"),
                                  "\" in deadlines.csv, or one entry in course.toml."),
                     stages}));
  }
}

// The table is the place for exceptions from course.toml, and a member's row is one from the team's.
bool Contradicts(const PolicyRow& later, const PolicyRow& earlier) {
  const auto value = [](const PolicyRow& it) { return std::tie(it.time, it.number, it.order); };
  if (value(later) == value(earlier)) return false;
  const bool is_narrower =
      later.scope == PolicyRow::Scope::kStudents && later.reach < earlier.reach;
  return !earlier.is_of_course && !is_narrower;
}

}  // namespace

std::optional<UnixTime> LatePolicyOfStudent::DeadlineOf(const std::string& stage) const {
  const auto found = deadlines.find(stage);
  return found == deadlines.end() ? std::nullopt : std::optional(found->second);
}

LatePolicyOfStudent TermsOf(const std::vector<const PolicyRow*>& rules,
                            const Assignments& assignments, std::set<Remark>* remarks) {
  using Kind = PolicyRow::Kind;
  LatePolicyOfStudent terms = {.assignments = &assignments};
  // The student's own rules come last in this map.
  std::map<std::tuple<PolicyRow::Scope, Kind, std::string>, const PolicyRow*> last;
  for (const PolicyRow* rule : rules) {
    if (rule->kind == Kind::kHandedIn) terms.handed_in.push_back(rule);
    if (!rule->is_about_lateness()) continue;
    // A date for one stage of an assignment holds for all its stages.
    for (const std::string& stage : assignments.StagesWith(rule->stage)) {
      const PolicyRow*& known = last[{rule->scope, rule->kind, stage}];
      if (known != nullptr && known->place != rule->place) {
        remarks->insert(known->NotUsed(absl::StrCat(rule->place, " replaces it")));
        if (Contradicts(*rule, *known)) terms.rivals.push_back({known, rule});
      }
      known = rule;
    }
  }
  for (const auto& [key, rule] : last) {
    const std::string& stage = std::get<std::string>(key);
    terms.doubts[{rule->kind, stage}] = rule->flag_if_late;
    terms.has_percent_a_day |= rule->kind == Kind::kPercentADay;
    if (rule->kind == Kind::kLastDay) {
      terms.last_days[stage] = rule->time;
      terms.early_last_days.erase(stage);
      // The deadlines of narrower scopes come later in `last`, so an extension may pass the last day.
      if (rule->time < terms.DeadlineOf(stage)) {
        terms.early_last_days[stage] =
            absl::StrCat("The last day of ", stage, " (", rule->place,
                         ") is before its deadline, so late work earns nothing. Is a date wrong?");
        remarks->insert(rule->RemarkOnIt(terms.early_last_days[stage]));
      }
    }
    if (rule->kind == Kind::kPercentADay) terms.percent_a_day = rule->number;
    if (rule->kind == Kind::kFreeDays) terms.free_days = rule->number;
    if (rule->kind == Kind::kFreeDaysOrder) terms.free_days_order = rule->order;
    if (rule->kind == Kind::kGraceMinutes) {
      constexpr double kMostMinutes = 1e9;  // keeps the sum with a deadline in range
      terms.grace_seconds = std::llround(60 * std::min(rule->number, kMostMinutes));
    }
    if (rule->kind != Kind::kDeadline) continue;
    if (rule->scope == PolicyRow::Scope::kStudents && rule->time < terms.DeadlineOf(stage)) {
      terms.doubts[{rule->kind, stage}] =
          absl::StrCat(rule->place, " gives an earlier deadline for ", stage,
                       " than the class or section has. If it is an old extension, remove it.");
    }
    terms.deadlines[stage] = rule->time;
    terms.zones[stage] = rule->zone;
  }
  return terms;
}

std::map<std::string, UnixTime> LastChancesOf(const LatePolicyOfStudent& terms,
                                              const std::map<std::string, UnixTime>& deadlines) {
  constexpr double kMostDays = 1e4;  // keeps the sum with a deadline in range
  const int64_t free_seconds = std::llround(std::min(terms.free_days, kMostDays) * 24 * 60 * 60);
  std::map<std::string, UnixTime> chances = terms.last_days;
  for (const auto& [stage, deadline] : deadlines) {
    const UnixTime end = terms.last_days.contains(stage) ? deadline : deadline + free_seconds;
    chances[stage] = std::max(chances[stage], end);
  }
  for (auto& [stage, chance] : chances) chance += terms.grace_seconds;
  return chances;
}

Remarks QuestionDeadlines(const std::vector<PolicyRow>& rules, const Assignments& assignments,
                          const std::set<std::string>& graded) {
  if (std::ranges::count(rules, PolicyRow::Kind::kDeadline, &PolicyRow::kind) == 0) {
    // A course may state its policy before its dates.
    const auto is_row_on_days = [](const PolicyRow& it) {
      return !it.is_of_course &&
             (it.kind == PolicyRow::Kind::kPercentADay || it.kind == PolicyRow::Kind::kFreeDays);
    };
    if (std::ranges::none_of(rules, is_row_on_days)) return {};
    return {PrintedOnce({"No stage has a deadline, so the rules for late days are not used."})};
  }
  Remarks remarks;
  const LatePolicyOfStudent terms = TermsOfClass(rules, assignments);
  for (const std::string& stage : graded) {
    if (terms.deadlines.contains(stage) || terms.last_days.contains(stage)) continue;
    remarks.push_back(PrintedOnce(
        {absl::StrCat(stage, " has no deadline for the class, although other stages do, so ", stage,
                      " is never late. Add the row \"", stage,
                      ",,YYYY-MM-DD HH:MM\" to deadlines.csv."),
         {stage}}));
  }
  QuestionEqualDeadlines(terms, &remarks);
  return remarks;
}

}  // namespace grading
