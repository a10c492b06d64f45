// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: commands that come steadily, in bursts, or not at all. Sections 5.3 and 5.6.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/lost_messages.h"
#include "tests/raft/support/faults/load.h"
#include "tests/raft/support/faults/uneven_load.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, AnyLoad, 3, "A stable leader commits commands under any load") {
  Cluster cluster(world, {.servers = 3});
  CheckUnderLoad(cluster);
}

LAB_TEST(Raft2B, Silence, 2, "Followers catch up without new commands, whatever was lost") {
  Cluster cluster(world, {.servers = 3});
  CheckBacklogsInSilence(cluster, /*crashes=*/false);
  LoseEachKindOfMessage(cluster, /*snapshots=*/false);
}

LAB_TEST(Raft2B, SevenServers, 2, "Concurrent commands and changing partitions, seven servers") {
  RunUnevenLoad(world, {.sizes = {7}});
}

LAB_TEST(Raft2B, OtherSizes, 1, "Concurrent commands and changing partitions, other sizes") {
  RunUnevenLoad(world, {.sizes = {1, 4, 6, 2}});
}

}  // namespace
}  // namespace tests
