// Part of Raftlab, under the MIT License (see LICENSE).
//
// The way of a call through the watch, and all events that are no messages.

#include "tests/oracles/situations/watch.h"

#include <algorithm>

#include "tests/oracles/situations.h"

namespace tests {

namespace situation = raft_situations;
using sim::NodeId;

SituationWatch::SituationWatch(const Servers& servers, bool steady,
                               const std::optional<std::set<int>>& founders)
    : count_(servers.count), steady_(steady), servers_(servers) {
  if (founders.has_value())
    logs_.AddMembers({}, {.voters = *founders, .learners = {}, .old_voters = {}});
}

// ---- Calls. ----

SituationWatch::Request* SituationWatch::RequestOf(const labrpc::Call& call,
                                                   MessageReader& reader) {
  Request& known = requests_[call.id % requests_.size()];
  if (known.id == call.id) return &known;
  const std::optional<Rpc> rpc = diagnosis::RpcOf(call, steady_);
  if (!rpc.has_value()) return nullptr;
  Request request{.id = call.id, .rpc = *rpc, .from = call.from, .to = call.to};
  if (rpc == Rpc::kAppend) {
    const auto append = reader.Append(call.args);
    if (!append->HasSaneIndices()) return nullptr;
    request.term = append->term;
    request.previous = {append->prev_log_index, append->prev_log_term};
    request.last = {append->through(), append->last_term()};
    request.commit = append->leader_commit;
    if (steady_) NoteMembers(call.from, *append);
  } else if (rpc == Rpc::kSnapshot) {
    const SeenSnapshot snapshot = reader.Snapshot(call.args);
    request.term = snapshot.term;
    request.last = {snapshot.last_included_index, snapshot.last_included_term};
  } else if (rpc == Rpc::kTimeoutNow) {
    request.term = reader.TimeoutNow(call.args);
  } else {
    const SeenVote vote = rpc == Rpc::kPreVote ? reader.PreVote(call.args) : reader.Vote(call.args);
    request.term = vote.term;
    request.last = {vote.last_log_index, vote.last_log_term};
  }
  return &(known = request);
}

void SituationWatch::Moved(const labrpc::Call& call, MessageReader& reader) {
  Request* request = RequestOf(call, reader);
  if (request == nullptr) return;
  const bool is_election = diagnosis::IsElection(request->rpc);
  if (!call.reply.empty() && request->reply.term == 0) {
    request->reply = diagnosis::ReplyIn(call, request->rpc, request->term, reader);
  }
  switch (call.state) {
    case labrpc::Call::State::kRequestSent:
      if (is_election) return Stands(*request);
      Leads(call.from, request->term);
      if (request->last.term == request->term) LeaderHas(call.from, request->last);
      servers_[call.from].hands_over |= request->rpc == Rpc::kTimeoutNow;
      return situation::kSnapshot.ReachIf(request->rpc == Rpc::kSnapshot);
    case labrpc::Call::State::kHandling:
      return is_election ? VoteRequestArrived(*request) : LeaderArrived(*request);
    case labrpc::Call::State::kReplySent:
      Reaches(call.to, request->reply.term);
      return is_election ? VoteReplyLeft(*request) : Accepted(*request);
    case labrpc::Call::State::kReplied:
      situation::kNewerTermInReply.ReachIf(request->reply.term > servers_[call.from].term);
      return is_election ? VoteReplyArrived(*request) : LeaderGotReply(*request);
  }
}

// ---- Terms and roles. ----

void SituationWatch::Reaches(NodeId node, int64_t term) {
  Server& server = servers_[node];
  if (term <= server.term) return;
  situation::kTooFewVotes.ReachIf(server.role == Role::kCandidate && server.has_votes);
  server.term = term;
  server.role = Role::kFollower;
  server.vote.reset();
  server.has_restarted_since_vote = server.has_votes = server.hands_over = false;
  server.own_change = 0;
  server.acknowledged.clear();
}

void SituationWatch::Leads(NodeId node, int64_t term) {
  Server& server = servers_[node];
  if (term != server.term || server.role != Role::kCandidate) return;
  server.role = Role::kLeader;
  situation::kLeadsAgain.ReachIf(server.led_through.has_value());
  situation::kLeadsWithOtherLog.ReachIf(
      !logs_.Holds(server.end, server.led_through.value_or(Position())));
  server.led_through = server.end;
  logs_.Elected(term, server.end);
  const raft::Members* members = logs_.LatestMembers(server.end).members;
  situation::kInheritsJointPhase.ReachIf(members != nullptr && !members->old_voters.empty());
  newest_leader_ = std::max(newest_leader_, term);
  restarted_.clear();
}

void SituationWatch::LeaderHas(NodeId node, Position entry) {
  Server& server = servers_[node];
  if (server.term != entry.term || entry.index <= server.end.index) return;
  server.led_through = server.end = entry;
  server.removal = Removal::kNone;
}

// ---- Other events. ----

void SituationWatch::Booted(NodeId node) {
  Server& server = servers_[node];
  if (++server.lives == 1) return;
  restarted_.insert(node);
  situation::kAllRestart.ReachIf(std::ssize(restarted_) == count_);
  situation::kRestartAfterConflict.ReachIf(server.removal == Removal::kByEntries);
  situation::kRestartAfterSnapshot.ReachIf(server.removal == Removal::kBySnapshot);
  situation::kRestartWithOpenEntries.ReachIf(server.role == Role::kLeader &&
                                             server.end.index > applied_.index);
  const raft::Members* members = logs_.LatestMembers(server.end).members;
  situation::kRestartInJointPhase.ReachIf(members != nullptr && !members->old_voters.empty());
  server.role = Role::kFollower;
  server.has_restarted_since_vote = server.vote.has_value();
  server.led_through.reset();
}

void SituationWatch::Applied(NodeId node, const raft::ApplyMsg& msg) {
  if (msg.index > applied_.index) applied_ = {msg.index, msg.term};
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) Compacted(node, msg.index);
}

void SituationWatch::Compacted(NodeId node, int64_t index) {
  servers_[node].compacted = std::max(servers_[node].compacted, index);
}

void SituationWatch::Says(NodeId node, int64_t term, bool leads) {
  Reaches(node, term);
  if (leads) return Leads(node, term);
  Server& server = servers_[node];
  if (term != server.term || server.role != Role::kLeader) return;
  situation::kGivesUp.Reach();
  server.role = Role::kFollower;
}

void SituationWatch::Started(NodeId node, const raft::StartReply& reply) {
  if (reply.is_leader) {
    Says(node, reply.term, /*leads=*/true);
    return LeaderHas(node, {reply.index, reply.term});
  }
  const Server& server = servers_[node];
  situation::kCommandDuringTransfer.ReachIf(server.hands_over && reply.term == server.term);
}

void SituationWatch::Changed(NodeId node, const raft::StartReply& reply) {
  Server& server = servers_[node];
  situation::kChangeDuringChange.ReachIf(server.role == Role::kLeader &&
                                         server.own_change > applied_.index);
  if (!reply.is_leader || reply.index <= 0) return;
  Started(node, reply);
  server.own_change = reply.index;
}

void SituationWatch::BeganRead(NodeId node) {
  situation::kRead.Reach();
  situation::kReadAtNewLeader.ReachIf(applied_.term < servers_[node].term);
  situation::kReadAtOldLeader.ReachIf(newest_leader_ > servers_[node].term);
}

}  // namespace tests
