// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: InstallSnapshot and its reply, in each role. The table of cases is in figure2_checks.cc.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/figure2_checks.h"

namespace tests {
namespace {

LAB_TEST(Raft2D, EachRole, 1, "Each role checks the terms of snapshots and their replies") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CheckFigure2(cluster, "2D");
}

}  // namespace
}  // namespace tests
