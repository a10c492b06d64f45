// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides whether the clients have heard of the changes that they watched.

#ifndef RAFTLAB_TESTS_COORD_WATCH_HISTORY_H_
#define RAFTLAB_TESTS_COORD_WATCH_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coord/operation.h"
#include "linearizability/report.h"
#include "tests/coord/tree_history.h"

namespace tests {

struct TreeChange {
  int64_t zxid = 0;
  std::string path;
  coord::Event::Kind kind = coord::Event::Kind::kCreated;  // or kDeleted, or kDataChanged
  int64_t earliest_ns = 0;  // the change did not happen before this time
};

// `changes` are all changes of the tree, by zxid. The client must hear of a change before any answer that
// shows it, and must hear of nothing else. If several changes come together, the event may describe any of
// them. An event may come before the call that sets its watch returns, and need not come once the client's
// session has ended.
std::optional<TreeReport> CheckWatches(const std::vector<TreeCall>& calls,
                                       const std::vector<TreeChange>& changes,
                                       const EndedSessions& ended = {});

// Finds an event of this call for which no client has begun a change. Other calls may be open.
std::optional<TreeReport> FindImpossibleEvent(const std::vector<TreeCall>& calls, size_t index);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_WATCH_HISTORY_H_
