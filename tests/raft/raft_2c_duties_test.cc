// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: saving a newer term, in each role. The table of cases is in duties.cc.

#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/duties.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, EachRole, 1, "Each role saves a newer term from each request and reply") {
  sim::Enforce(raft_rules::kSaveTerm);
  Cluster cluster(world, {.servers = 3});
  CheckDuties(cluster, "2C");
}

}  // namespace
}  // namespace tests
