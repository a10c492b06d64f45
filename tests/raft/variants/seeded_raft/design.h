// Part of Raftlab, under the MIT License (see LICENSE).
//
// All free choices of one draw.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_

#include <cstdint>

#include "absl/time/time.h"
#include "raft/options.h"

namespace raft {

struct Design {
  enum class Heartbeat : uint8_t { kWithEntries, kAfterSentEntries, kAfterKnownEntries };
  enum class Backup : uint8_t { kStartOfTerm, kEndOfCommonTerm, kCommitIndex };
  enum class Saves : uint8_t { kEachChange, kEachEvent, kInBackground };
  enum class ReadIndex : uint8_t { kCommitAtStart, kCommitAtEnd, kEndOfLog };

  // Elections.
  absl::Duration tick;  // zero: the clock's fiber sleeps until something is due
  absl::Duration heartbeat_interval;
  absl::Duration shortest_timeout;
  absl::Duration longest_timeout;
  absl::Duration first_silence;  // of a new leader
  bool hasty_candidates = false;
  bool repeats_vote_requests = false;
  bool asks_for_pre_votes = false;
  bool own_pre_vote_rpc = false;
  bool loyal = false;
  bool checks_quorum = false;

  // The log.
  absl::Duration gathering;  // a new command waits so long, or for the next heartbeat
  int64_t most_entries = 0;  // in one request
  int64_t most_bytes = 0;    // in one request with several entries
  int64_t window = 0;        // requests on their way to one follower
  absl::Duration patience;   // before a retry
  bool keeps_early_requests = false;
  Heartbeat heartbeat = Heartbeat::kWithEntries;
  bool entries_delay_heartbeat = false;
  bool tells_commits = false;
  int64_t most_applied = 0;  // under one lock
  absl::Duration apply_delay;
  Backup backup = Backup::kStartOfTerm;
  bool noop_at_election = false;
  bool noop_has_field = false;

  // Saves and snapshots.
  bool saves_commit_index = false;
  Saves saves = Saves::kEachChange;
  bool sends_unsaved_entries = false;
  int64_t old_entries = 0;          // stay in the log, though the snapshot covers them
  int64_t uncompacted_entries = 0;  // a snapshot that covers no more new entries is ignored
  absl::Duration snapshot_patience;
  bool holds_snapshot_back = false;
  bool commits_covered_snapshot = false;
  bool answers_snapshot_early = false;

  // Steady leaders.
  absl::Duration quorum_timeout;
  bool looks_once_a_timeout = false;
  bool counts_refusals = false;
  absl::Duration transfer_timeout;
  bool replaces_transfer = false;
  bool repeats_timeout_now = false;

  // Members.
  bool noop_for_change = false;
  bool any_change_waits = false;  // for a commit in the leader's term
  bool feeds_all_machines = false;
  bool hands_over_when_removed = false;
  bool always_joint = false;
  bool repeats_joint_members = false;

  // Reads.
  bool reads_during_transfer = false;
  bool shares_rounds = false;
  ReadIndex read_index = ReadIndex::kCommitAtStart;
  bool answers_after_entries = false;
};

Design DrawDesign(const Options& options);

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_H_
