// Part of Raftlab, under the MIT License (see LICENSE).
//
// Cluster's checks that the servers do the work of their stage at all. Without them, a Raft that never
// compacts would pass each test of snapshots: nothing can go wrong in work that is left out.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

// A command has at least 9 bytes. So no log with all these commands is below raft_rules::kLogSize.
constexpr int kBursts = 12;
constexpr int kCommandsInBurst = 25;

}  // namespace

void Cluster::NoteSave(int server) {
  ++saves_;
  if (!options_.snapshots) return;
  const sim::Disk& disk = world().disk(NodeOf(server));
  compactions_.Saved(server, std::ssize(disk.state));
  if (has_compacted_) return;
  // A conflict also shortens the log, but it brings no new snapshot.
  LastSave& last = last_saves_[Index(server)];
  const bool has_new_snapshot = !disk.snapshot.empty() && disk.snapshot != last.snapshot;
  has_compacted_ = has_new_snapshot && disk.state.size() < last.state_bytes;
  last = {.state_bytes = disk.state.size(), .snapshot = disk.snapshot};
}

bool Cluster::SendsEntriesUnderLoad() {
  constexpr int kCommands = 5;
  sim::Log(sim::Topic::kTest, "no entry has been sent so far; more commands follow");
  for (int i = 0; i < kCommands; ++i) StartAnywhere(NewCommand());
  const absl::Time end = sim::Now() + absl::Milliseconds(500);
  while (!has_sent_entry_ && sim::Now() < end) SleepMillis(20);
  return has_sent_entry_;
}

bool Cluster::AwaitCompaction(const std::function<bool()>& is_compacted) {
  // A follower learns of the commit with the next heartbeat, and its disk may be slow.
  const absl::Duration allowed =
      has_service() ? raft_rules::kServiceCompacts.time(1) : raft_rules::kLogSize.time(2);
  const absl::Time end = sim::Now() + 2 * allowed;
  while (!is_compacted() && sim::Now() < end) SleepMillis(20);
  return is_compacted();
}

void Cluster::CheckUsesNextIndex() {
  // One copy of these commands exceeds each course's raft.bytes-after-election.
  constexpr int kCommands = 20;
  constexpr size_t kSize = 5000;
  if (!runs_raft()) return;
  for (int i = 0; i < kCommands; ++i) {
    if (messages_.has_seen_previous_entry()) return;
    AwaitAgreement(NewCommand().append(kSize, 'x'), {.expected = size(), .retry = true});
  }
  // A leader that only forgets to advance nextIndex still initialises it after an election.
  const int old_leader = AwaitOneLeader();
  Disconnect(old_leader);
  AwaitAgreement(NewCommand(), {.expected = size() - 1, .retry = true});
  Connect(old_leader);
  AwaitAgreement(NewCommand(), {.expected = size(), .retry = true});
  if (messages_.has_seen_previous_entry()) return;
  sim::CountOccasion(raft_rules::kUsesNextIndex, /*is_done=*/false);
  Fail(raft_rules::kUsesNextIndex, "the test saw no use of nextIndex",
       {.advice = absl::StrFormat(
            "Two leaders committed %d entries, and each of their requests had prevLogIndex 0.",
            last_committed())});
}

void Cluster::CheckSomethingIsSaved() {
  if (LogSize() > 0 || HasSavedSnapshot()) return;
  sim::CountOccasion(raft_rules::kSavesState, /*is_done=*/false);
  Fail(raft_rules::kSavesState, "the test saw no state being saved",
       {.advice =
            absl::StrFormat("Index %d is committed, but all disks are empty.", last_committed())});
}

void Cluster::EndFaultsAndSchedule() {
  network().Hold({});
  for (const labrpc::Call& call : network().Held()) network().Lose(call.id);
  network().SetLongDelays(false);
  EndPausesAtSnapshots();
  PauseAtSnapshot(-1);
  EndStall();
  HealAll();
}

void Cluster::CommitLongLog(int servers, const std::function<bool()>& is_enough) {
  const int64_t goal = last_committed() + int64_t{kBursts} * kCommandsInBurst;
  while (last_committed() < goal && !is_enough()) {
    for (int i = 1; i < kCommandsInBurst; ++i) StartAnywhere(NewCommand());
    AwaitAgreement(NewCommand(), {.expected = servers, .retry = true});
  }
}

void Cluster::CheckCompaction() {
  if (!options_.snapshots || has_compacted_) return;
  sim::Log(sim::Topic::kTest, "no log has been compacted so far; more commands follow");
  EndFaultsAndSchedule();
  CommitLongLog(size(), [this] { return has_compacted_; });
  if (AwaitCompaction([this] { return has_compacted_; })) return;
  // A Raft may shorten its log in another save than that of the snapshot. Then the size decides.
  size_t smallest = world().disk(NodeOf(0)).state.size();
  for (int server = 1; server < size(); ++server) {
    smallest = std::min(smallest, world().disk(NodeOf(server)).state.size());
  }
  if (static_cast<int64_t>(smallest) < raft_rules::kLogSize.count()) return;
  sim::CountOccasion(raft_rules::kCompacts, /*is_done=*/false);
  // Compaction is the main task of stage 2D, but not of another protocol that runs these tests.
  Fail(runs_raft() ? raft_rules::kCompacts : raft_rules::kSavesSnapshots,
       "the test saw no compaction",
       {.advice =
            absl::StrFormat("The services took a snapshot every %d entries, up to index %d, but no "
                            "snapshot shortened a saved log: the smallest saved state is %d bytes.",
                            raft_rules::kLogSize.count(1), last_committed(), smallest)});
}

void Cluster::CheckInstallation() {
  CheckCompaction();
  // A leader whose service makes no snapshots has none to send.
  const bool all_have_snapshots = options_.snapshots && options_.never_snapshots < 0;
  const auto is_sent = [this] { return installs_ > 0; };
  if (!all_have_snapshots || !runs_raft() || size() < 3 || is_sent()) return;
  sim::Log(sim::Topic::kTest, "no snapshot has been sent so far; a follower falls far behind");
  EndFaultsAndSchedule();
  const int follower = After(AwaitOneLeader());
  const int64_t before = last_committed();
  Disconnect(follower);
  CommitLongLog(size() - 1, is_sent);
  Connect(follower);
  const absl::Time end = sim::Now() + raft_rules::kAgreement.time();
  while (!is_sent() && sim::Now() < end) SleepMillis(20);
  if (is_sent()) return;
  Fail(raft_rules::kSendsSnapshot, "the test saw no InstallSnapshot",
       {.advice = absl::StrFormat(
            "%s missed %d entries, which snapshots have replaced, and has been reconnected for %s.",
            NameOf(follower), last_committed() - before, raft_rules::kAgreement.Shown())});
}

}  // namespace tests
