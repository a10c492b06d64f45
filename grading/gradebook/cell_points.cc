// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/cell_points.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/gradebook/marks/marked_works.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"

namespace grading {
namespace {

// `earned` are the points of the tests, and `so_far` includes the earlier changes.
double ChangeBy(const PolicyRow& rule, double earned, double so_far) {
  if (rule.kind == PolicyRow::Kind::kSet) return rule.number - so_far;
  return rule.kind == PolicyRow::Kind::kAddPercent ? rule.number * (earned / 100) : rule.number;
}

// REQUIRES: `score->points` are still those of the tests.
void AddChange(const PolicyRow& rule, const std::string& why, StageScore* score) {
  double so_far = score->points;
  for (const Change& change : score->changes) so_far += change.points;
  score->changes.push_back({why, ChangeBy(rule, score->points, so_far)});
}

double WithChanges(const StageScore& score) {
  double points = score.points;
  for (const Change& change : score.changes) points += change.points;
  return std::max(0.0, points);
}

StageScore ScoreOfChoice(const Choice& choice) {
  StageScore score = {.points = choice.earned};
  if (choice.penalty) score.changes.push_back(*choice.penalty);
  return score;
}

Summand SummandOfCell(const CellFacts& facts, const PossibleCell& cell) {
  std::vector<CellPart> parts;
  for (const StageResults& stage : facts.stages) {
    const double points = cell.scores.contains(stage.name) ? cell.scores.at(stage.name).points : 0;
    parts.push_back({.weight = stage.weight, .standing = Standing::kPoints, .points = points});
  }
  return SummandOf({.parts = std::move(parts)}, &cell.work);
}

bool AppliesToCell(const PolicyRow& rule, const CellFacts& facts, const PossibleCell& cell) {
  if (!rule.changes_points() || std::ranges::count(facts.assignment->stages, rule.stage) == 0)
    return false;
  const auto choice = std::ranges::find(cell.choices, rule.stage,
                                        [](const Choice& it) { return it.result->stage(); });
  const bool is_graded = std::ranges::count(facts.stages, rule.stage, &StageResults::name) > 0;
  // A total also covers the missing stages of work that was submitted in part.
  if (rule.is_total && choice == cell.choices.end() && is_graded && !cell.choices.empty())
    return true;
  return !WhyAdjustmentIsUnused(rule, choice == cell.choices.end() ? nullptr : choice->result,
                                cell.scores.contains(rule.stage), is_graded);
}

// A row of adjustments.csv for one stage, or for the total of several.
struct AdjustmentRow {
  const PolicyRow* rule = nullptr;
  std::vector<std::string> stages;
  bool has_effect = true;

