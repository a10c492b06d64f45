// Part of Raftlab, under the MIT License (see LICENSE).
//
// The recent history's notes on calls between servers.

#include <algorithm>
#include <string_view>

#include "tests/oracles/diagnosis/recent_history.h"

namespace tests::diagnosis {

namespace {

constexpr size_t kMostCallsOfLane = 64;
constexpr size_t kMostRounds = 64;
constexpr size_t kMostVotes = 1 << 15;
constexpr size_t kMostMembersEntries = 16;

}  // namespace

SeenReply ReplyIn(const labrpc::Call& call, Rpc rpc, int64_t asked, MessageReader& reader) {
  switch (rpc) {
    case Rpc::kPreVote:
      return reader.PreVoteReply(call.reply);
    case Rpc::kVote:
    case Rpc::kVoteNow:
      return reader.VoteReply(call.reply);
    case Rpc::kAppend:
      return reader.AppendReply(call.reply);
    case Rpc::kSnapshot:
    case Rpc::kTimeoutNow:
      break;
  }
  const int64_t term = rpc == Rpc::kSnapshot ? reader.SnapshotReply(call.reply).term
                                             : reader.TimeoutNowReply(call.reply);
  return {.term = term, .yes = term <= asked};
}

std::optional<Rpc> RpcOf(const labrpc::Call& call, bool steady) {
  const std::string_view method = call.method;
  if (method == "Raft.AppendEntries") return Rpc::kAppend;
  if (method == "Raft.RequestVote") return Rpc::kVote;
  if (method == "Raft.InstallSnapshot") return Rpc::kSnapshot;
  if (method == "Raft.RequestVoteNow") return Rpc::kVoteNow;
  if (steady && method == "Raft.PreVote") return Rpc::kPreVote;
  if (steady && method == "Raft.TimeoutNow") return Rpc::kTimeoutNow;
  return std::nullopt;
}

void RecentHistory::Moved(const labrpc::Call& call, MessageReader& reader, Nanos now,
                          int64_t traced) {
  has_seen_call_ = true;
  const std::optional<Rpc> rpc = RpcOf(call, steady_);
  if (!rpc.has_value()) {
    if (call.state != labrpc::Call::State::kRequestSent) return;
    if (call.method.starts_with("Raft.")) lives_[call.from].own_call = now;
    return;
  }
  if (call.state == labrpc::Call::State::kRequestSent)
    return RequestLeft(call, *rpc, reader, now, traced);
  if (call.state == labrpc::Call::State::kHandling) return Arrived(call, *rpc, now);
  SeenCall* exchange = Find(call, *rpc);
  if (exchange == nullptr) UnknownReplyMoved(call, *rpc, reader, now);
  if (call.state == labrpc::Call::State::kReplied) {
    if (exchange != nullptr && exchange->replied != kNotYet) Returned(*exchange, now);
    return;
  }
  last_message_ = {.is_reply = true, .node = call.to, .other = call.from, .rpc = *rpc, .at = now};
  lives_[call.to].unanswered[static_cast<size_t>(*rpc)] = {};
  if (exchange == nullptr) return;
  exchange->reply_output = traced;
  exchange->reply = ReplyIn(call, *rpc, exchange->term, reader);
  if (*rpc == Rpc::kAppend && !exchange->reply.yes) exchange->refusal = call.reply;
  Replied(*exchange, now);
}

void RecentHistory::UnknownReplyMoved(const labrpc::Call& call, Rpc rpc, MessageReader& reader,
                                      Nanos now) {
  const bool has_left = call.state == labrpc::Call::State::kReplySent;
  if (has_left && (rpc == Rpc::kVote || rpc == Rpc::kVoteNow)) {
    if (!reader.VoteReply(call.reply).yes) return;
    Voted(call.to, reader.Vote(call.args).term, call.from);
    lives_[call.to].granted = now;
  }
  Office& office = lives_[call.from].office;
  const auto lane = office.lanes.find(call.to);
  const bool is_of_office = lane != office.lanes.end() && call.sent_at >= office.since;
  if (has_left || rpc != Rpc::kAppend || !is_of_office) return;
  if (reader.AppendReply(call.reply).yes) lane->second.unread_success = now;
}

void RecentHistory::Voted(NodeId voter, int64_t term, NodeId candidate) {
  votes_.emplace(term, voter, candidate);
  if (votes_.size() > kMostVotes) votes_.erase(votes_.begin());
}

std::set<NodeId> RecentHistory::VotesOf(NodeId voter, int64_t term) const {
  std::set<NodeId> candidates;
  const auto end = votes_.lower_bound({term, voter + 1, 0});
  for (auto vote = votes_.lower_bound({term, voter, 0}); vote != end; ++vote)
    candidates.insert(std::get<2>(*vote));
  return candidates;
}

void RecentHistory::RequestLeft(const labrpc::Call& call, Rpc rpc, MessageReader& reader, Nanos now,
                                int64_t traced) {
  last_message_ = {.is_reply = false, .node = call.from, .other = call.to, .rpc = rpc, .at = now};
  ++calls_[static_cast<size_t>(rpc)];
  SeenCall exchange{.id = call.id,
                    .rpc = rpc,
                    .from = call.from,
                    .to = call.to,
                    .sent = now,
                    .request_output = traced};
  if (rpc == Rpc::kAppend) return AppendLeft(exchange, *reader.Append(call.args));
  if (rpc == Rpc::kPreVote) return VoteLeft(exchange, reader.PreVote(call.args));
  if (IsElection(rpc)) return VoteLeft(exchange, reader.Vote(call.args));
  if (rpc == Rpc::kTimeoutNow) {
    exchange.term = reader.TimeoutNow(call.args);
  } else {
    const SeenSnapshot snapshot = reader.Snapshot(call.args);
    exchange.term = snapshot.term;
    exchange.through = std::clamp<int64_t>(snapshot.last_included_index, 0, kLargestIndex);
    exchange.position = {.index = exchange.through, .term = snapshot.last_included_term};
    Compacted(call.from, exchange.through);
  }
  LeaderCalled(exchange);
}

void RecentHistory::VoteLeft(SeenCall call, const SeenVote& vote) {
  if (vote.term < 0) return;
  call.term = vote.term;
  call.position = {.index = vote.last_log_index, .term = vote.last_log_term};
  if (IsBehind(call.position, lives_[call.from].restart.log_end)) {
    NoteLoss(call.from, "asked for votes with a log that ends at", call.position);
  }
  if (call.rpc != Rpc::kPreVote) {
    Reaches(call.from, call.term);
    Voted(call.from, call.term, call.from);
  }
  for (Round& round : Backwards(rounds_)) {
    if (round.candidate != call.from || round.rpc != call.rpc) continue;
    if (round.term != call.term) break;
    const auto [earlier, is_new] = round.asked.emplace(call.to, call);
    if (is_new) return;
    if (call.rpc == Rpc::kPreVote) break;  // the next round asks for the same term
    if (!earlier->second.reply.yes || earlier->second.returned == kNotYet) earlier->second = call;
    return;
  }
  const Life& life = lives_[call.from];
  Round round{.rpc = call.rpc,
              .candidate = call.from,
              .term = call.term,
              .log_end = call.position,
              .began = call.sent,
              .traced = call.request_output,
              .asked = {{call.to, call}},
              .heard = life.heard,
              .own_term = life.office.term,
              .own_last_call = life.office.last_call,
              .may_have_heard_more = life.unread > life.heard.at};
  if (life.heard.at != kNotYet) {
    const Office& office = lives_[life.heard.leader].office;
    const auto lane = office.lanes.find(call.from);
    if (office.term == life.heard.term && lane != office.lanes.end())
      round.leader_called = lane->second.calls.back().sent;
  }
  if (rounds_.size() == kMostRounds) {
    rounds_.pop_front();
    rounds_since_ = rounds_.front().began;
  }
  rounds_.push_back(std::move(round));
}

void RecentHistory::AppendLeft(SeenCall call, const SeenAppend& append) {
  if (!append.HasSaneIndices()) return;
  call.term = append.term;
  call.position = {.index = append.prev_log_index, .term = append.prev_log_term};
  call.sent_prev_log_term = append.sent_prev_log_term;
  call.through = append.through();
  call.last_term = append.last_term();
  call.commit = append.leader_commit;
  Office* office = OfficeOf(call.from, call.term, call.sent);
  if (office == nullptr) return;
  int64_t index = append.prev_log_index;
  for (const SeenEntry& entry : append.entries) {
    ++index;
    if (entry.term == append.term) office->HasOwnEntry(index);
    if (entry.members == nullptr) continue;
    members_[index] = *entry.members;
    if (members_.size() > kMostMembersEntries) members_.erase(members_.begin());
  }
  if (!append.entries.empty()) {
    office->log_end.Raise(call.through, call.sent);
    Holds(call.from, {.index = call.through, .term = call.last_term});
  }
  office->commit.Raise(call.commit, call.sent);
  LeaderCalled(call);
}

void RecentHistory::LeaderCalled(SeenCall call) {
  Office* office = OfficeOf(call.from, call.term, call.sent);
  if (office == nullptr) return;
  if (office->last_call == kNotYet) {
    if (Round* election = ElectionOf(call.from, call.term)) election->led = call.sent;
  }
  office->last_call = call.sent;
  call.log_end = office->log_end.value();
  Lane& lane = office->lanes[call.to];
  if (lane.calls.size() == kMostCallsOfLane) lane.calls.pop_front();
  lane.calls.push_back(call);
  lane.Keep(call);
}

SeenCall* RecentHistory::Find(const labrpc::Call& call, Rpc rpc) {
  if (IsElection(rpc)) {
    for (Round& round : Backwards(rounds_)) {
      if (round.candidate != call.from) continue;
      const auto asked = round.asked.find(call.to);
      if (asked != round.asked.end() && asked->second.id == call.id) return &asked->second;
    }
    return nullptr;
  }
  std::map<NodeId, Lane>& lanes = lives_[call.from].office.lanes;
  const auto lane = lanes.find(call.to);
  if (lane == lanes.end()) return nullptr;
  for (SeenCall& exchange : Backwards(lane->second.calls)) {
    if (exchange.id <= call.id) return exchange.id == call.id ? &exchange : nullptr;
  }
  return nullptr;
}

void RecentHistory::Arrived(const labrpc::Call& call, Rpc rpc, Nanos now) {
  Life& life = lives_[call.to];
  life.unanswered[static_cast<size_t>(rpc)].Add(now);
  SeenCall* exchange = Find(call, rpc);
  if (exchange == nullptr) {
    life.unread = now;
    return;
  }
  exchange->arrived = now;
  if (IsElection(rpc)) return;
  lives_[call.from].office.lanes[call.to].Keep(*exchange);
  if (rpc == Rpc::kTimeoutNow) return;
  if (exchange->term < life.term) {
    life.heard_old_leader = now;
    return;
  }
  const bool is_same = life.heard.at != kNotYet && life.heard.term == exchange->term;
  life.heard = {.leader = call.from,
                .rpc = rpc,
                .term = exchange->term,
                .at = now,
                .first = is_same ? life.heard.first : now,
                .times = is_same ? life.heard.times + 1 : 1};
}

void RecentHistory::Replied(SeenCall& call, Nanos now) {
  call.replied = now;
  Reaches(call.to, call.reply.term);
  NoteLogInReply(call);
  if (!call.reply.yes || call.rpc == Rpc::kPreVote) return;
  Life& life = lives_[call.to];
  if (IsElection(call.rpc)) {
    life.granted = now;
    return Voted(call.to, call.term, call.from);
  }
  if (call.rpc == Rpc::kAppend) life.told.Raise(std::min(call.commit, call.through), now);
  if (call.rpc == Rpc::kSnapshot) life.installed.Raise(call.through, now);
}

void Repeat::Add(const SeenCall& answered) {
  const bool is_same = answers.times > 0 && answered.position == call.position &&
                       answered.through == call.through && answered.reply.yes == call.reply.yes;
  if (!is_same) *this = {.call = answered};
  if (!is_same || answered.sent >= call.returned) answers.Add(answered.returned);
}

void RecentHistory::Returned(SeenCall& call, Nanos now) {
  call.returned = now;
  if (IsElection(call.rpc)) return;
  Lane& lane = lives_[call.from].office.lanes[call.to];
  lane.Keep(call);
  if (call.rpc == Rpc::kSnapshot) lane.same_snapshot.Add(call);
  if (call.rpc == Rpc::kAppend && !call.reply.yes) lane.last_rejection = now;
  if (!call.reply.yes || call.reply.term > call.term) return;
  if (call.through > lane.stored.value())
    lane.stored_term = call.rpc == Rpc::kSnapshot ? call.position.term : call.last_term;
  lane.stored.Raise(call.through, now);
  if (call.last_term == call.term) lane.stored_own.Raise(call.through, now);
}

}  // namespace tests::diagnosis
