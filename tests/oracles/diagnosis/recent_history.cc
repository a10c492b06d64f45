// Part of Raftlab, under the MIT License (see LICENSE).
//
// The recent history's notes on boots, applied entries and answers to the test.

#include "tests/oracles/diagnosis/recent_history.h"

#include <algorithm>

namespace tests::diagnosis {

const char* NameOf(Rpc rpc) {
  constexpr const char* kNames[] = {"PreVote",       "RequestVote",     "RequestVoteNow",
                                    "AppendEntries", "InstallSnapshot", "TimeoutNow"};
  return kNames[static_cast<size_t>(rpc)];
}

void Rise::Raise(int64_t value, Nanos now) {
  constexpr Nanos kSpacing = 200 * kMilli;
  constexpr size_t kMostEarlier = 12;
  if (value <= value_) return;
  if (earlier_.empty() || now - earlier_.back().first >= kSpacing) {
    if (earlier_.size() == kMostEarlier) earlier_.erase(earlier_.begin());
    earlier_.emplace_back(at_, value_);
  }
  value_ = std::min(value, kLargestIndex);
  at_ = now;
}

int64_t Rise::Before(Nanos moment) const {
  if (at_ <= moment) return value_;
  for (const auto& [at, value] : Backwards(earlier_)) {
    if (at <= moment) return value;
  }
  return 0;
}

void RecentHistory::Booted(NodeId node, int64_t snapshot_index, Nanos now, bool has_snapshot) {
  Life& life = lives_[node];
  const bool is_first = life.booted == kNotYet;
  Restart restart{.term = std::max(life.term, life.restart.term),
                  .log_end = life.log_end,
                  .snapshot = snapshot_index};
  restart.was_compacting = life.compacted > 0 || life.heard.rpc == Rpc::kSnapshot;
  if (has_snapshot && snapshot_index == 0) restart.snapshot.reset();
  life = Life();
  life.log_end = restart.log_end;
  life.restart = std::move(restart);
  life.booted = now;
  life.is_first = is_first;
  life.compacted = snapshot_index;
  life.applied.Raise(snapshot_index, now);
}

void RecentHistory::Applied(NodeId node, const raft::ApplyMsg& msg, Nanos now, int64_t traced) {
  Life& life = lives_[node];
  if (!life.is_applied_known() && msg.kind != raft::ApplyMsg::Kind::kSnapshot) {
    life.restart.snapshot = msg.index - 1;
  }
  life.last_apply_output = traced;
  life.applied.Raise(msg.index, now);
  life.last_applied_kind = msg.kind;
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) Compacted(node, msg.index);
}

void RecentHistory::Compacted(NodeId node, int64_t index) {
  lives_[node].compacted = std::max(lives_[node].compacted, index);
}

void RecentHistory::Reaches(NodeId node, int64_t term) {
  Life& life = lives_[node];
  life.has_shown_term = true;
  if (term <= life.term) return;
  life.term = term;
  life.claimed = kNotYet;
  life.denials = life.refused_commands = life.refused_changes = {};
}

void RecentHistory::Says(NodeId node, int64_t term, bool leads, Nanos now) {
  Reaches(node, term);
  Life& life = lives_[node];
  if (term != life.term) return;
  if (Round* election = ElectionOf(node, term))
    (leads ? election->claimed : election->denied) = now;
  life.claimed = leads ? now : kNotYet;
  leads ? void(life.denials = {}) : life.denials.Add(now);
}

void RecentHistory::Started(NodeId node, const raft::StartReply& reply, Nanos now) {
  Life& life = lives_[node];
  if (!reply.is_leader) {
    if (life.office.term == life.term) life.refused_commands.Add(now);
    return;
  }
  Says(node, reply.term, /*leads=*/true, now);
  life.refused_commands = {};
  life.has_taken_command = true;
  ++commands_;
  Holds(node, {.index = reply.index, .term = reply.term});
  Office* office = OfficeOf(node, reply.term, now);
  if (office == nullptr) return;
  office->log_end.Raise(reply.index, now);
  office->HasOwnEntry(reply.index);
}

void RecentHistory::Transferred(NodeId node, const Transfer& transfer) {
  std::optional<Transfer>& last = lives_[node].transfer;
  if (transfer.has_begun || !last.has_value() || !last->has_begun) last = transfer;
}

void RecentHistory::Changed(NodeId node, const raft::StartReply& reply, Nanos now) {
  Streak& refusals = lives_[node].refused_changes;
  if (!reply.is_leader || reply.index <= 0) return refusals.Add(now);
  refusals = {};
  ++lives_[node].changes_begun;
  Started(node, reply, now);
}

Round* RecentHistory::ElectionOf(NodeId candidate, int64_t term) {
  for (Round& round : Backwards(rounds_)) {
    if (round.candidate != candidate || round.rpc == Rpc::kPreVote) continue;
    if (round.term <= term) return round.term == term ? &round : nullptr;
  }
  return nullptr;
}

Office* RecentHistory::OfficeOf(NodeId leader, int64_t term, Nanos now) {
  Office& office = lives_[leader].office;
  if (term <= office.term) return term == office.term ? &office : nullptr;
  Reaches(leader, term);
  office = Office();
  office.term = term;
  office.since = now;
  lives_[leader].denials = {};
  if (const Round* election = ElectionOf(leader, term)) {
    office.log_end.Raise(election->log_end.index, now);
  }
  return &office;
}

}  // namespace tests::diagnosis
