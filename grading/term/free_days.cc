// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/free_days.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <utility>

namespace grading {
namespace {

// The choices for the stages of one assignment, if it may use a certain number of free days.
struct Offer {
  std::vector<Choice> choices;
  double worth = 0;      // its part of the total
  double free_days = 0;  // that it uses
  double fewest_free_days = 0;
};

// Makes each offer of one assignment once.
class Offers {
 public:
  Offers(const AssignmentResults& stages, LateTerms terms)
      : stages_(stages), terms_(std::move(terms)) {}

  const Offer& With(double days) {
    const auto [known, is_new] = offers_.try_emplace(days);
    Offer& offer = known->second;
    if (!is_new) return offer;
    terms_.free_days = days;
    for (const StageResults& stage : stages_) {
      const Choice& choice = offer.choices.emplace_back(ChooseVersion(stage.results, terms_));
      offer.worth += stage.weight * choice.points;
      offer.free_days = std::max(offer.free_days, choice.free_days);
      offer.fewest_free_days = std::max(offer.fewest_free_days, choice.fewest_free_days);
    }
    return offer;
  }

  // The offers for up to `days` days, from the most days to the fewest.
  std::vector<const Offer*> UpTo(double days) {
    std::vector<const Offer*> all = {&With(days)};
    while (std::ceil(all.back()->free_days) - 1 >= all.front()->fewest_free_days) {
      all.push_back(&With(std::ceil(all.back()->free_days) - 1));
    }
    return all;
  }

 private:
  const AssignmentResults& stages_;
  LateTerms terms_;
  std::map<double, Offer> offers_;
};

// One offer for each of the first assignments.
struct Sharing {
  double total = 0;
  std::vector<const Offer*> offers;

  // Of two equal totals, the one with more free days for an earlier assignment wins.
  bool operator<(const Sharing& other) const {
    if (std::abs(total - other.total) > 1e-9) return total < other.total;
    return std::ranges::lexicographical_compare(offers, other.offers, {}, &Offer::free_days,
                                                &Offer::free_days);
  }
};

}  // namespace

std::vector<Choice> ChooseVersions(const std::vector<AssignmentResults>& assignments,
                                   const LateTerms& terms) {
  std::deque<Offers> offers;
  std::map<double, Sharing> best = {{terms.free_days, {}}};  // by the days that are left
  for (const AssignmentResults& assignment : assignments) {
    offers.emplace_back(assignment, terms);
    for (const auto& [left, before] : std::exchange(best, {})) {
      for (const Offer* offer : offers.back().UpTo(left)) {
        Sharing next = {before.total + offer->worth, before.offers};
        next.offers.push_back(offer);
        Sharing& known = best[left - offer->free_days];
        known = std::max(known, next);
      }
    }
  }
  Sharing winner;
  for (const auto& [left, sharing] : best) winner = std::max(winner, sharing);
  std::vector<Choice> choices;
  for (size_t i = 0; i < assignments.size(); ++i) {
    const Offer& with_all_days = offers[i].With(terms.free_days);
    for (size_t stage = 0; stage < assignments[i].size(); ++stage) {
      // A commit that is not graded yet may win with more days.
      const std::vector<NeededCommit>& more = with_all_days.choices[stage].commits;
      Choice& choice = choices.emplace_back(winner.offers[i]->choices[stage]);
      choice.commits.insert(choice.commits.end(), more.begin(), more.end());
    }
  }
  return choices;
}

}  // namespace grading
