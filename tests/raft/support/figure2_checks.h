// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the duties of Figure 2 in each role, for each message that can trigger them. The table is in
// figure2_checks.cc.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FIGURE2_CHECKS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FIGURE2_CHECKS_H_

#include <string_view>

#include "tests/raft/cluster.h"

namespace tests {

// Checks the cells of the table that belong to `stage`, "2A" to "2D". Their order is mostly random, because
// servers with slow timers do not get through all of them in one run.
// REQUIRES: three servers and no Director; in 2D, the services make snapshots.
void CheckFigure2(Cluster& cluster, std::string_view stage);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FIGURE2_CHECKS_H_
