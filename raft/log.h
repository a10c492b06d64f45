// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RAFT_LOG_H_
#define RAFTLAB_RAFT_LOG_H_

#include <cstdint>
#include <vector>

#include "raft/messages.h"

namespace raft {

// The log of Figure 2. A snapshot may have replaced the first entries (section 7), through
// `snapshot_index`. Indices count from the start of the whole log and begin with 1.
struct Log {
  int64_t snapshot_index = 0;  // Figure 13: lastIncludedIndex
  int64_t snapshot_term = 0;   // Figure 13: lastIncludedTerm
  std::vector<LogEntry> entries;

  int64_t last_index() const { return snapshot_index + static_cast<int64_t>(entries.size()); }
  int64_t last_term() const { return TermAt(last_index()); }
  // REQUIRES: snapshot_index < index <= last_index().
  const LogEntry& At(int64_t index) const;
  // REQUIRES: snapshot_index <= index <= last_index().
  int64_t TermAt(int64_t index) const;
  // The first index with the same term as the entry at `index`, not counting compacted entries.
  int64_t FirstOfTermAt(int64_t index) const;
  // The last index of `term` that is not after `index`, or 0 if there is none.
  int64_t LastOfTerm(int64_t term, int64_t index) const;
  // At most `most` entries, beginning with the entry at `index`.
  std::vector<LogEntry> From(int64_t index, int64_t most) const;
  // Removes the entry at `index` and all later entries.
  void TruncateFrom(int64_t index);
  // Removes the entries through `index`, which a snapshot now replaces. Later entries stay.
  void CompactThrough(int64_t index, int64_t term);
};
BOOST_DESCRIBE_STRUCT(Log, (), (snapshot_index, snapshot_term, entries))

}  // namespace raft

#endif  // RAFTLAB_RAFT_LOG_H_
