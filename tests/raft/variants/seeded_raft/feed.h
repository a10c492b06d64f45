// Part of Raftlab, under the MIT License (see LICENSE).
//
// A leader's traffic to one follower. A feed first searches the place where both logs agree, with
// one request at a time. Then it fills its window. Without progress it goes back, and sends again.
// An optimistic feed goes back only when the follower refuses.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FEED_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FEED_H_

#include <cstdint>
#include <deque>

#include "node.h"

namespace raft {

class Feed {
 public:
  Feed(Node& node, int peer);

  // Sends all that is due. Requests belong to the read round `round`; a new round causes one.
  // With `hurry`, new entries do not wait.
  void Act(int64_t round, bool hurry);
  absl::Time NextDue() const;

  int64_t match() const { return match_; }
  absl::Time answered() const { return answered_; }
  int64_t answered_round() const { return answered_round_; }

 private:
  bool IsSilent() const;
  bool IsStreaming() const { return is_optimistic_ && !searching_ && !installing_; }
  bool AwaitsProgress() const { return !unacknowledged_.empty() && !IsStreaming(); }
  bool IsStalled() const { return AwaitsProgress() && sim::Now() >= retry_due_; }
  // Makes the choices that last until the next heartbeat.
  void Reconsider();
  void ReleaseEntries(bool now);
  void GoBack();
  bool FillWindow();
  void SendBatch(int64_t most_entries);
  void SendHeartbeat(bool after_known_entries);
  void SendSnapshot();
  void Send(Position previous, std::vector<LogEntry> entries, bool is_batch);
  void NoteAnswer(int64_t round);
  void Acknowledge(int64_t index);
  void BackUp(const AppendEntriesArgs& args, const AppendEntriesReply& reply);

  Node& node_;
  const Design& design_;
  const Journal& journal_;
  const int peer_;
  const absl::Time begin_;  // no request leaves earlier

  bool is_optimistic_ = false;
  Design::Heartbeat heartbeat_ = Design::Heartbeat::kWithEntries;

  int64_t match_ = 0;
  int64_t resume_;    // GoBack() goes to this index
  int64_t next_;      // the first entry that is not sent
  int64_t released_;  // later entries wait for more commands
  int64_t told_commit_ = 0;
  bool searching_ = true;
  bool installing_ = false;

  int64_t attempt_ = 0;                 // GoBack() begins a new one
  std::deque<int64_t> unacknowledged_;  // the last index of each request of this attempt
  int64_t unanswered_ = 0;              // batches of this attempt

  int64_t round_ = 0;
  int64_t answered_round_ = 0;
  absl::Time answered_ = absl::InfinitePast();
  absl::Time heartbeat_due_ = absl::InfinitePast();
  absl::Time release_due_ = absl::InfiniteFuture();
  absl::Time retry_due_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FEED_H_
