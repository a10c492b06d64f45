// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3B: a check of the page's first step. It gives no points.

#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

LAB_TEST(Step3B, OnlyWithLimit, 0, "A service without a limit takes no snapshot") {
  sim::Enforce(kvraft_rules::kNoSnapshots);
  KvCluster cluster(world, {.servers = 3, .max_raft_state = 0});
  for (int i = 0; i < 10; ++i) cluster.Put(0, "k", cluster.NewText());
  cluster.CheckLogSizes();
}

}  // namespace
}  // namespace tests
