// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: commands that come steadily, in bursts, or not at all. Sections 5.3 and 5.6.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/load.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, AnyLoad, 3, "A stable leader commits commands under any load") {
  Cluster cluster(world, {.servers = 3});
  CheckUnderLoad(cluster);
}

LAB_TEST(Raft2B, Silence, 2, "A follower catches up without new commands") {
  Cluster cluster(world, {.servers = 3});
  CheckBacklogsInSilence(cluster, /*crashes=*/false);
}

}  // namespace
}  // namespace tests
