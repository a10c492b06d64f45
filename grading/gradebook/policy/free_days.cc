// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/free_days.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "grading/gradebook/attempts.h"
#include "grading/gradebook/policy/deadline_order.h"

namespace grading {
namespace {

// The possible cells of one assignment, computed once for each number of free days.
class Offers {
 public:
  Offers(const CellFacts& facts, LatePolicyOfStudent terms)
      : facts_(facts), terms_(std::move(terms)) {}

  const std::vector<PossibleCell>& With(double days) {
    terms_.free_days = days;
    if (!cells_.contains(days)) cells_[days] = ComputeCells(facts_, terms_);
    return cells_[days];
  }

  // The best graded cell of the submissions up to `time`. If it gets fewer `days` than are `left`, it
  // must do without each stage whose first attempt would take more.
  const PossibleCell& Best(UnixTime time, double days, double left = 0) {
    return *std::ranges::find_if(With(days), [&](const PossibleCell& it) {
      if (it.late_since > time || std::min(it.first_late_days, left) > days) return false;
      return std::ranges::all_of(it.choices, &Choice::is_graded);
    });
  }

  // The best cells with the days that are left, and with fewer.
  std::vector<const PossibleCell*> UpTo(UnixTime time, double left) {
    const bool may_spare = std::ranges::all_of(facts_.stages, [](const StageResults& it) {
      return it.results.empty() || PolicyOf(it.results).spares_free_days;
    });
    std::vector<const PossibleCell*> all = {&Best(time, left)};
    while (may_spare && all.back()->free_days > 0) {
      all.push_back(&Best(time, std::ceil(all.back()->free_days) - 1, left));
    }
    return all;
  }

  // The best cell, with the ungraded commits that could beat it with these days or with all.
  PossibleCell Final(double days, double all_days) {
    PossibleCell cell = Best(INT64_MAX, days);
    for (size_t i = 0; i < cell.choices.size(); ++i) {
      Choice& choice = cell.choices[i];
      const Choice& hope = With(days).front().choices[i];
      if (!hope.is_graded) choice.notices.push_back(hope.notices.front());
      for (const Choice* it : {&hope, &With(all_days).front().choices[i]}) {
        choice.commits.insert(choice.commits.end(), it->commits.begin(), it->commits.end());
      }
    }
    return cell;
  }

 private:
  const CellFacts& facts_;
  LatePolicyOfStudent terms_;
  std::map<double, std::vector<PossibleCell>> cells_;
};

struct Sharing {
  double total = 0;
  std::vector<double> days;  // of each assignment
  double left = 0;

  // Of two equal totals, the one with more free days for an earlier assignment wins.
  bool operator<(const Sharing& other) const {
    return std::abs(total - other.total) > 1e-9 ? total < other.total : days < other.days;
  }
};

// The best sharing of all free days among the submissions up to `time`.
Sharing Reshare(const Sharing& start, UnixTime time, std::vector<Offers>* offers) {
  std::map<double, Sharing> best = {{start.left, start}};  // by the days that are left
  for (size_t i = 0; i < offers->size(); ++i) {
    for (const auto& [left, before] : std::exchange(best, {})) {
      for (const PossibleCell* cell : (*offers)[i].UpTo(time, left)) {
        Sharing next = {before.total + cell->worth, before.days, left - cell->free_days};
        next.days[i] = cell->free_days;
        best[next.left] = std::max(best[next.left], next);
      }
    }
  }
  Sharing winner;
  for (const auto& [left, sharing] : best) winner = std::max(winner, sharing);
  return winner;
}

// Spends the days that are left, and adds up the cells. Work without free days counts with its penalty.
Sharing SpendRest(Sharing sharing, UnixTime time, std::vector<Offers>* offers) {
  sharing.total = 0;
  for (size_t i = 0; i < offers->size(); ++i) {
    const double days = sharing.days[i] + sharing.left;
    const PossibleCell& cell = (*offers)[i].Best(time, days);
    sharing.total += cell.worth;
    sharing.days[i] = cell.free_days;
    sharing.left = days - cell.free_days;
  }
  return sharing;
}

std::vector<PossibleCell> CellsThatProtectTotal(const std::vector<CellFacts>& assignments,
                                                const LatePolicyOfStudent& terms) {
  std::vector<Offers> offers;
  std::set<std::pair<UnixTime, size_t>> late_submissions;
  for (size_t i = 0; i < assignments.size(); ++i) {
    for (const PossibleCell& it :
         offers.emplace_back(assignments[i], terms).With(terms.free_days)) {
      if (it.late_since != 0) late_submissions.emplace(it.late_since, i);
    }
  }
  // Replays the late submissions. One takes days from other assignments only if the total does not fall.
  const Sharing start = {.days = std::vector<double>(offers.size()), .left = terms.free_days};
  Sharing sharing = start;
  for (const auto& [time, assignment] : late_submissions) {
    sharing = SpendRest(sharing, time, &offers);
    const Sharing other = SpendRest(Reshare(start, time, &offers), time, &offers);
    if (other.days[assignment] > sharing.days[assignment]) sharing = std::max(sharing, other);
  }
  std::vector<PossibleCell> cells;
  cells.reserve(offers.size());
  for (size_t i = 0; i < offers.size(); ++i) {
    const double days = sharing.days[i] + sharing.left;
    sharing.left = days - cells.emplace_back(offers[i].Final(days, terms.free_days)).free_days;
  }
  return cells;
}

std::vector<PossibleCell> CellsInDeadlineOrder(const std::vector<CellFacts>& assignments,
                                               const LatePolicyOfStudent& terms) {
  const std::vector<double> limits = LimitsInDeadlineOrder(assignments, terms);
  std::vector<PossibleCell> cells;
  cells.reserve(assignments.size());
  double left = terms.free_days;
  for (size_t i = 0; i < assignments.size(); ++i) {
    cells.push_back(
        Offers(assignments[i], terms).Final(std::min(left, limits[i]), terms.free_days));
    left -= cells.back().free_days;
  }
  return cells;
}

}  // namespace

std::vector<PossibleCell> ChooseCells(const std::vector<CellFacts>& assignments,
                                      const LatePolicyOfStudent& terms, FreeDaysOrder kept) {
  if (terms.free_days_order.value_or(kept) == FreeDaysOrder::kDeadline) {
    return CellsInDeadlineOrder(assignments, terms);
  }
  return CellsThatProtectTotal(assignments, terms);
}

}  // namespace grading
