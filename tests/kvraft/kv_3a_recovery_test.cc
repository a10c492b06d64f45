// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3A: neither a fault nor a request that has timed out does lasting harm to the service.

#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/recovery.h"

namespace tests {
namespace {

LAB_TEST(Kv3A, SpeedAfterFaults, 1, "Operations are fast again after a fault") {
  KvCluster cluster(world, {.servers = 3, .clients = 1});
  // A Put may run twice here without harm, because duplicates are the subject of other tests.
  const auto put = [&] { cluster.Put(0, "k", cluster.NewText()); };
  CheckRecovery(cluster.servers(),
                {.restarts = true,
                 .operate = put,
                 .measure = AverageDuration(kvraft_rules::kSpeed, "an operation", put)});
  cluster.Get(0, "k");
}

LAB_TEST(Kv3A, ResultAtTimeout, 2, "A result arrives just as its request times out") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  DelayResultsOnKey(cluster, cluster.servers());
}

}  // namespace
}  // namespace tests
