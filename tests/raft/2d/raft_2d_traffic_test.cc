// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: a follower that has caught up gets entries again, and no more snapshots. Section 7.

#include <optional>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/traffic.h"

namespace tests {
namespace {

LAB_TEST(Raft2D, InstallsAfterFaults, 1, "A follower that has caught up gets no more snapshots") {
  constexpr int kEntries = raft_rules::kLogSize.count(1);  // from one snapshot to the next
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const auto pass_snapshot = [&] {
    const int leader = cluster.AwaitOneLeader();
    for (int i = 0; i < kEntries; ++i) cluster.Start(leader, cluster.NewCommand());
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  };
  const auto measure = [&]() -> std::optional<Overrun> {
    const int64_t before = cluster.installs();
    for (int i = 0; i < kEntries; ++i) {
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    }
    const int64_t installs = cluster.installs() - before;
    const int64_t most = kEntries / raft_rules::kFewInstalls.count();
    if (installs <= most) return std::nullopt;
    return Overrun{
        &raft_rules::kFewInstalls,
        absl::StrFormat("%d InstallSnapshots were sent for %d entries", installs, kEntries),
        {.advice = absl::StrFormat("Expected at most %d.", most)}};
  };
  CheckRecovery(cluster,
                {.restarts = true, .most_faults = 3, .operate = pass_snapshot, .measure = measure});
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, InstallsAfterLateReplies, 1,
         "A late reply causes no lasting stream of snapshots") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CheckTrafficAfterLateReplies(cluster, MeasureLag(cluster));
  cluster.CheckInstallation();
}

}  // namespace
}  // namespace tests
