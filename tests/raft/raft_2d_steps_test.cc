// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: checks of the page's steps. They give no points, and need none of the later steps.

#include <cstdint>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/step_failure.h"

namespace tests {
namespace {

// In a cluster of two, both servers have every committed entry, so neither needs InstallSnapshot.
const Cluster::Options kPairWithSnapshots = {.servers = 2, .snapshots = true};

// The commands exceed the budget of the saved state, so even a Raft that keeps old entries must compact.
void OutgrowLog(Cluster& cluster) {
  constexpr int64_t kLeastEntryBytes = 9;
  for (int64_t bytes = 0; bytes < raft_rules::kLogSize.count(); bytes += kLeastEntryBytes) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  }
}

LAB_TEST(Step2D, CompactsLog, 0, "A snapshot replaces the beginning of the log") {
  const sim::Rule& rule = raft_rules::kLogSize;
  Cluster cluster(world, kPairWithSnapshots);
  OutgrowLog(cluster);
  const auto is_compacted = [&] {
    return cluster.HasSavedSnapshot() && cluster.LogSize() < rule.count();
  };
  if (cluster.AwaitCompaction(is_compacted)) return;
  FailStep(
      cluster, cluster.HasSavedSnapshot() ? rule : raft_rules::kSavesSnapshots,
      absl::StrFormat("the services called Snapshot() every %d entries, up to index %d, but %s",
                      rule.count(1), cluster.last_committed(),
                      cluster.HasSavedSnapshot()
                          ? absl::StrFormat("a saved state is still %d bytes", cluster.LogSize())
                          : "no disk has a snapshot"),
      raft_guesses::kStepSnapshot.Text());
}

LAB_TEST(Step2D, RequestBeforeSnapshot, 0, "A late request carries entries that were dropped") {
  Cluster cluster(world, kPairWithSnapshots);
  Director director(cluster);
  const Cluster::Agreement everywhere = {.expected = 2, .retry = true};
  for (int i = 0; i < 3; ++i) cluster.AwaitAgreement(cluster.NewCommand(), everywhere);
  const std::vector<labrpc::Call> early = director.sent();
  cluster.AwaitSavedSnapshot();
  for (const labrpc::Call& call : early) {
    if (IsRequest(call, kAppendEntries)) cluster.network().Repeat(call);
  }
  SleepMillis(20);
  cluster.AwaitAgreement(cluster.NewCommand(), everywhere);
}

LAB_TEST(Step2D, BootsFromSnapshot, 0, "Restarted servers continue after their snapshots") {
  Cluster cluster(world, kPairWithSnapshots);
  cluster.AwaitSavedSnapshot();
  // The second restart reads a state that was saved after the snapshot.
  for (int restart = 0; restart < 2; ++restart) {
    for (const int server : {0, 1}) cluster.Crash(server);
    cluster.HealAll();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  }
}

LAB_TEST(Step2D, SendsSnapshot, 0, "A leader sends its snapshot to a follower that is far behind") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  cluster.AwaitSavedSnapshot();
  cluster.CheckInstallation();
}

}  // namespace
}  // namespace tests