  std::string Why() const {
    return has_effect ? rule->comment : absl::StrCat(kWithoutEffect, ": ", rule->comment);
  }
};

// In the order in which they apply: those for totals come last.
std::vector<AdjustmentRow> RowsOfCell(const CellFacts& facts, PossibleCell* cell) {
  std::vector<AdjustmentRow> rows;
  for (const PolicyRow* rule : facts.student->rules) {
    if (rule->is_total || !AppliesToCell(*rule, facts, *cell)) continue;
    rows.push_back({rule, {rule->stage}});
    cell->scores.try_emplace(rule->stage);  // later rows find points in this stage
  }
  // A row has one rule for each of its stages.
  for (const PolicyRow* rule : facts.student->rules) {
    if (!rule->is_total || !AppliesToCell(*rule, facts, *cell)) continue;
    const auto is_same_row = [&](const AdjustmentRow& it) { return it.rule->place == rule->place; };
    auto row = std::ranges::find_if(rows, is_same_row);
    if (row == rows.end()) row = rows.insert(row, {rule});
    row->stages.push_back(rule->stage);
    cell->scores.try_emplace(rule->stage);
  }
  return rows;
}

// The row is spread over the stages and the marks, so that platforms which know only stages get the same total. A bonus goes to the
// stages. A deduction takes the same fraction of every score, so that none falls below 0.
void AdjustTotal(const AdjustmentRow& row, const CellFacts& facts, PossibleCell* cell) {
  const PolicyRow& rule = *row.rule;
  const std::string share =
      rule.kind == PolicyRow::Kind::kSet
          ? ""
          : absl::StrCat("its share of ", SignedNumber(rule.number),
                         rule.kind == PolicyRow::Kind::kAdd ? "" : "%", " on the ");
  const std::string why =
      absl::StrCat(row.Why(), " (", share, "total of ", facts.assignment->name, ")");
  const auto change_stages = [&](double factor, double addend) {
    for (const std::string& stage : row.stages) {
      StageScore& score = cell->scores[stage];
      const double points = std::max(0.0, factor * score.points + addend);
      score.changes.push_back({why, points - std::exchange(score.points, points)});
    }
  };
  if (rule.kind == PolicyRow::Kind::kSet || cell->choices.empty()) cell->work.marks.clear();
  if (rule.kind == PolicyRow::Kind::kSet) return change_stages(0, rule.number);
  const double total = SummandOfCell(facts, *cell).points;
  const double change =
      rule.kind == PolicyRow::Kind::kAdd ? rule.number : total * rule.number / 100;
  if (change >= 0) return change_stages(1, 100 * change / PointsOfTests(cell->work));
  const double lost = total > -change ? -change / total : 1;
  change_stages(1 - lost, 0);
  for (HandMark& mark : cell->work.marks) {
    const std::string text = row.has_effect ? why : kWithoutEffect;
    if (mark.points > 0) mark.deductions.push_back({.points = lost * mark.points, .text = text});
    mark.points *= 1 - lost;
  }
}

void ApplyRows(const std::vector<AdjustmentRow>& rows, const CellFacts& facts, PossibleCell* cell) {
  for (const AdjustmentRow& row : rows) {
    if (!row.rule->is_total) AddChange(*row.rule, row.Why(), &cell->scores[row.rule->stage]);
  }
  for (auto& [stage, score] : cell->scores) score.points = WithChanges(score);
  bool is_first_total = true;
  for (const AdjustmentRow& row : rows) {
    if (!row.rule->is_total) continue;
    if (std::exchange(is_first_total, false))
      cell->points_before_totals = SummandOfCell(facts, *cell).points;
    AdjustTotal(row, facts, cell);
  }
}

// The score that `subject` is about, as it is printed, after those of `rows` that have an effect.
// It runs once for each row, so it adds up the rows of a stage without their texts.
std::string ScoreAfter(const std::vector<AdjustmentRow>& rows, const PolicyRow& subject,
                       const CellFacts& facts, PossibleCell cell) {
  for (auto& [stage, score] : cell.scores) {
    double points = score.points;
    for (const Change& change : score.changes) points += change.points;
    for (const AdjustmentRow& row : rows) {
      const PolicyRow& rule = *row.rule;
      if (row.has_effect && !rule.is_total && rule.stage == stage)
        points += ChangeBy(rule, score.points, points);
    }
    score.points = std::max(0.0, points);
  }
  for (const AdjustmentRow& row : rows) {
    if (row.has_effect && row.rule->is_total) AdjustTotal(row, facts, &cell);
  }
  return Number(subject.is_total ? SummandOfCell(facts, cell).points
                                 : cell.scores.at(subject.stage).points);
}

// A row has no effect if the score is the same without it. The rows are left out one at a time, from
// the last, so of two rows that give the same score the first one explains it.
void MarkRowsWithoutEffect(const CellFacts& facts, const PossibleCell& cell,
                           std::vector<AdjustmentRow>* rows) {
  for (auto row = rows->rbegin(); row != rows->rend(); ++row) {
    if (!row->has_effect) continue;
    const std::string with_row = ScoreAfter(*rows, *row->rule, facts, cell);
    row->has_effect = false;
    if (ScoreAfter(*rows, *row->rule, facts, cell) != with_row) {
      row->has_effect = true;
      continue;
    }
    // A later row may have done nothing but undo this one.
    return MarkRowsWithoutEffect(facts, cell, rows);
  }
}

void ApplyAdjustments(const CellFacts& facts, PossibleCell* cell) {
  std::vector<AdjustmentRow> rows = RowsOfCell(facts, cell);
  MarkRowsWithoutEffect(facts, *cell, &rows);
  ApplyRows(rows, facts, cell);
}

}  // namespace

std::optional<std::string> WhyAdjustmentIsUnused(const PolicyRow& rule, const StoredResult* result,
                                                 bool has_points, bool is_graded) {
  const bool is_fault = result != nullptr && result->is_fault();
  if (rule.who.empty()) {  // only for those who have handed in the stage
    if (!is_graded) return rule.stage + " is not graded yet";
    return result == nullptr || is_fault ? std::optional("") : std::nullopt;
  }
  if (is_fault) return "the framework could not grade that stage";
  if (has_points || rule.kind == PolicyRow::Kind::kSet) return std::nullopt;
  if (!is_graded) return rule.stage + " is not graded yet";
  if (rule.kind == PolicyRow::Kind::kAdd) return std::nullopt;
  return absl::StrCat(rule.who, " has handed in nothing for ", rule.stage);
}

double AdjustedPoints(const Choice& choice, const std::vector<const PolicyRow*>& rules) {
  StageScore score = ScoreOfChoice(choice);
  for (const PolicyRow* rule : rules) {
    if (rule->changes_points() && !rule->is_total && rule->stage == choice.result->stage())
      AddChange(*rule, rule->comment, &score);
  }
  return WithChanges(score);
}

void Evaluate(const CellFacts& facts, const Assignments& assignments, PossibleCell* cell,
              std::optional<double> unknown_share) {
  std::vector<const Choice*> counted;
  cell->scores.clear();
  for (const Choice& choice : cell->choices) {
    cell->scores[choice.result->stage()] = ScoreOfChoice(choice);
    if (choice.is_ignored) continue;
    counted.insert(counted.begin(), &choice);
    cell->free_days = std::max(cell->free_days, choice.free_days);
    cell->first_late_days = std::max(cell->first_late_days, choice.first_late_days);
    cell->late_since = std::max(cell->late_since, choice.late_since());
  }
  cell->work = WorkToMark(facts, counted, assignments);
  if (counted.empty() && !cell->choices.empty()) cell->work.late_percent = 100;
  FillMarks(facts.student->marks, &cell->work);
  for (HandMark& mark : cell->work.marks) {
    if (!unknown_share || (mark.is_marked && !mark.is_of_other_files)) continue;
    mark.is_marked = true;
    mark.points = *unknown_share * mark.possible;
  }
  ApplyAdjustments(facts, cell);
  const Summand summand = SummandOfCell(facts, *cell);
  cell->worth = summand.points * summand.weight;
}

}  // namespace grading
