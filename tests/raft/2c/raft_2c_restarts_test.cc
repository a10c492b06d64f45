// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: each state that a server saves is one that it can restart from. Figure 2, "Persistent state".

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/faults/restarts.h"
#include "tests/raft/support/faults/uneven_load.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, EachSavedState, 2,
         "A server in each role restarts from each state that it saves") {
  Cluster cluster(world, {.servers = 3, .slowest_save = absl::Milliseconds(2)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  cluster.CheckSomethingIsSaved();
  RestartAfterEachSave(cluster, BurstsOfCommands(cluster, /*lag=*/0));
}

LAB_TEST(Raft2C, OtherSizes, 1, "Concurrent commands and crashes, one to seven servers") {
  RunUnevenLoad(world, {.sizes = {1, 7, 4, 6, 2}, .crashes = true});
}

}  // namespace
}  // namespace tests
