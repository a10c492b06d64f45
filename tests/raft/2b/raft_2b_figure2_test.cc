// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: requests that fail the check of the log, in each role. The table of cases is in figure2_checks.cc.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/figure2_checks.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, EachRole, 1, "Each role checks the term of a request it rejects") {
  Cluster cluster(world, {.servers = 3});
  CheckFigure2(cluster, "2B");
}

}  // namespace
}  // namespace tests
