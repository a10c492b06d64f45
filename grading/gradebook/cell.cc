// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/cell.h"

#include <algorithm>
#include <cmath>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "grading/gradebook/cell_points.h"
#include "grading/gradebook/choice_findings.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/reports/review.h"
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
    if (!is_marked || !is_tied || choice.is_for_document) continue;
    if (choice.result->graded > ranking->front().result->graded)
      std::swap(choice, ranking->front());
  }
}

// A version that ranks lower can give a better cell only if it is less late, or through its own marks.
bool Outdoes(const Choice& higher, const Choice& lower) {
  if (!higher.is_graded && lower.is_graded) return false;
  return higher.late_since() <= lower.late_since() && higher.late_percent <= lower.late_percent;
}

// An outdone version counts only with marks of its own. Graders are asked for them if it brings a new document.
enum class Prospect { kOpen, kNewDocument, kOutdone };

struct Contender {
  Choice choice;
  Prospect prospect = Prospect::kOpen;
};

std::vector<Contender> Contenders(const StageResults& stage, const CellFacts& facts,
                                  const LatePolicyOfStudent& terms) {
  std::vector<Choice> ranking = RankVersions(stage.results, terms);
  if (facts.marking == nullptr)
    std::erase_if(ranking, [](const Choice& it) { return it.is_for_document; });
  BreakTie(facts.marking != nullptr, &ranking);
  std::vector<Contender> kept;
  for (Choice& choice : ranking) {
    const auto better =
        std::ranges::find_if(kept, [&](const Contender& it) { return Outdoes(it.choice, choice); });
    if (better == kept.end()) {
      kept.push_back({std::move(choice)});
    } else if (facts.marking != nullptr && choice.is_graded &&
               (choice.is_for_document || choice.late_since() > better->choice.late_since())) {
      const bool has_new_document = HasNewDocument(choice.receipt, better->choice.receipt);
      kept.push_back(
          {std::move(choice), has_new_document ? Prospect::kNewDocument : Prospect::kOutdone});
    }
  }
  const auto is_graded = [](const Contender& it) { return it.choice.is_graded; };
  const auto is_on_time = [&](const Contender& it) { return is_graded(it) && !it.choice.penalty; };
  if (std::ranges::none_of(kept, is_on_time))
    kept.push_back({Ignored(std::ranges::find_if(kept, is_graded)->choice)});
  return kept;
}

// One version for each of an assignment's last stages.
struct Combination {
  // All that free days and marks depend on, except for the files of the earlier stages.
  struct Class {
    const Contender* last_counted = nullptr;
    UnixTime late_since = 0;
    double first_late_days = 0;
    double free_days = 0;
    bool is_graded = true;
    Prospect prospect = Prospect::kOpen;

    auto operator<=>(const Class&) const = default;
  };

  void Prepend(const Contender& version, double its_points) {
    const Choice& choice = version.choice;
    versions.insert(versions.begin(), &version);
    points += its_points;
    if (choice.is_ignored) return;
    digests.insert(choice.result->digest);
    if (of.last_counted == nullptr) of.last_counted = &version;
    of.late_since = std::max(of.late_since, choice.late_since());
    of.first_late_days = std::max(of.first_late_days, choice.first_late_days);
    of.free_days = std::max(of.free_days, choice.free_days);
    of.is_graded = of.is_graded && choice.is_graded;
    of.prospect = std::max(of.prospect, version.prospect);
  }

  std::vector<const Contender*> versions;  // within a stage, addresses follow the ranking
  Class of;
  std::set<std::string> digests;
  double points = 0;  // weighted
  bool is_best_of_class = true;
};

// Between equal points, the rankings of the stages decide, and no rounding error does.
double Descending(double points) { return -std::round(points * 1e6); }

// The others of a class matter only if graders have marked exactly their files, so a few of them are enough.
void KeepBestOfEachClass(size_t most, std::vector<Combination>* all) {
  Sort(*all, {},
       [](const Combination& it) { return std::pair(Descending(it.points), it.versions); });
  std::map<Combination::Class, std::set<std::set<std::string>>> seen;
  for (Combination& it : std::exchange(*all, {})) {
    auto& of_class = seen[it.of];
    it.is_best_of_class = of_class.empty();
    if (of_class.size() < most && of_class.insert(it.digests).second) all->push_back(std::move(it));
  }
}

std::vector<PossibleCell> CellsUpTo(Prospect worst, const CellFacts& facts,
                                    const LatePolicyOfStudent& terms) {
  constexpr size_t kMostMarkedOfClass = 16;
  const bool has_marks = facts.marking != nullptr && !facts.student->marks.empty();
  std::list<std::vector<Contender>> contenders;
  std::vector<Combination> combinations(1);
  for (auto stage = facts.stages.rbegin(); stage != facts.stages.rend(); ++stage) {
    if (stage->results.empty()) continue;
    const std::vector<Combination> begun = std::exchange(combinations, {});
    for (const Contender& version : contenders.emplace_back(Contenders(*stage, facts, terms))) {
      const double points = stage->weight * AdjustedPoints(version.choice, facts.student->rules);
      for (const Combination& it : begun) combinations.emplace_back(it).Prepend(version, points);
    }
    KeepBestOfEachClass(has_marks ? kMostMarkedOfClass : 1, &combinations);
  }

  Sort(combinations, {}, &Combination::versions);
  std::vector<PossibleCell> cells;
  for (const Combination& it : combinations) {
    PossibleCell cell;
    for (const Contender* version : it.versions) cell.choices.push_back(version->choice);
    Evaluate(facts, *terms.assignments, &cell);
    // The other combinations must not win with borrowed marks.
    const bool is_listed = it.is_best_of_class && it.of.prospect <= worst;
    if (is_listed || HasOwnMarks(cell.work)) cells.push_back(std::move(cell));
  }
  Sort(cells, {}, [](const PossibleCell& it) {
    return std::pair(Descending(it.worth), Descending(it.points_before_totals));
  });
  return cells;
}

}  // namespace

std::vector<PossibleCell> ComputeCells(const CellFacts& facts, const LatePolicyOfStudent& terms) {
  return CellsUpTo(Prospect::kOpen, facts, terms);
}

std::vector<PossibleCell> ComputeCellsToMark(const CellFacts& facts,
                                             const LatePolicyOfStudent& terms) {
  return CellsUpTo(Prospect::kNewDocument, facts, terms);
}

}  // namespace grading
