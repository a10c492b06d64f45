// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/assignments.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"

namespace grading {
namespace {

// The stages in the order of the course, or else in that of the labs.
std::vector<Stage> PlannedStages(const Catalog& catalog, const std::set<std::string>& graded) {
  std::vector<Stage> stages;
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(stages, name, &Stage::name) > 0) return;
    const auto known = std::ranges::find(catalog.stages, name, &Stage::name);
    stages.push_back(known == catalog.stages.end() ? Stage{.name = name} : *known);
  };
  for (const CourseStage& stage : catalog.course.stages) add(stage.name);
  for (const Stage& stage : catalog.stages) add(stage.name);
  for (const std::string& stage : graded) add(stage);
  return stages;
}

// The assignment of the stage, without its dates and its weight.
Assignment AssignmentWith(const std::string& stage, const Course& course,
                          const std::vector<PolicyRow>& rules) {
  for (const Assignment& stated : course.grading.assignments) {
    if (std::ranges::count(stated.stages, stage) == 0) continue;
    return {.name = stated.name, .stages = stated.stages, .is_of_course = true};
  }
  for (const PolicyRow& rule : rules) {
    if (rule.stage != stage || !rule.joins_stages()) continue;
    return {.name = absl::StrJoin(rule.stages_of_row, "+"), .stages = rule.stages_of_row};
  }
  return {.name = stage, .stages = {stage}};
}

// The dates of course.toml are the first rules, so a row of the table replaces them.
void AddDates(const std::vector<PolicyRow>& rules, Assignment* assignment) {
  for (const PolicyRow& rule : rules) {
    if (!rule.who.empty() || std::ranges::count(assignment->stages, rule.stage) == 0) continue;
    if (rule.kind == PolicyRow::Kind::kLastDay) assignment->last_day = rule.time;
    if (rule.kind == PolicyRow::Kind::kDeadline) assignment->due = rule.time;
    const bool sets_zone = rule.kind == PolicyRow::Kind::kDeadline ||
                           (rule.kind == PolicyRow::Kind::kLastDay && assignment->due == 0);
    if (sets_zone) assignment->time_zone = rule.zone.name();
  }
}

// An assignment that has no place in the order yet.
struct Unplaced {
  Assignment assignment;
  std::map<std::string, size_t> last_stages;  // by lab, as positions among the planned stages
  UnixTime time = 0;                          // by which it is sorted; 0 without a date
};

std::vector<Unplaced> PlannedAssignments(const Catalog& catalog,
                                         const std::vector<PolicyRow>& rules,
                                         const std::set<std::string>& graded) {
  const std::vector<Stage> stages = PlannedStages(catalog, graded);
  std::vector<Unplaced> all;
  for (size_t i = 0; i < stages.size(); ++i) {
    const Assignment assignment = AssignmentWith(stages[i].name, catalog.course, rules);
    auto known = std::ranges::find_if(
        all, [&](const Unplaced& it) { return it.assignment.name == assignment.name; });
    if (known == all.end()) known = all.insert(all.end(), {.assignment = assignment});
    known->assignment.weight += catalog.course.WeightOf(stages[i]);
    known->last_stages[stages[i].lab] = i;
  }
  for (Unplaced& it : all) {
    AddDates(rules, &it.assignment);
    it.time = it.assignment.due != 0 ? it.assignment.due : it.assignment.last_day;
  }
  return all;
}

bool PrecedesInALab(const Unplaced& a, const Unplaced& b) {
  return std::ranges::any_of(a.last_stages, [&](const auto& of_a) {
    const auto of_b = b.last_stages.find(of_a.first);
    return of_b != b.last_stages.end() && of_a.second < of_b->second;
  });
}

// An assignment without a date follows all that the plan has before it. But it must not delay a later
// stage of its lab.
void FillMissingTimes(std::vector<Unplaced>* all) {
  const std::vector<Unplaced> stated = *all;
  UnixTime latest = 0;
  for (Unplaced& it : *all) {
    latest = std::max(latest, it.time);
    if (it.time != 0) continue;
    it.time = latest;
    for (const Unplaced& other : stated) {
      if (other.time != 0 && PrecedesInALab(it, other)) it.time = std::min(it.time, other.time);
    }
  }
}

// Removes the earliest assignment that waits for no other one in its labs.
Assignment TakeNext(std::vector<Unplaced>* all) {
  const auto next = std::ranges::min_element(*all, {}, [&](const Unplaced& it) {
    const auto precedes = [&](const Unplaced& other) { return PrecedesInALab(other, it); };
    return std::pair(std::ranges::any_of(*all, precedes), it.time);
  });
  Assignment assignment = std::move(next->assignment);
  all->erase(next);
  return assignment;
}

}  // namespace

Assignments::Assignments(const Catalog& catalog, const std::vector<PolicyRow>& rules,
                         const std::set<std::string>& graded) {
  std::vector<Unplaced> unplaced = PlannedAssignments(catalog, rules, graded);
  FillMissingTimes(&unplaced);
  while (!unplaced.empty()) {
    const size_t index = all_.size();
    for (const std::string& stage : all_.emplace_back(TakeNext(&unplaced)).stages) {
      positions_.emplace(stage, Position{index, positions_.size()});
    }
  }
}

Assignment Assignments::Of(const std::string& stage) const {
  const auto found = positions_.find(stage);
  if (found == positions_.end()) return {.name = stage, .stages = {stage}};
  return all_[found->second.assignment];
}

std::vector<std::string> Assignments::StagesWith(const std::string& stage) const {
  const auto found = positions_.find(stage);
  return found == positions_.end() ? std::vector{stage} : all_[found->second.assignment].stages;
}

size_t Assignments::PlaceOf(const std::string& stage) const {
  const auto found = positions_.find(stage);
  return found == positions_.end() ? positions_.size() : found->second.place;
}

void Assignments::Label(Receipt* receipt) const {
  for (const std::string& stage : receipt->stages) {
    if (PlaceOf(stage) > PlaceOf(receipt->assignment)) receipt->assignment = stage;
  }
}

}  // namespace grading
