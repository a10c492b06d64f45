// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/snapshot_lag.h"

namespace tests {
namespace {

// A little more than one snapshot covers.
constexpr int64_t kBehindFirstSnapshot = 12;

// A follower is away until the others have applied `index`.
bool NeedsSnapshotAfter(Cluster& cluster, int64_t index) {
  const int leader = cluster.StartOverWithLeader();
  const int follower = cluster.After(leader);
  const int64_t installs_before = cluster.installs();
  const auto is_sent = [&] { return cluster.installs() > installs_before; };
  cluster.Disconnect(follower);
  for (int64_t last = cluster.last_committed(); last + 1 < index; ++last) {
    cluster.Start(leader, cluster.NewCommand());
  }
  const int64_t last = cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  cluster.Connect(follower);
  const absl::Time end = sim::Now() + raft_rules::kAgreement.time(1);
  while (!is_sent() && !cluster.HasApplied(follower, last) && sim::Now() < end) SleepMillis(20);
  return is_sent();
}

}  // namespace

int64_t MeasureLag(Cluster& cluster) {
  if (!cluster.runs_raft()) return 0;
  sim::Log(sim::Topic::kTest, "measuring how many entries a follower must miss to need a snapshot");
  // No log with the last of these numbers of entries is within raft_rules::kLogSize.
  for (const int64_t lag : {0, 10, 20, 40, 80, 150, 280}) {
    if (NeedsSnapshotAfter(cluster, kBehindFirstSnapshot + lag)) return lag;
  }
  return 0;
}

void HoldSnapshots(Director& director, int leader, int follower) {
  const auto except = [=](const labrpc::Call& call) -> std::optional<Fate> {
    if (!IsBetween(call, leader, follower)) return std::nullopt;
    if (call.method == kInstallSnapshot) return IsRequest(call) ? Fate::kHold : Fate::kDeliver;
    const bool is_heartbeat =
        call.method == kAppendEntries && ReadAppendRequest(call).entries.empty();
    return is_heartbeat ? Fate::kDeliver : Fate::kLose;
  };
  director.Follow(leader, {3 - leader - follower}, except);
}

void SnapshotRetries::Retry(const std::function<bool(int64_t lag)>& schedule) {
  director_.Retry([&] {
    const int64_t installs_before = cluster_.installs();
    const bool has_ended = schedule(lag());
    const bool was_sent = cluster_.installs() > installs_before;
    if (was_sent || lag_.has_value() || !director_.HasTimeForRound()) return has_ended;
    director_.Heal();
    cluster_.PauseAtSnapshot(-1);
    cluster_.HealAll();
    lag_ = MeasureLag(cluster_);
    // A schedule that has ended without a snapshot has not met its situation.
    return has_ended && lag() == 0;
  });
}

}  // namespace tests
