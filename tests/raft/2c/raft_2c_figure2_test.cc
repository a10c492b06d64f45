// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: saving a newer term, in each role. The table of cases is in figure2_checks.cc.

#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/figure2_checks.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, EachRole, 1, "Each role saves a newer term from each request and reply") {
  sim::Enforce(raft_rules::kSaveTerm);
  Cluster cluster(world, {.servers = 3});
  CheckFigure2(cluster, "2C");
}

}  // namespace
}  // namespace tests
