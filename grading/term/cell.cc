// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/cell.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/term/adjustments.h"
#include "grading/term/choice_findings.h"
#include "grading/term/hand_marks.h"
#include "grading/term/marked_works.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// The stage as if the student had not submitted it. The report still shows its tests.
Choice Ignored(Choice choice) {
  choice.is_ignored = true;
  if (choice.late_percent < 100) {  // otherwise the penalty already says why it earns nothing
    choice.penalty = {"late, and not counted: the marks would lose more than this stage earns",
                      -choice.earned};
  }
  choice.late_percent = 100;
  choice.free_days = choice.first_late_days = 0;
  return choice;
}

// A tie matters if graders read the files. The version graded last is most likely the final one, but a
// regrading can change that order, so the tie needs review.
void BreakTie(bool is_marked, std::vector<Choice>* ranking) {
  for (Choice& choice : *ranking) {
    bool is_tied = false;
    for (Notice& it : choice.notices) {
      if (it.kind != kTiedVersions) continue;
      is_tied = choice.points() == ranking->front().points() &&
                choice.late_days == ranking->front().late_days;
      it.kind = is_marked ? kAmbiguous : kNoOrder;
      if (is_marked) it.severity = Finding::Severity::kWarning;
    }
    if (!is_marked || !is_tied) continue;
    if (choice.result->graded > ranking->front().result->graded)
      std::swap(choice, ranking->front());
  }
}

// A version that ranks lower can give a better cell only if it is less late.
bool Outdoes(const Choice& higher, const Choice& lower) {
  if (!higher.is_graded && lower.is_graded) return false;
  return higher.late_since() <= lower.late_since() && higher.late_percent <= lower.late_percent;
}

std::vector<Choice> Contenders(std::vector<Choice> ranking) {
  std::vector<Choice> kept;
  for (Choice& choice : ranking) {
    const auto outdoes_it = [&](const Choice& it) { return Outdoes(it, choice); };
    if (std::ranges::none_of(kept, outdoes_it)) kept.push_back(std::move(choice));
  }
  const auto is_on_time = [](const Choice& it) { return it.is_graded && !it.penalty; };
  if (std::ranges::none_of(kept, is_on_time)) {
    kept.push_back(Ignored(*std::ranges::find_if(kept, &Choice::is_graded)));
  }
  return kept;
}

// Fills in everything that follows from the cell's choices.
void Evaluate(const CellFacts& facts, const LateTerms& terms, PossibleCell* cell) {
  std::vector<CellPart> parts;
  std::vector<const Choice*> counted;
  auto next = cell->choices.begin();
  for (const StageResults& stage : facts.stages) {
    parts.push_back({.weight = stage.weight, .standing = Standing::kPoints});
    if (stage.results.empty()) continue;
    const Choice& choice = *next++;
    if (choice.is_ignored) continue;
    parts.back().points = AdjustedPoints(choice, facts.student->rules);
    counted.insert(counted.begin(), &choice);
    cell->free_days = std::max(cell->free_days, choice.free_days);
    cell->first_late_days = std::max(cell->first_late_days, choice.first_late_days);
    cell->late_since = std::max(cell->late_since, choice.late_since());
  }
  cell->work = WorkToMark(facts, counted, *terms.assignments);
  MarkedWork marked = cell->work;
  if (!counted.empty()) FillMarks(facts.student->marks, &marked);
  const Summand summand = SummandOf({.parts = std::move(parts)}, &marked);
  cell->worth = summand.points * summand.weight;
}

}  // namespace

std::vector<PossibleCell> ComputeCells(const CellFacts& facts, const LateTerms& terms) {
  std::vector<PossibleCell> cells(1);
  for (const StageResults& stage : facts.stages) {
    if (stage.results.empty()) continue;
    std::vector<Choice> ranking = RankVersions(stage.results, terms);
    BreakTie(facts.marking != nullptr, &ranking);
    const std::vector<Choice> choices = Contenders(std::move(ranking));
    for (const PossibleCell& begun : std::exchange(cells, {})) {
      for (const Choice& choice : choices) cells.emplace_back(begun).choices.push_back(choice);
    }
  }
  for (PossibleCell& cell : cells) Evaluate(facts, terms, &cell);
  // Between equal cells, the rankings of the stages decide, and no rounding error does.
  Sort(cells, {}, [](const PossibleCell& it) { return -std::round(it.worth * 1e6); });
  return cells;
}

}  // namespace grading
