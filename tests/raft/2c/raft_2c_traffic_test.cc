// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: the traffic of servers that have restarted.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"
#include "tests/raft/support/traffic.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, TrafficAfterRestarts, 1,
         "RPCs and bytes return to their budgets after a restart") {
  Cluster cluster(world, {.servers = 3});
  CheckRecovery(cluster, {.network_faults = false,
                          .restarts = true,
                          .operate = CommitOneCommand(cluster),
                          .measure = ReplicationTraffic(cluster)});
  cluster.CheckSomethingIsSaved();
}

}  // namespace
}  // namespace tests
