// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/services/claims.h"

#include <utility>

namespace tests {

void Claims::Add(const std::vector<const Cluster*>& clusters, const std::string& text,
                 std::function<void()> blame) {
  Claim claim{.text = text, .places = {}, .blame = std::move(blame)};
  for (const Cluster* servers : clusters) {
    // Then nobody looks at the messages, so it is not known what is committed.
    if (servers->world().options().variation.only_symptoms) return;
    if (servers->IndexOf(text) > 0) return;
    claim.places.push_back({servers, servers->MayBeCommittedThrough()});
  }
  Check(claim);
  claims_.push_back(std::move(claim));
}

void Claims::Check() const {
  for (const Claim& claim : claims_) Check(claim);
}

void Claims::Check(const Claim& claim) {
  for (const auto& [servers, through] : claim.places) {
    if (servers->last_committed() < through) return;  // the entry may still be applied
    const int64_t index = servers->IndexOf(claim.text);
    if (index > 0 && index <= through) return;
  }
  claim.blame();
}

}  // namespace tests
