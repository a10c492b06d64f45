// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: snapshots under steady commands, and in silence. Section 7.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/lost_messages.h"
#include "tests/raft/support/faults/load.h"
#include "tests/raft/support/faults/uneven_load.h"

namespace tests {
namespace {

LAB_TEST(Raft2D, AnyLoad, 2, "Snapshots under any load, and in silence after a lost message") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CheckUnderLoad(cluster);
  CheckBacklogsInSilence(cluster, /*crashes=*/true);
  cluster.CheckInstallation();
  LoseEachKindOfMessage(cluster, /*snapshots=*/true);
}

LAB_TEST(Raft2D, OtherSizes, 1, "Concurrent commands and snapshots, one to seven servers") {
  RunUnevenLoad(world, {.sizes = {1, 7, 4, 6, 2}, .crashes = true, .snapshots = true});
}

}  // namespace
}  // namespace tests
