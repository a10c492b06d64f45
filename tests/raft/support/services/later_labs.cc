// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/services/later_labs.h"

#include <optional>
#include <string>

namespace tests {

void WarnOfSlowCommands(Cluster& cluster) {
  constexpr int kCommands = 8;
  // kv.single-server excuses 35 ms. A service may use 5 of them, and 2 are a margin.
  const absl::Duration most = absl::Milliseconds(28);
  const int leader = cluster.AwaitOneLeader();
  const absl::Time end = sim::Now() + kCommands * most;
  for (int i = 0; i < kCommands && sim::Now() <= end; ++i) {
    const std::optional<raft::StartReply> started = cluster.Start(leader, cluster.NewCommand());
    if (!started.has_value() || !started->is_leader) return;
    while (!cluster.HasApplied(leader, started->index) && sim::Now() <= end) SleepMillis(1);
  }
  if (sim::Now() <= end || !cluster.Leads(leader)) return;
  cluster.world().Warn(
      sim::kJudge,
      "a command takes more than " + absl::FormatDuration(most) +
          " from Start() until the leader applies it. That costs no points in lab 2, but the speed "
          "tests of lab 3 allow only 33 ms for a whole operation. Send new entries at once, not "
          "with the next heartbeat, and wake the applier when they commit");
}

void WarnOfKeptEntries(Cluster& cluster, int64_t command_bytes) {
  constexpr int64_t kInterval = raft_rules::kLogSize.count(1);
  int snapshots = 0;
  for (int i = 0; i < 2 * kInterval && snapshots < 2; ++i) {
    std::string command = cluster.NewCommand();
    command.resize(static_cast<size_t>(command_bytes), 'x');
    const int64_t index = cluster.AwaitAgreement(command, {.expected = 1, .retry = true});
    if ((index + 1) % kInterval != 0) continue;
    ++snapshots;
    // Many designs keep the snapshot's last entry as a sentinel.
    if (cluster.AwaitCompaction([&] { return cluster.LogSize() < 2 * command_bytes; })) continue;
    return cluster.world().Warn(
        sim::kJudge,
        "Raft's saved state keeps large entries that the service's snapshot covers. Bound old "
        "entries in bytes, not by their number. That costs no points in 2D, but 3B and 4B have "
        "larger entries, and limit the size of the log");
  }
}

}  // namespace tests
