// Part of Raftlab, under the MIT License (see LICENSE).
//
// All free choices of one server. A plain field is the same on all servers of a draw, because the
// pages relate it to the fields of other servers.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_

#include <cstdint>

#include "absl/time/time.h"
#include "choice.h"
#include "raft/options.h"

namespace raft {

struct Design {
  enum class PreVoteForm : uint8_t { kOfStage2E, kOwnRpc, kOwnFields, kMarkedRequestVote };
  enum class Heartbeat : uint8_t { kWithEntries, kAfterSentEntries, kAfterKnownEntries };
  enum class Backup : uint8_t { kStartOfTerm, kEndOfCommonTerm, kCommitIndex };
  enum class Noop : uint8_t { kNever, kAtElection, kIfUncommitted, kAfterHeartbeat };
  enum class Saves : uint8_t { kEachChange, kEachEvent, kInBackground };
  enum class ReadIndex : uint8_t { kCommitAtStart, kCommitAtEnd, kEndOfLog };

  // Elections.
  Choice<absl::Duration> tick;  // zero: the clock's fiber sleeps until something is due
  Choice<absl::Duration> heartbeat_interval;
  absl::Duration shortest_timeout;
  absl::Duration longest_timeout;
  Choice<absl::Duration> first_silence;  // of a new leader
  Choice<bool> hasty_candidates;
  Choice<bool> repeats_vote_requests;
  Choice<bool> asks_for_pre_votes;
  Choice<PreVoteForm> pre_vote_form;
  Choice<bool> pre_votes_by_log_alone;  // even while this server hears a leader
  Choice<bool> loyal;
  Choice<bool> checks_quorum;

  // The log.
  Choice<absl::Duration> gathering;  // a new command waits so long, or for the next heartbeat
  Choice<int64_t> most_entries;      // in one request
  Choice<int64_t> most_bytes;        // in one request with several entries
  Choice<int64_t> window;           // requests on their way to one follower; more if they are small
  Choice<bool> optimistic;          // only a refusal causes a retry
  Choice<absl::Duration> patience;  // before any other retry
  Choice<bool> keeps_early_requests;
  Choice<Heartbeat> heartbeat;
  Choice<bool> entries_delay_heartbeat;
  Choice<bool> tells_commits;
  Choice<int64_t> most_applied;  // under one lock
  Choice<absl::Duration> apply_delay;
  Choice<Backup> backup;
  Choice<Noop> noop;
  Choice<bool> noop_has_field;

  // Saves and snapshots.
  Choice<bool> saves_commit_index;
  Choice<Saves> saves;
  Choice<bool> sends_unsaved_entries;
  Choice<int64_t> old_entries;          // stay in the log, though the snapshot covers them
  Choice<int64_t> uncompacted_entries;  // a snapshot that covers no more new entries is ignored
  Choice<absl::Duration> snapshot_patience;
  Choice<bool> holds_snapshot_back;
  Choice<bool> commits_covered_snapshot;
  Choice<bool> answers_snapshot_early;

  // Steady leaders.
  Choice<absl::Duration> quorum_timeout;
  Choice<bool> looks_once_a_timeout;
  Choice<bool> counts_refusals;
  Choice<absl::Duration> transfer_timeout;
  Choice<bool> replaces_transfer;
  Choice<bool> repeats_timeout_now;

  // Members.
  Choice<bool> noop_for_change;
  Choice<bool> any_change_waits;  // for a commit in the leader's term
  Choice<bool> feeds_all_machines;
  Choice<bool> hands_over_when_removed;
  Choice<bool> always_joint;
  Choice<bool> replaces_one_directly;  // without a joint phase
  Choice<bool> repeats_joint_members;

  // Reads.
  Choice<bool> noop_before_reads;  // at the election, and not at the first read
  Choice<bool> reads_during_transfer;
  Choice<bool> shares_rounds;
  Choice<ReadIndex> read_index;
  Choice<bool> answers_after_entries;
};

// `term` points to the server's current term, and must outlive the design.
Design DrawDesign(const Options& options, const int64_t* term);

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_
