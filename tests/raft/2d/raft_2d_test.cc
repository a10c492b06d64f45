// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: log compaction. Section 7. The service makes a snapshot at every tenth index.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/faults/rush.h"
#include "tests/raft/support/faults/swarm.h"

namespace tests {
namespace {

// A log that is compacted every ten entries is never longer than this many bytes.
constexpr int64_t kLongestLog = raft_rules::kLogSize.count();

constexpr uint64_t kLongestLag = 280;

enum class Fault { kNone, kDisconnect, kCrash };

void CheckLogSize(Cluster& cluster) {
  if (cluster.AwaitCompaction([&] { return cluster.LogSize() < kLongestLog; })) return;
  cluster.FailUnlessExcused(
      raft_rules::kLogSize,
      absl::StrFormat("a server's persisted Raft state is %d bytes, though the service snapshots "
                      "every %d entries",
                      cluster.LogSize(), raft_rules::kLogSize.count(1)),
      {.advice = absl::StrFormat("Expected less than %d. Snapshot() must drop the log up to its "
                                 "index, and save the rest.",
                                 kLongestLog)});
}

// A few are allowed: a follower may just miss entries that its leader drops.
void CheckInstalls(Cluster& cluster) {
  if (sim::IsOff(raft_rules::kFewInstalls)) return;
  const int64_t allowed = cluster.last_committed() / raft_rules::kFewInstalls.count();
  if (cluster.installs() <= allowed) return;
  cluster.Fail(raft_rules::kFewInstalls,
               absl::StrFormat("%d InstallSnapshots were sent for %d entries, though nothing "
                               "failed and no follower was disconnected",
                               cluster.installs(), cluster.last_committed()),
               {.advice = absl::StrFormat("Expected at most %d.", allowed),
                .citation = "A snapshot is for a follower that lacks an entry that the leader's "
                            "log no longer has (section 7)."});
}

// Again and again one server is away, while the others drop entries that this server lacks.
void SnapshotAndInstall(sim::World& world, Fault fault, bool reliable) {
  Cluster cluster(world, {.servers = 3, .reliable = reliable, .snapshots = true});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  int leader = cluster.AwaitOneLeader();

  // Four tests have faults, and each of their rounds takes long.
  const int rounds = fault == Fault::kNone ? 30 : 15;
  uint64_t lag = 0;  // as in snapshot_lag.h
  for (int round = 0; round < rounds; ++round) {
    const bool needs_more = fault != Fault::kNone && round >= 4 && cluster.installs() == 0;
    if (needs_more && cluster.runs_raft()) lag = std::min(2 * lag + 10, kLongestLag);
    int victim = cluster.After(leader);
    int sender = leader;
    if (round % 3 == 1) std::swap(victim, sender);

    if (fault == Fault::kDisconnect) cluster.Disconnect(victim);
    if (fault == Fault::kCrash) cluster.Crash(victim);
    if (fault != Fault::kNone) {
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
    }
    // Enough commands for a snapshot in some rounds, but not in all.
    const uint64_t commands = lag + 5 + cluster.chance().Choose(10, "commands");
    for (uint64_t i = 0; i < commands; ++i) cluster.Start(sender, cluster.NewCommand());
    cluster.AwaitAgreement(cluster.NewCommand(),
                           {.expected = fault == Fault::kNone ? 3 : 2, .retry = true});
    CheckLogSize(cluster);

    if (fault == Fault::kDisconnect) cluster.Connect(victim);
    if (fault == Fault::kCrash) cluster.RestartAndConnect(victim);
    if (fault != Fault::kNone) {
      // The victim may need an InstallSnapshot to catch up.
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
      leader = cluster.AwaitOneLeader();
    }
  }
  if (fault == Fault::kNone) {
    CheckInstalls(cluster);
    return cluster.CheckCompaction();
  }
  cluster.CheckInstallation();
  if (!reliable) CrossFirstEntries(cluster);  // such a network also repeats requests
}

LAB_TEST(Raft2D, SnapshotBasic, 7, "Snapshots without failures") {
  sim::Enforce(raft_rules::kLogSize);
  SnapshotAndInstall(world, Fault::kNone, true);
}

LAB_TEST(Raft2D, SnapshotInstall, 7, "Install snapshots after a disconnection") {
  sim::Enforce(raft_rules::kLogSize);
  SnapshotAndInstall(world, Fault::kDisconnect, true);
}

LAB_TEST(Raft2D, SnapshotInstallUnreliable, 7,
         "Install snapshots after a disconnection (unreliable)") {
  SnapshotAndInstall(world, Fault::kDisconnect, false);
}

LAB_TEST(Raft2D, SnapshotInstallCrash, 7, "Install snapshots after a crash") {
  SnapshotAndInstall(world, Fault::kCrash, true);
}

LAB_TEST(Raft2D, SnapshotInstallUnCrash, 7, "Install snapshots after a crash (unreliable)") {
  SnapshotAndInstall(world, Fault::kCrash, false);
}

bool IsOddSeed(sim::World& world) { return VariantOfSeed(world, 2) == 1; }

void RestartAll(Cluster& cluster) {
  for (int server = 0; server < cluster.size(); ++server) cluster.Crash(server);
  for (int server = 0; server < cluster.size(); ++server) cluster.RestartAndConnect(server);
}

LAB_TEST(Raft2D, SnapshotAllCrash, 7, "All servers crash and restart") {
  Cluster cluster(world, {.servers = 3, .reliable = IsOddSeed(world), .snapshots = true});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  for (int round = 0; round < 5; ++round) {
    const uint64_t commands = 5 + cluster.chance().Choose(10, "commands");
    for (uint64_t i = 0; i < commands; ++i) {
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    }
    const int64_t before =
        cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    RestartAll(cluster);
    const int64_t after =
        cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    if (after <= before) {
      cluster.Fail(
          raft_rules::kStartIndex,
          absl::StrFormat("index %d was agreed on, all servers crashed, and the next command got "
                          "index %d",
                          before, after));
    }
  }
  cluster.CheckCompaction();
}

LAB_TEST(Raft2D, SnapshotInit, 6, "A snapshot survives more than one restart") {
  sim::Enforce(raft_rules::kSnapshotRepeat);
  Cluster cluster(world, {.servers = 3, .reliable = IsOddSeed(world), .snapshots = true});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  // Enough commands for a snapshot.
  for (int i = 0; i < 11; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }
  RestartAll(cluster);
  // One command saves some state, but causes no snapshot.
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  RestartAll(cluster);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  cluster.CheckCompaction();
}

LAB_TEST(Raft2D, Swarm, 8, "Snapshots under changing faults") {
  RunSwarm(world,
           {.snapshots = true, .climate = {.crashes = true, .slow_disks = true, .stream = "2D"}});
}

LAB_TEST(Raft2D, AllAtOnce, 3, "Snapshots race with entries and commands") {
  RunRush(world, {.snapshots = true, .slowest_save = absl::Milliseconds(4)});
}

LAB_TEST(Raft2D, Windows, 3, "A message arrives while a lock is released") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const int lag = static_cast<int>(MeasureLag(cluster));
  Scenarios scenarios(cluster, Commands(cluster), /*crashes=*/true);
  Sweep(cluster).Run({scenarios.LateFollower(15 + lag)});
  cluster.CheckInstallation();
  cluster.AwaitSavedSnapshot();
}

LAB_TEST(Raft2D, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const int lag = static_cast<int>(MeasureLag(cluster));
  Crossings(cluster, Commands(cluster), {.crashes = true, .snapshots = true, .lag = lag}).Run(4);
  cluster.CheckInstallation();
  cluster.AwaitSavedSnapshot();
}

}  // namespace
}  // namespace tests
