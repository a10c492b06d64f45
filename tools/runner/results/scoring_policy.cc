// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/scoring_policy.h"

#include <algorithm>
#include <iterator>

namespace runner {

std::optional<ScoringPolicy> ParseScoringPolicy(std::string_view name) {
  const auto* const found = std::ranges::find(kScoringPolicyNames, name);
  if (found == std::end(kScoringPolicyNames)) return std::nullopt;
  return static_cast<ScoringPolicy>(found - kScoringPolicyNames);
}

ScoringPolicy ScoringPolicyOf(const StagePolicies& countings, std::string_view stage) {
  const auto found = std::ranges::find(countings, stage, &StagePolicy::stage);
  return found == countings.end() ? ScoringPolicy::kByShare : found->way;
}

}  // namespace runner
