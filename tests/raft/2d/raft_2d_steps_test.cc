// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: checks of the page's steps. They give no points, and need none of the later steps.

#include <cstdint>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/step_failure.h"

namespace tests {
namespace {

// In a cluster of two, both servers have every committed entry, so neither needs InstallSnapshot.
const Cluster::Options kPairWithSnapshots = {.servers = 2, .snapshots = true};

// The commands exceed the budget of the saved state, so even a Raft that keeps old entries must compact.
void OutgrowLog(Cluster& cluster, int servers) {
  constexpr int64_t kLeastEntryBytes = 9;
  for (int64_t bytes = 0; bytes < raft_rules::kLogSize.count(); bytes += kLeastEntryBytes) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = servers, .retry = true});
  }
}

// Returns a disconnected follower. Its next entry is the last one of the leader's first snapshot.
int LeaveFollowerBehind(Cluster& cluster) {
  const int64_t first_snapshot = raft_rules::kLogSize.count(1) - 1;
  while (cluster.last_committed() < first_snapshot - 1)
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int follower = cluster.After(cluster.AwaitOneLeader());
  cluster.Disconnect(follower);
  OutgrowLog(cluster, /*servers=*/2);
  return follower;
}

LAB_TEST(Step2D, CompactsLog, 0, "A snapshot replaces the beginning of the log") {
  const sim::Rule& rule = raft_rules::kLogSize;
  Cluster cluster(world, kPairWithSnapshots);
  OutgrowLog(cluster, /*servers=*/2);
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

LAB_TEST(Step2D, LateSnapshots, 0, "The service offers old snapshots, and one of an earlier term") {
  sim::Enforce(raft_rules::kPreviousEntry);
  Cluster cluster(world, kPairWithSnapshots);
  const Cluster::Agreement everywhere = {.expected = 2, .retry = true};
  for (int i = 0; i < 4; ++i) cluster.AwaitAgreement(cluster.NewCommand(), everywhere);
  cluster.Disconnect(0);
  SleepMillis(2500);  // the follower begins a new term
  cluster.Connect(0);
  cluster.AwaitOneLeader();
  for (const int64_t age : {0, 2}) {
    for (const int server : {0, 1}) cluster.OfferSnapshot(server, age);
    SleepMillis(300);  // the heartbeats name the snapshot's last entry
  }
  cluster.AwaitAgreement(cluster.NewCommand(), everywhere);
}

LAB_TEST(Step2D, FollowerFallsBehind, 0, "A leader drops entries that a follower lacks") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  LeaveFollowerBehind(cluster);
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

// True if the leader that sent this snapshot has since sent the same follower the entries after it.
bool HasMovedOn(const Director& director, const labrpc::Call& reply) {
  const InstallRequest snapshot = ReadInstallRequest(reply);
  return nullptr != director.LastSent([&](const labrpc::Call& call) {
    if (!IsRequest(call, kAppendEntries) || !IsBetween(call, reply.from, reply.to)) return false;
    const AppendRequest request = ReadAppendRequest(call);
    const bool is_later = request.term == snapshot.term && call.sent_at > reply.sent_at;
    return is_later && request.prev_log_index >= snapshot.last_included_index;
  });
}

LAB_TEST(Step2D, ContinuesAfterSnapshot, 0, "After the reply, a leader sends entries again") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const int follower = LeaveFollowerBehind(cluster);
  // The snapshot then belongs to an earlier term than its request.
  for (const int steps : {1, 2}) cluster.RestartAndConnect(cluster.After(follower, steps));
  Director director(cluster);
  cluster.Connect(follower);
  const auto is_reply = [](const labrpc::Call& call) { return IsReply(call, kInstallSnapshot); };
  const auto has_moved_on = [&] {
    const labrpc::Call* const reply = director.LastSent(is_reply);
    return reply != nullptr && HasMovedOn(director, *reply);
  };
  const sim::Rule& rule = raft_rules::kAgreement;
  if (director.TryAwait(has_moved_on, rule.time())) return;
  const labrpc::Call* const reply = director.LastSent(is_reply);
  if (reply == nullptr) return cluster.CheckInstallation();
  FailStep(
      cluster, rule,
      absl::StrFormat("n%d replied with term %d to n%d's snapshot through index %d, but got no "
                      "AppendEntries for the entries after it within %s",
                      follower, ReadReplyTerm(*reply), reply->from,
                      ReadInstallRequest(*reply).last_included_index, rule.Shown()),
      raft_guesses::kSameSnapshot.Text());
}

}  // namespace
}  // namespace tests
