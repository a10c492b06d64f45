// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_messages.h"

#include <array>

#include "shardkv/design.h"

namespace shardkv {

std::string MethodOf(Verb verb) {
  static constexpr std::array kNames = {"Plain",   "Peek",    "Prepare", "OnePhase", "Coordinate",
                                        "Decide",  "Finish",  "Forget",  "Adopt",    "Fetch",
                                        "Install", "Arrived", "Delete",  "Reported"};
  return std::string("Group.") +
         (design::kOneGroupRpc ? "Request" : kNames.at(static_cast<size_t>(verb)));
}

std::optional<Claim> ClaimOf(const Plan& plan) {
  const Part& any = plan.begin()->second;
  if (any.attempt.tries < design::kTriesBeforeClaim) return std::nullopt;
  Claim claim{.born = any.born};
  for (const auto& [shard, part] : plan) {
    for (const auto& [place, step] : part.steps) claim.keys.insert(step.key);
  }
  return claim;
}

Outcome Combine(const std::vector<Vote>& votes) {
  Vote all;
  for (const Vote& vote : votes) {
    all.seen.insert(vote.seen.begin(), vote.seen.end());
    all.failed.insert(vote.failed.begin(), vote.failed.end());
  }
  if (!all.failed.empty()) {
    const auto& check = design::kNamesFirstCheck ? *all.failed.begin() : *all.failed.rbegin();
    return {.refused_by = check.first, .seen = {check.second}};
  }
  Outcome outcome;
  for (const auto& [place, text] : all.seen) outcome.seen.push_back(text);
  return outcome;
}

}  // namespace shardkv
