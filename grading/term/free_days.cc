// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/free_days.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <utility>

namespace grading {
namespace {

// The choices of one stage, by the number of free days that it may use.
class Offers {
 public:
  Offers(const std::vector<Grade>& results, LateTerms terms)
      : results_(results), terms_(std::move(terms)) {}

  const Choice& With(double days) {
    terms_.free_days = days;
    if (!choices_.contains(days)) choices_[days] = ChooseSubmission(results_, terms_);
    return choices_[days];
  }

  // The choices for up to `days` days, from the most days to the fewest.
  std::vector<const Choice*> UpTo(double days) {
    std::vector<const Choice*> all = {&With(days)};
    while (std::ceil(all.back()->free_days) - 1 >= all[0]->fewest_free_days) {
      all.push_back(&With(std::ceil(all.back()->free_days) - 1));
    }
    return all;
  }

 private:
  const std::vector<Grade>& results_;
  LateTerms terms_;
  std::map<double, Choice> choices_;
};

// The choices for the first stages.
struct Sharing {
  double total = 0;
  std::vector<const Choice*> choices;

  // Of two equal totals, the one with more free days for an earlier stage wins.
  bool operator<(const Sharing& other) const {
    if (std::abs(total - other.total) > 1e-9) return total < other.total;
    return std::ranges::lexicographical_compare(choices, other.choices, {}, &Choice::free_days,
                                                &Choice::free_days);
  }
};

}  // namespace

std::vector<Choice> ChooseSubmissions(const std::vector<StageResults>& stages,
                                      const LateTerms& terms) {
  std::deque<Offers> offers;
  std::map<double, Sharing> best = {{terms.free_days, {}}};  // by the days that are left
  for (const StageResults& stage : stages) {
    offers.emplace_back(stage.results, terms);
    for (const auto& [left, before] : std::exchange(best, {})) {
      for (const Choice* choice : offers.back().UpTo(left)) {
        Sharing next = {before.total + stage.weight * choice->points, before.choices};
        next.choices.push_back(choice);
        Sharing& known = best[left - choice->free_days];
        known = std::max(known, next);
      }
    }
  }
  Sharing winner;
  for (const auto& [left, sharing] : best) winner = std::max(winner, sharing);
  std::vector<Choice> choices;
  for (size_t i = 0; i < stages.size(); ++i) {
    // A commit that is not graded yet may win with more days.
    const std::vector<NeededCommit>& more = offers[i].With(terms.free_days).commits;
    std::vector<NeededCommit>& commits = choices.emplace_back(*winner.choices[i]).commits;
    commits.insert(commits.end(), more.begin(), more.end());
  }
  return choices;
}

}  // namespace grading
