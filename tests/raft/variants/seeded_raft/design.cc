// Part of Raftlab, under the MIT License (see LICENSE).

#include "design.h"

#include <algorithm>

#include "freedoms.h"

namespace raft {

namespace {

using absl::Milliseconds;

void DrawElections(const Options& options, Design& design) {
  // A fiber that looks at the clock is up to one tick late.
  const int64_t tick = kStructure.OneOf("tick", {0, 0, 0, 10});
  const int64_t heartbeat = kTimers.Between("heartbeat", 50, 200 - tick);
  const int64_t shortest =
      kTimers.Between("shortest", 3 * (heartbeat + tick), (2000 - tick) * 2 / 3);
  const int64_t longest = kTimers.Between("longest", shortest * 3 / 2, 2000 - tick);
  design.tick = Milliseconds(tick);
  design.heartbeat_interval = Milliseconds(heartbeat);
  design.shortest_timeout = Milliseconds(shortest);
  design.longest_timeout = Milliseconds(longest);
  design.first_silence = Milliseconds(kFirstHeartbeat.Between("silence", 0, heartbeat));
  design.hasty_candidates = kTimers.Below("candidates", 4) == 0;
  design.repeats_vote_requests = kLostRequests.Flag("repeats");
  design.asks_for_pre_votes = options.steady || kSteadyLeaders.Flag("pre-votes");
  design.own_pre_vote_rpc = !options.steady && kMoreRpcs.Flag("pre-votes");
  design.loyal = options.steady || kSteadyLeaders.Flag("loyal");
  design.checks_quorum = options.steady || kSteadyLeaders.Flag("check-quorum");
}

void DrawReplication(Design& design) {
  using enum Design::Heartbeat;
  using enum Design::Backup;
  design.gathering = kNewCommands.OneOf("wait", {absl::ZeroDuration(), absl::ZeroDuration(),
                                                 Milliseconds(5), absl::InfiniteDuration()});
  design.most_entries = kBatches.OneOf("entries", {1, 8, 32, 128, 1'000'000});
  design.most_bytes = kBatches.OneOf("bytes", {16 << 10, 1 << 20});
  design.window =
      std::max<int64_t>(kPipelining.OneOf("requests", {1, 1, 4, 64}), 128 / design.most_entries);
  design.patience = Milliseconds(kRetries.Between("patience", 60, 200));
  design.keeps_early_requests = design.most_entries < 32 || kEarlyRequests.Flag("keeps");
  design.heartbeat =
      kHeartbeats.OneOf("form", {kWithEntries, kAfterSentEntries, kAfterKnownEntries});
  design.entries_delay_heartbeat = kHeartbeats.Flag("delayed");
  design.tells_commits = kCommits.Flag("at once");
  design.most_applied = kApplying.OneOf("entries", {1, 16, 1'000'000});
  design.apply_delay = Milliseconds(kApplying.OneOf("delay", {0, 0, 1, 20}));
  design.backup = kBackingUp.OneOf("fields", {kStartOfTerm, kEndOfCommonTerm, kCommitIndex});
  design.noop_has_field = kNoop.Flag("mark");
}

void DrawStorage(Design& design) {
  using enum Design::Saves;
  design.saves_commit_index = kFormat.Flag("commit index");
  design.saves = kNumberOfSaves.OneOf("when", {kEachChange, kEachEvent, kInBackground});
  design.sends_unsaved_entries = kOwnEntries.Flag("at once");
  // Both together would exceed the budget of the saved state.
  design.old_entries = kOldEntries.OneOf("kept", {0, 0, 0, 5, 20, 30});
  if (design.old_entries == 0)
    design.uncompacted_entries = kOldEntries.OneOf("ignored", {0, 0, 25});
  design.snapshot_patience = Milliseconds(kRepeatingSnapshot.Between("patience", 0, 1000));
  design.holds_snapshot_back = kSilentFollower.Flag("holds back");
  design.commits_covered_snapshot = kCoveredSnapshot.Flag("commits");
  design.answers_snapshot_early = kSnapshotReply.Flag("early");
}

void DrawLeadership(Design& design) {
  design.quorum_timeout =
      kGivingWay.OneOf("after", {design.shortest_timeout, design.longest_timeout});
  design.looks_once_a_timeout = kGivingWay.Flag("looks once");
  design.counts_refusals = kLostPreVote.Flag("stops");
  design.transfer_timeout =
      kLengthOfTransfer.OneOf("timeout", {design.shortest_timeout, design.longest_timeout});
  design.replaces_transfer = kSecondTransfer.Flag("replaces");
  design.repeats_timeout_now = kRepeatingTimeoutNow.Flag("repeats");
}

void DrawMembersAndReads(const Options& options, Design& design) {
  using enum Design::ReadIndex;
  design.noop_at_election = kNoop.Flag("at election") ||
                            (options.founders.has_value() && kFirstEntry.Flag("at election"));
  design.noop_for_change = kNewLeader.Flag("no-op");
  design.any_change_waits = kNewLeader.Flag("any change");
  design.feeds_all_machines = kOtherMachines.Flag("all");
  design.hands_over_when_removed = kRemovedLeader.Flag("hands over");
  design.always_joint = kChangesOfOneVoter.Flag("joint");
  design.repeats_joint_members = kLeaderInJointPhase.Flag("members");
  design.reads_during_transfer = kReadsDuringTransfer.Flag("accepts");
  design.shares_rounds = kRounds.Flag("shared");
  design.read_index = kReadIndex.OneOf("index", {kCommitAtStart, kCommitAtEnd, kEndOfLog});
  design.answers_after_entries = kOrderOfAnswers.Flag("after entries");
}

}  // namespace

Design DrawDesign(const Options& options) {
  Design design;
  DrawElections(options, design);
  DrawReplication(design);
  DrawStorage(design);
  DrawLeadership(design);
  DrawMembersAndReads(options, design);
  return design;
}

}  // namespace raft
