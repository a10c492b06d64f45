// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/deadline_order.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "grading/gradebook/attempts.h"

namespace grading {
namespace {

// The best versions of an assignment's stages under a limit on its free days.
struct Claim {
  double limit = 0;
  double worth = 0;
  double used_days = 0;
  double fixed_days = 0;  // that the first submissions take in any case
};

Claim ClaimWith(double days, const CellFacts& assignment, LatePolicyOfStudent terms) {
  terms.free_days = days;
  Claim claim = {.limit = days};
  for (const StageResults& stage : assignment.stages) {
    if (stage.results.empty()) continue;
    const std::vector<Choice> ranking = RankVersions(stage.results, terms);
    const Choice& best = *std::ranges::find_if(ranking, &Choice::is_graded);
    const bool may_spare = PolicyOf(stage.results).spares_free_days;
    const double fixed =
        may_spare ? std::min(best.free_days, best.first_late_days) : best.free_days;
    claim.worth += stage.weight_among_submitted * best.points();
    claim.used_days = std::max(claim.used_days, best.free_days);
    claim.fixed_days = std::max(claim.fixed_days, fixed);
  }
  return claim;
}

// The claim on all days that are `left`, and those in which a resubmission gets fewer.
std::vector<Claim> ClaimsUpTo(double left, const CellFacts& assignment,
                              const LatePolicyOfStudent& terms) {
  std::vector<Claim> claims = {ClaimWith(left, assignment, terms)};
  // More days may be left than planned, if an earlier cell is better without its late stage.
  claims.front().limit = terms.free_days;
  while (true) {
    const double fewer = std::ceil(claims.back().used_days) - 1;
    if (fewer < claims.front().fixed_days) return claims;
    claims.push_back(ClaimWith(fewer, assignment, terms));
  }
}

// One claim for each of the first assignments.
struct Allotment {
  double total = 0;
  std::vector<double> used_days;
  std::vector<double> limits;

  // Of two equal totals, the one with more free days for an earlier assignment wins.
  bool operator<(const Allotment& other) const {
    return std::abs(total - other.total) > 1e-9 ? total < other.total : used_days < other.used_days;
  }
};

}  // namespace

std::vector<double> LimitsInDeadlineOrder(const std::vector<CellFacts>& assignments,
                                          const LatePolicyOfStudent& terms) {
  std::map<double, Allotment> best = {{terms.free_days, {}}};  // by the days that are left
  for (const CellFacts& assignment : assignments) {
    for (const auto& [left, before] : std::exchange(best, {})) {
      for (const Claim& claim : ClaimsUpTo(left, assignment, terms)) {
        Allotment next = before;
        next.total += claim.worth;
        next.used_days.push_back(claim.used_days);
        next.limits.push_back(claim.limit);
        Allotment& known = best[left - claim.used_days];
        known = std::max(known, next);
      }
    }
  }
  Allotment winner;
  for (const auto& [left, allotment] : best) winner = std::max(winner, allotment);
  return winner.limits;
}

}  // namespace grading
