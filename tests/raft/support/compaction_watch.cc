// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/compaction_watch.h"

#include <algorithm>

#include "absl/time/time.h"
#include "sim/world/occasions.h"
#include "tests/oracles/rules.h"

namespace tests {

void CompactionWatch::Saved(int server, int64_t state_bytes) {
  Stretch& stretch = stretches_[server];
  const int64_t growth = state_bytes - stretch.state_bytes;
  if (growth > 0) {
    stretch.added += growth;
  } else {
    stretch.removed -= growth;
  }
  stretch.state_bytes = state_bytes;
}

void CompactionWatch::Applied(int server, sim::Nanos now) {
  constexpr int64_t kFewestEntries = 50;
  // A compaction may come this much later than its entries.
  constexpr absl::Duration kShortestStretch = raft_rules::kServiceCompacts.time(1);
  Stretch& stretch = stretches_[server];
  if (stretch.entries++ == 0) stretch.began = now;
  if (stretch.entries < kFewestEntries) return;
  if (absl::Nanoseconds(now - stretch.began) < kShortestStretch) return;
  const bool is_compacted = HasCompacted();
  if (!is_compacted && !AreAllTooLarge(stretch.entries / 2)) return;
  sim::CountOccasion(task_, is_compacted);
  for (auto& [each, ended] : stretches_) ended = {.state_bytes = ended.state_bytes};
}

bool CompactionWatch::HasCompacted() const {
  int64_t added = 0;
  int64_t removed = 0;
  for (const auto& [server, stretch] : stretches_) {
    added = std::max(added, stretch.added);
    removed = std::max(removed, stretch.removed);
  }
  return removed > 0 && 2 * removed >= added;
}

bool CompactionWatch::AreAllTooLarge(int64_t fewest_entries) const {
  return std::ranges::all_of(stretches_, [&](const auto& of_server) {
    const Stretch& stretch = of_server.second;
    return stretch.entries < fewest_entries || stretch.state_bytes > most_bytes_;
  });
}

}  // namespace tests
