// Part of Raftlab, under the MIT License (see LICENSE).

#include "design.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "design_choices.h"

namespace raft {

namespace {

using absl::Milliseconds;
using tests::DesignChoice;

// Turns an item of a page into a Choice.
class Chooser {
 public:
  explicit Chooser(const int64_t* term) : term_(term) {}

  template <typename T>
  Choice<T> OneOf(const DesignChoice& choice, std::string_view name,
                  std::initializer_list<T> options) const {
    return Lasting(choice, name, choice.OneOf(name, options), options);
  }

  Choice<bool> Flag(const DesignChoice& choice, std::string_view name) const {
    return OneOf(choice, name, {false, true});
  }

  Choice<absl::Duration> Millis(const DesignChoice& choice, std::string_view name, int64_t low,
                                int64_t high) const {
    const absl::Duration drawn = Milliseconds(choice.Between(name, low, high));
    return Lasting(choice, name, drawn, {Milliseconds(low), drawn, Milliseconds(high)});
  }

 private:
  template <typename T>
  Choice<T> Lasting(const DesignChoice& choice, std::string_view name, T drawn,
                    std::initializer_list<T> options) const {
    using enum Scope;
    if (!varies_) return Choice<T>(drawn);
    const Scope scope =
        choice.OneOf(std::string(name) + " lasts", {kDraw, kDraw, kServer, kTerm, kOccasion});
    return scope == kDraw ? Choice<T>(drawn) : Choice<T>(options, scope, term_);
  }

