// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: a cluster of one gets no reply that could trigger a commit. Section 5.3.

#include "sim/world/excuses.h"
#include "tests/harness/prerequisite.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/services/later_labs.h"

namespace tests {
namespace {

[[maybe_unused]] const bool kNeedOneRaft =
    RegisterPrerequisite({"Raft2B.SingleServer", "Raft2B.AnySize", "Raft2C.SingleServer",
                          "Raft2D.AnySnapshots", "Raft2E.AnySize"},
                         [] { return TryOneRaft(/*steady=*/false); });

LAB_TEST(Raft2B, SingleServer, 1, "A cluster of one commits its commands") {
  sim::Enforce(raft_rules::kElectsAlone);  // more servers could not show this test's subject
  Cluster cluster(world, {.servers = SupportedSize(1)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1});
  WarnOfSlowCommands(cluster);
}

}  // namespace
}  // namespace tests
