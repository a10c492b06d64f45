// Part of Raftlab, under the MIT License (see LICENSE).
//
// The scoring policies (docs/points.md). A stage keeps the one that it has begun with, so those of
// earlier releases stay.

#ifndef RAFTLAB_RUNNER_RESULTS_SCORING_POLICY_H_
#define RAFTLAB_RUNNER_RESULTS_SCORING_POLICY_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "runner/results/results.h"

namespace runner {

enum class ScoringPolicy { kByShare, kByMistake, kStrict };

// In the order of the enum.
inline constexpr std::string_view kScoringPolicyNames[] = {"by-share", "by-mistake", "strict"};
inline std::string ScoringPolicyName(ScoringPolicy way) {
  return std::string(kScoringPolicyNames[static_cast<size_t>(way)]);
}
std::optional<ScoringPolicy> ParseScoringPolicy(std::string_view name);

struct StagePolicy {
  std::string stage;
  ScoringPolicy way = ScoringPolicy::kByShare;

  bool operator==(const StagePolicy&) const = default;
};
BOOST_DESCRIBE_STRUCT(StagePolicy, (), (stage, way))

// A stage that is not in the list is counted by share.
using StagePolicies = std::vector<StagePolicy>;
ScoringPolicy ScoringPolicyOf(const StagePolicies& countings, std::string_view stage);

}  // namespace runner

template <>
struct labgob::EnumNames<runner::ScoringPolicy> {
  static constexpr const auto& names = runner::kScoringPolicyNames;
};

#endif  // RAFTLAB_RUNNER_RESULTS_SCORING_POLICY_H_