  const int64_t* const term_;
  // Other draws keep all their choices, because a server that always takes the slowest or the
  // rarest option is a hard case, too.
  const bool varies_ = kStructure.Below("varies", 3) != 0;
};

void DrawElections(const Options& options, const Chooser& choose, Design& design) {
  const absl::Duration never = absl::ZeroDuration();
  design.tick = choose.OneOf(kStructure, "tick", {never, never, never, Milliseconds(10)});
  // A fiber that looks at the clock is up to one tick late.
  const int64_t tick = absl::ToInt64Milliseconds(std::ranges::max(design.tick.options()));
  const int64_t heartbeat = kTimers.Between("heartbeat", 50, 200 - tick);
  const int64_t shortest =
      kTimers.Between("shortest", 3 * (heartbeat + tick), (2000 - tick) * 2 / 3);
  const int64_t longest = kTimers.Between("longest", shortest * 3 / 2, 2000 - tick);
  const absl::Duration slowest = Milliseconds(heartbeat);
  design.heartbeat_interval =
      choose.OneOf(kTimers, "interval", {slowest, slowest, slowest, Milliseconds(50)});
  design.shortest_timeout = Milliseconds(shortest);
  design.longest_timeout = Milliseconds(longest);
  design.first_silence = choose.Millis(
      kFirstHeartbeat, "silence", 0,
      absl::ToInt64Milliseconds(std::ranges::max(design.heartbeat_interval.options())));
  design.hasty_candidates = choose.OneOf(kTimers, "candidates", {true, false, false, false});
  design.repeats_vote_requests = choose.Flag(kLostRequests, "repeats");
  if (options.steady) {
    design.asks_for_pre_votes = design.loyal = design.checks_quorum = Choice(true);
    return;
  }
  design.asks_for_pre_votes = choose.Flag(kSteadyLeaders, "pre-votes");
  using enum Design::PreVoteForm;
  design.pre_vote_form =
      choose.OneOf(kMoreRpcs, "pre-votes", {kOfStage2E, kOwnRpc, kOwnFields, kMarkedRequestVote});
  design.pre_votes_by_log_alone = choose.OneOf(kSteadyLeaders, "by log", {false, false, true});
  design.loyal = choose.Flag(kSteadyLeaders, "loyal");
  design.checks_quorum = choose.Flag(kSteadyLeaders, "check-quorum");
}

void DrawReplication(const Chooser& choose, Design& design) {
  using enum Design::Heartbeat;
  using enum Design::Backup;
  using enum Design::Noop;
  const absl::Duration at_once = absl::ZeroDuration();
  // Waiting for the next heartbeat is too slow for lab 3. Lab 2 can warn only about a lasting habit.
  const bool waits_for_heartbeat = kNewCommands.OneOf("wait", {false, false, false, true});
  design.gathering = waits_for_heartbeat ? Choice(absl::InfiniteDuration())
                                         : choose.OneOf(kNewCommands, "gathers",
                                                        {at_once, at_once, Milliseconds(5)});
  design.most_entries = choose.OneOf<int64_t>(kBatches, "entries", {1, 8, 32, 128, 1'000'000});
  design.most_bytes = choose.OneOf<int64_t>(kBatches, "bytes", {16 << 10, 1 << 20});
  design.window = choose.OneOf<int64_t>(kPipelining, "requests", {1, 1, 4, 64});
  design.optimistic = choose.OneOf(kOptimisticPipelining, "streams", {false, false, true});
  design.patience = choose.Millis(kRetries, "patience", 60, 200);
  const bool has_small_batches = std::ranges::min(design.most_entries.options()) < 32;
  design.keeps_early_requests =
      has_small_batches ? Choice(true) : choose.Flag(kEarlyRequests, "keeps");
  design.heartbeat =
      choose.OneOf(kHeartbeats, "form", {kWithEntries, kAfterSentEntries, kAfterKnownEntries});
  design.entries_delay_heartbeat = choose.Flag(kHeartbeats, "delayed");
  design.tells_commits = choose.Flag(kCommits, "at once");
  design.most_applied = choose.OneOf<int64_t>(kApplying, "entries", {1, 16, 1'000'000});
  design.apply_delay =
      choose.OneOf(kApplying, "delay", {at_once, at_once, Milliseconds(1), Milliseconds(20)});
  design.backup =
      choose.OneOf(kBackingUp, "fields", {kStartOfTerm, kEndOfCommonTerm, kCommitIndex});
  design.noop =
      choose.OneOf(kNoop, "when", {kNever, kNever, kAtElection, kIfUncommitted, kAfterHeartbeat});
  design.noop_has_field = choose.Flag(kNoop, "mark");
}

void DrawStorage(const Chooser& choose, Design& design) {
  using enum Design::Saves;
  design.saves_commit_index = choose.Flag(kFormat, "commit index");
  design.saves = choose.OneOf(kNumberOfSaves, "when", {kEachChange, kEachEvent, kInBackground});
  design.sends_unsaved_entries = choose.Flag(kOwnEntries, "at once");
  design.old_entries = choose.OneOf<int64_t>(kOldEntries, "kept", {0, 0, 0, 5, 20, 30});
  // Both together would exceed the budget of the saved state.
  if (std::ranges::max(design.old_entries.options()) == 0) {
    design.uncompacted_entries = choose.OneOf<int64_t>(kOldEntries, "ignored", {0, 0, 25});
  }
  design.snapshot_patience = choose.Millis(kRepeatingSnapshot, "patience", 0, 1000);
  design.holds_snapshot_back = choose.Flag(kSilentFollower, "holds back");
  design.commits_covered_snapshot = choose.Flag(kCoveredSnapshot, "commits");
  design.answers_snapshot_early = choose.Flag(kSnapshotReply, "early");
}

void DrawLeadership(const Chooser& choose, Design& design) {
  design.quorum_timeout =
      choose.OneOf(kGivingWay, "after", {design.shortest_timeout, design.longest_timeout});
  design.looks_once_a_timeout = choose.Flag(kGivingWay, "looks once");
  design.counts_refusals = choose.Flag(kLostPreVote, "stops");
  design.transfer_timeout =
      choose.OneOf(kLengthOfTransfer, "timeout", {design.shortest_timeout, design.longest_timeout});
  design.replaces_transfer = choose.Flag(kSecondTransfer, "replaces");
  design.repeats_timeout_now = choose.Flag(kRepeatingTimeoutNow, "repeats");
}

void DrawMembersAndReads(const Options& options, const Chooser& choose, Design& design) {
  using enum Design::ReadIndex;
  design.noop_for_change = choose.Flag(kNewLeader, "no-op");
  design.any_change_waits = choose.Flag(kNewLeader, "any change");
  design.feeds_all_machines = choose.Flag(kOtherMachines, "all");
  design.hands_over_when_removed = choose.Flag(kRemovedLeader, "hands over");
  design.always_joint = choose.Flag(kChangesOfOneVoter, "joint");
  design.replaces_one_directly = choose.Flag(kChangesOfOneVoter, "direct");
  design.repeats_joint_members = choose.Flag(kLeaderInJointPhase, "members");
  if (options.founders.has_value()) {
    design.noop_before_reads = choose.Flag(kFirstEntry, "at election");
  }
  design.reads_during_transfer = choose.Flag(kReadsDuringTransfer, "accepts");
  design.shares_rounds = choose.Flag(kRounds, "shared");
  design.read_index = choose.OneOf(kReadIndex, "index", {kCommitAtStart, kCommitAtEnd, kEndOfLog});
  design.answers_after_entries = choose.Flag(kOrderOfAnswers, "after entries");
}

}  // namespace

Design DrawDesign(const Options& options, const int64_t* term) {
  const Chooser choose(term);
  Design design;
  DrawElections(options, choose, design);
  DrawReplication(choose, design);
  DrawStorage(choose, design);
  DrawLeadership(choose, design);
  DrawMembersAndReads(options, choose, design);
  return design;
}

}  // namespace raft
