// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] The log of Figure 2. Indices begin with 1.
// [2D] A snapshot may have replaced the first entries (section 7). The others keep their indices.

#ifndef RAFTLAB_RAFT_LOG_H_
#define RAFTLAB_RAFT_LOG_H_

#include <cstdint>
#include <vector>

#include <boost/describe.hpp>  // [2C]

#include "raft/messages.h"

namespace raft {

struct Log {
  int64_t snapshot_index = 0;  // [2D] Figure 13: lastIncludedIndex
  int64_t snapshot_term = 0;   // [2D] Figure 13: lastIncludedTerm
  std::vector<LogEntry> entries;

  // An empty log has last_index() == first_index() - 1.
  int64_t first_index() const;
  int64_t last_index() const { return first_index() - 1 + std::ssize(entries); }
  int64_t last_term() const { return TermAt(last_index()); }

  // REQUIRES: first_index() <= index <= last_index().
  const LogEntry& At(int64_t index) const;
  // REQUIRES: first_index() - 1 <= index <= last_index().
  int64_t TermAt(int64_t index) const;
  // The first index with the same term as the entry at `index`.
  int64_t FirstOfTermAt(int64_t index) const;
  // The last index of `term` that is not after `index`, or 0 if there is none.
  int64_t LastOfTerm(int64_t term, int64_t index) const;
  // At most `most` entries, beginning with the entry at `index`.
  std::vector<LogEntry> From(int64_t index, int64_t most) const;

  // Removes the entry at `index` and all later entries.
  void TruncateFrom(int64_t index);
  // [2D] Removes the entries through `index`, which a snapshot replaces. Later entries stay.
  void CompactThrough(int64_t index, int64_t term);
};
BOOST_DESCRIBE_STRUCT(Log, (), (snapshot_index, snapshot_term, entries))  // [2C]

}  // namespace raft

#endif  // RAFTLAB_RAFT_LOG_H_
