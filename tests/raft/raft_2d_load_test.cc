// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: snapshots under steady commands, and in silence. Section 7.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/load.h"

namespace tests {
namespace {

LAB_TEST(Raft2D, AnyLoad, 2, "Snapshots under any load, and while idle") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CheckUnderLoad(cluster);
  CheckBacklogsInSilence(cluster, /*crashes=*/true);
  cluster.CheckInstallation();
}

}  // namespace
}  // namespace tests
