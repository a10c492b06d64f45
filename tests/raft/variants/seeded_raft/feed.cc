// Part of Raftlab, under the MIT License (see LICENSE).

#include "feed.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace raft {

Feed::Feed(Node& node, int peer)
    : node_(node),
      design_(node.design),
      journal_(node.state.journal),
      peer_(peer),
      begin_(sim::Now() + design_.first_silence.Make()),
      resume_(journal_.end().index + 1),
      next_(resume_),
      released_(resume_ - 1) {}

void Feed::Act(int64_t round, bool hurry) {
  if (sim::Now() < begin_) return;
  const bool beats = sim::Now() >= heartbeat_due_;
  if (beats) Reconsider();
  const bool is_new_round = std::exchange(round_, round) != round;
  ReleaseEntries(beats || hurry);
  const bool beat_repeats =
      !installing_ && (searching_ || heartbeat_ == Design::Heartbeat::kWithEntries);
  if (beats ? beat_repeats || IsStalled() : IsStalled() && !IsSilent() && !installing_) GoBack();

  bool has_sent = FillWindow();
  const bool is_idle = !searching_ && unacknowledged_.empty();
  const bool has_news = told_commit_ < std::min(match_, node_.state.commit);
  const bool tells = is_idle && has_news && design_.tells_commits.Make();
  if (!has_sent && (beats || is_new_round || tells)) {
    SendHeartbeat(!beats || heartbeat_ == Design::Heartbeat::kAfterKnownEntries);
    has_sent = true;
  }
  if (beats || (has_sent && design_.entries_delay_heartbeat.Make())) {
    heartbeat_due_ = sim::Now() + design_.heartbeat_interval.Make();
  }
}

absl::Time Feed::NextDue() const {
  if (sim::Now() < begin_) return begin_;
  const bool retries = AwaitsProgress() && !IsSilent() && !installing_;
  return std::min({heartbeat_due_, release_due_, retries ? retry_due_ : absl::InfiniteFuture()});
}

// A silent follower gets one request with each heartbeat.
bool Feed::IsSilent() const { return sim::Now() - answered_ > absl::Milliseconds(500); }

void Feed::Reconsider() {
  is_optimistic_ = design_.optimistic.Make();
  // Only a heartbeat that follows the sent entries can reveal that they were lost.
  heartbeat_ = is_optimistic_ ? Design::Heartbeat::kAfterSentEntries : design_.heartbeat.Make();
}

void Feed::ReleaseEntries(bool now) {
  const int64_t last =
      design_.sends_unsaved_entries.Make() ? journal_.end().index : node_.disk.saved_index();
  if (last <= released_) return;
  release_due_ = std::min(release_due_, sim::Now() + design_.gathering.Make());
  if (!now && sim::Now() < release_due_) return;
  released_ = last;
  release_due_ = absl::InfiniteFuture();
}

void Feed::GoBack() {
  ++attempt_;
  unacknowledged_.clear();
  unanswered_ = 0;
  installing_ = false;
  next_ = resume_;
}

// Returns true if it has sent a request.
bool Feed::FillWindow() {
  if (next_ <= journal_.base().index) {
    if (!unacknowledged_.empty()) return false;
    if (IsSilent() && design_.holds_snapshot_back.Make()) return false;
    SendSnapshot();
    return true;
  }
  if (!searching_ && next_ > released_) return false;
  constexpr int64_t kEntriesInFlight = 128;  // page 2B, "Pipelining"
  const int64_t most_entries = design_.most_entries.Make();
  const bool is_careful = searching_ || installing_ || IsSilent();
  const int64_t window =
      is_careful ? 1 : std::max(design_.window.Make(), kEntriesInFlight / most_entries);
  const int64_t before = std::ssize(unacknowledged_);
  while (std::ssize(unacknowledged_) < window && (searching_ || next_ <= released_)) {
    SendBatch(most_entries);
  }
  return std::ssize(unacknowledged_) > before;
}

