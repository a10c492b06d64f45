// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/batch/batch_cluster.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

LAB_TEST(Batch6A, LonelyProposer, 10, "A leader without a majority executes nothing") {
  BatchCluster cluster(world);
  cluster.AwaitCommands(1);
  const int deposed = cluster.raft().AwaitOneLeader();
  cluster.raft().Disconnect(deposed);
  cluster.Submit(deposed);
  cluster.AwaitCommands(3);
  cluster.raft().Connect(deposed);
  cluster.AwaitCommands(3);
}

}  // namespace
}  // namespace tests
