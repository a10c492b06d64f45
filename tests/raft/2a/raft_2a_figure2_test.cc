// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: terms, votes and timers, in each role. The table of cases is in figure2_checks.cc.

#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/figure2_checks.h"

namespace tests {
namespace {

LAB_TEST(Raft2A, EachRole, 1, "Each role checks the term of each request and reply") {
  sim::Enforce(raft_rules::kNewestTerm);
  sim::Enforce(raft_rules::kOldTerm);
  Cluster cluster(world, {.servers = 3});
  CheckFigure2(cluster, "2A");
}

}  // namespace
}  // namespace tests