void Feed::SendBatch(int64_t most_entries) {
  const Position previous = journal_.PositionAt(next_ - 1);
  std::vector<LogEntry> entries;
  const int64_t most_bytes = design_.most_bytes.Make();
  int64_t bytes = 0;
  for (; next_ <= released_ && std::ssize(entries) < most_entries; ++next_) {
    bytes += std::ssize(journal_.At(next_).command);
    if (bytes > most_bytes && !entries.empty()) break;
    entries.push_back(journal_.At(next_));
  }
  if (unacknowledged_.empty()) retry_due_ = sim::Now() + design_.patience.Make();
  unacknowledged_.push_back(next_ - 1);
  ++unanswered_;
  Send(previous, std::move(entries), /*is_batch=*/true);
}

void Feed::SendHeartbeat(bool after_known_entries) {
  const int64_t base = journal_.base().index;
  Position previous = journal_.PositionAt(std::max(base, next_ - 1));
  if (after_known_entries) previous = match_ < base ? Position{} : journal_.PositionAt(match_);
  Send(previous, {}, /*is_batch=*/false);
}

void Feed::Send(Position previous, std::vector<LogEntry> entries, bool is_batch) {
  const int64_t last = previous.index + std::ssize(entries);
  told_commit_ = std::max(told_commit_, std::min(std::max(last, match_), node_.state.commit));
  node_.Call<AppendEntriesReply, AppendEntriesArgs>(
      peer_, "Raft.AppendEntries",
      {.term = node_.state.term,
       .leader_id = node_.me,
       .prev_log_index = previous.index,
       .prev_log_term = previous.term,
       .entries = std::move(entries),
       .leader_commit = node_.state.commit},
      [this, last, is_batch, attempt = attempt_, round = round_](const auto& args,
                                                                 const auto& reply) {
        NoteAnswer(round);
        if (reply.success) Acknowledge(last);
        if (!reply.success && searching_) return BackUp(args, reply);
        if (attempt != attempt_) return;
        // Batches overtake each other, so their refusals count only when all replies are there.
        if (is_batch && --unanswered_ == 0 && !installing_) GoBack();
        if (!is_batch && !reply.success && IsStreaming()) GoBack();
      });
}

void Feed::SendSnapshot() {
  const Position base = journal_.covered();
  installing_ = true;
  next_ = base.index + 1;
  unacknowledged_.push_back(base.index);
  retry_due_ = sim::Now() + design_.snapshot_patience.Make();
  node_.Call<InstallSnapshotReply, InstallSnapshotArgs>(
      peer_, "Raft.InstallSnapshot",
      {.term = node_.state.term,
       .leader_id = node_.me,
       .last_included_index = base.index,
       .last_included_term = base.term,
       .data = journal_.snapshot()},
      [this, base, round = round_](const auto&, const auto& reply) {
        NoteAnswer(round);
        if (reply.is_saved) return Acknowledge(base.index);
        // The follower may still lose the snapshot, so its reply is only a hint.
        if (base.index < resume_) return;
        resume_ = base.index + 1;
        searching_ = true;
        GoBack();
      });
}

void Feed::NoteAnswer(int64_t round) {
  answered_ = sim::Now();
  answered_round_ = std::max(answered_round_, round);
}

void Feed::Acknowledge(int64_t index) {
  match_ = std::max(match_, index);
  if (match_ < resume_ - 1) return;
  searching_ = false;
  resume_ = match_ + 1;
  next_ = std::max(next_, resume_);
  while (!unacknowledged_.empty() && unacknowledged_.front() <= match_) {
    unacknowledged_.pop_front();
    installing_ = false;
    retry_due_ = sim::Now() + design_.patience.Make();
  }
}

void Feed::BackUp(const AppendEntriesArgs& args, const AppendEntriesReply& reply) {
  if (args.prev_log_index != resume_ - 1) return;
  int64_t index = reply.try_index;
  const int64_t after_term = journal_.FirstIndexFrom(reply.try_term + 1);
  if (reply.try_term > 0 && journal_.PositionAt(after_term - 1).term == reply.try_term)
    index = after_term;
  resume_ = std::max(match_ + 1, std::min(index, args.prev_log_index));
  GoBack();
}

}  // namespace raft
