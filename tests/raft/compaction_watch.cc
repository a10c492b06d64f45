// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/compaction_watch.h"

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
  const bool is_compacted = stretch.removed > 0 && 2 * stretch.removed >= stretch.added;
  if (!is_compacted && stretch.state_bytes <= most_bytes_) return;
  sim::CountOccasion(task_, is_compacted);
  stretch = {.state_bytes = stretch.state_bytes};
}

}  // namespace tests
