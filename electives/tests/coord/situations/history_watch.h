// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 5 that the calls and answers of a run show.

#ifndef RAFTLAB_TESTS_COORD_SITUATIONS_HISTORY_WATCH_H_
#define RAFTLAB_TESTS_COORD_SITUATIONS_HISTORY_WATCH_H_

#include <set>
#include <vector>

#include "absl/time/time.h"
#include "tests/coord/tree_history.h"

namespace tests::coord_situations {

struct Sessions {
  const EndedSessions& ended;
  const std::set<int>& closed;
  absl::Duration timeout;
};

// REQUIRES: the calls are in the order of their times, and none is open.
void FindInHistory(const std::vector<TreeCall>& calls, const Sessions& sessions);

}  // namespace tests::coord_situations

#endif  // RAFTLAB_TESTS_COORD_SITUATIONS_HISTORY_WATCH_H_
