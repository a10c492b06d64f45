// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/message_oracles.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/scripted_run.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

using labrpc::Call;
using sim::Fail;
using sim::NodeId;

// How long a server may believe in a leader without hearing from it. The tests wait equally
// long for a new leader.
constexpr absl::Duration kLongestBelief = raft_rules::kNewestTerm.time(1);

// At most this many AppendEntries and reply terms are kept while their messages travel.
constexpr size_t kMostSent = 256;

// At most this many unanswered requests are kept for each server.
constexpr size_t kMostRequests = 1000;

}  // namespace

MessageOracles::MessageOracles(sim::World& world, const Servers& servers, bool steady,
                               const std::optional<std::set<int>>& founders)
    : world_(world),
      reader_(world),
      recorder_(world, servers),
      saves_(servers),
      terms_(world, saves_, servers),
      members_(logs_, servers, founders),
      elections_(world, saves_, members_, servers),
      commits_(logs_, saves_, servers),
      promises_(elections_, logs_, saves_, servers),
      own_calls_(servers),
      servers_(servers) {
  if (steady) steady_.emplace(world, promises_, members_, servers);
  if (make_other_ != nullptr) other_ = make_other_(world, servers);
}

MessageOracles::Server& MessageOracles::Of(NodeId node) {
  Server& server = servers_[node];
  const int life = world_.incarnation(node);
  if (server.life == life) return server;
  server = {.life = life, .requests = {}, .leader_at = sim::MachineTime(node, world_.now())};
  promises_.Restarted(node);
  return server;
}

void MessageOracles::Watch(absl::FunctionRef<void()> check) {
  if (is_silent_) return;
  try {
    check();
  } catch (const SilentFailure&) {
    is_silent_ = true;
  }
}

void MessageOracles::Moved(const Call& call) {
  recorder_.Moved(call);
  Watch([&] { other_ != nullptr ? other_->Moved(call) : Check(call); });
}

void MessageOracles::Check(const Call& call) {
  switch (call.state) {
    case Call::State::kRequestSent:
      return RequestLeft(call, Now());
    case Call::State::kHandling:
      return RequestArrived(call, Now());
    case Call::State::kReplySent:
      return ReplyLeft(call, Now());
    case Call::State::kReplied:
      return ReplyArrived(call, Now());
  }
}

void MessageOracles::RequestLeft(const Call& call, Moment now) {
  Of(call.from);
  if (call.method == "Raft.AppendEntries") {
    AppendRequestLeft(call, now);
  } else if (AsksForVote(call.method)) {
    VoteRequestLeft(call, now);
  } else if (call.method == "Raft.InstallSnapshot") {
    SnapshotRequestLeft(call, now);
  } else if (!steady_.has_value() || !steady_->Moved(call, now)) {
    reader_.Other(call.method);
    OwnRequestMoved(call);
  }
}

void MessageOracles::OwnRequestMoved(const Call& call) {
  if (!call.method.starts_with("Raft.")) return;
  const int64_t term = terms_.NewestOf(call.from);
  if (!elections_.MayHaveWon(term, call.from)) return;
  if (call.state == Call::State::kRequestSent) return own_calls_.Left(call, term);
  own_calls_.Arrived(call, term);
}

std::optional<MessageOracles::Request> MessageOracles::Read(const Call& call) {
  Request request;
  if (call.method == "Raft.AppendEntries") {
    request.append = AppendOf(call);
  } else if (AsksForVote(call.method)) {
    request.vote = reader_.Vote(call.args);
  } else if (call.method == "Raft.InstallSnapshot") {
    request.snapshot = reader_.Snapshot(call.args);
  } else {
    return std::nullopt;
  }
  return request;
}

void MessageOracles::RequestArrived(const Call& call, Moment now) {
  Server& server = Of(call.to);
  std::optional<Request> read = Read(call);
  if (!read.has_value()) {
    if (!steady_.has_value() || !steady_->Moved(call, now)) OwnRequestMoved(call);
    return;
  }
  Request& request = *read;
  request.arrived = now;
  request.term = terms_.Least(call.to);
  elections_.Asked(call.to, call.from, request.asked(), now);
  if (request.append != nullptr) {
    server.leader_at = sim::MachineTime(call.to, now.at);
    elections_.Heard(call, request.append->term, "AppendEntries", now);
    promises_.Arrived(call.to, *request.append, now);
    commits_.Arrived(call.to, call.from, *request.append, now);
  } else if (request.vote.has_value()) {
    elections_.Heard(call, request.vote->term, "RequestVote", now);
  } else {
    server.leader_at = sim::MachineTime(call.to, now.at);
    promises_.Arrived(call.to, *request.snapshot, now);
    commits_.Arrived(call.to, *request.snapshot, now);
  }
  if (steady_.has_value()) {
    steady_->Learned(call.to, request.asked(), /*may_ignore=*/call.method == "Raft.RequestVote");
    if (!request.vote.has_value()) steady_->Received(call.to, request.asked(), request.through());
  }
  if (server.requests.size() >= kMostRequests) {
    server.requests.erase(server.requests.begin());
    server.has_dropped = true;
  }
  server.requests.emplace(call.id, std::move(request));
}

void MessageOracles::ReplyLeft(const Call& call, Moment now) {
  if (steady_.has_value() && steady_->Moved(call, now)) return;
  Server& server = Of(call.to);
  auto kept = server.requests.extract(call.id);
  if (kept.empty() && !server.has_dropped) return;
  // The reply to a request that is no longer kept counts, too. It may have arrived at any time.
  const std::optional<Request> request = kept.empty() ? Read(call) : std::move(kept.mapped());
  if (!request.has_value()) return;
  if (request->vote.has_value()) return VoteReplyLeft(call, *request, now);
  if (request->append != nullptr) return AppendReplyLeft(call, *request, now);
  SnapshotReplyLeft(call, *request, now);
}

void MessageOracles::ReplyArrived(const Call& call, Moment now) {
  if (steady_.has_value()) {
    if (steady_->Moved(call, now)) return;
    steady_->Learned(call.from, reader_.TermOfReply(call.method, call.reply));
  }
  commits_.ReplyArrived(call.to, call.id);
  const auto reply = replies_.extract(call.id);
  int64_t& heard = Of(call.from).heard;
  if (!reply.empty()) heard = std::max(heard, reply.mapped());
}

Standing MessageOracles::StandingOf(NodeId node, int64_t seen) const {
  if (other_ != nullptr) return other_->StandingOf(node, seen);
  Standing standing{.term = std::max({seen, terms_.NewestOf(node), elections_.VotedIn(node),
                                      servers_[node].heard})};
  if (elections_.LeaderOf(standing.term) == node) {
    const std::optional<sim::Nanos>& led_at = servers_[node].led_at;
    const bool leads = servers_[node].life == world_.incarnation(node) && led_at.has_value() &&
                       world_.now() - *led_at < kLongestSilence;
    standing.role = leads ? "leader" : "was leader";
  } else if (elections_.IsCandidateOf(standing.term, node) &&
             !elections_.LeaderOf(standing.term).has_value()) {
    standing.role = "candidate";
  } else if (servers_.size() == 1 ||
             (standing.term > 0 && servers_[node].heard == 0 && terms_.NewestOf(node) == 0)) {
    standing.role = "unknown";  // no message shows it
  }
  standing.vote = elections_.VoteOf(standing.term, node);
  standing.log_end = promises_.EndOf(node);
  if (!members_.may_change()) standing.most_commit = commits_.MayHaveCommitted(node);
  return standing;
}

void MessageOracles::Answered(const Call& call, const Request& request, int64_t asked,
                              int64_t answered, bool may_disregard, Moment now) {
  replies_.emplace_hint(replies_.end(), call.id, answered);
  if (replies_.size() > kMostSent) replies_.erase(replies_.begin());
  terms_.Answered({.node = call.to,
                   .asker = call.from,
                   .method = call.method,
                   .asked = asked,
                   .answered = answered,
                   .arrived = request.arrived,
                   .before = request.term,
                   .may_disregard = may_disregard},
                  now);
}

// ---- RequestVote. ----

void MessageOracles::VoteRequestLeft(const Call& call, Moment now) {
  const SeenVote vote = reader_.Vote(call.args);
  members_.Campaigned(call.from, vote);
  elections_.Campaigned(call.from, vote.term, now);
  terms_.Spoke(call.from, vote.term, "asked for votes", now);
  promises_.Campaigned(call.from, vote, now);
  logs_.Campaigned(call.from, vote, now);
  if (steady_.has_value()) {
    steady_->Campaigned(call.from, vote.term, call.method == "Raft.RequestVoteNow", now);
  }
}

void MessageOracles::VoteReplyLeft(const Call& call, const Request& request, Moment now) {
  const SeenReply reply = reader_.VoteReply(call.reply);
  if (steady_.has_value() && call.method == "Raft.RequestVote") {
    steady_->AnsweredVote(call.to, call.from, request.vote->term, reply, request.arrived, now);
  }
  if (reply.yes) VoteGranted(call, request, now);
  Answered(call, request, request.vote->term, reply.term,
           !reply.yes && MayBelieveInLeader(call.to, reply.term), now);
}

void MessageOracles::VoteGranted(const Call& call, const Request& request, Moment now) {
  const SeenVote& vote = *request.vote;
  if (request.term.term > vote.term) {
    FailForMessage(
        raft_rules::kOldTerm, {request.term.at},
        absl::StrFormat("n%d granted n%d its vote in term %d at %.3f s, but %s term %d at %.3f s",
                        call.to, call.from, vote.term, Seconds(now), request.term.how,
                        request.term.term, Seconds(request.term.at)),
        {.citation =
             "A vote belongs to the voter's current term (Figure 2, RequestVote, rule 1)."});
  }
  const bool is_old_term = reader_.VoteReply(call.reply).term > vote.term;
  const Moment asked = elections_.Granted(call.to, call.from, vote.term, now, is_old_term);
  promises_.Granted(call.to, call.from, vote, asked, now);
}

bool MessageOracles::MayBelieveInLeader(NodeId node, int64_t term) const {
  // A leader believes in itself from the vote that elects it, for as long as it leads.
  if (elections_.MayHaveWon(term, node)) return true;
  // A candidate believes in no leader: its own election timer has run out.
  if (elections_.IsCandidateOf(term, node) && !elections_.LeaderOf(term).has_value()) return false;
  const sim::Nanos silence = sim::MachineTime(node, world_.now()) - servers_[node].leader_at;
  return absl::Nanoseconds(silence) < kLongestBelief;
}

// ---- AppendEntries. ----

std::shared_ptr<const SeenAppend> MessageOracles::AppendOf(const Call& call) {
  const auto known = sent_.find(call.id);
  std::shared_ptr<const SeenAppend> append =
      known != sent_.end() ? known->second : reader_.Append(call.args);
  if (append->HasSaneIndices()) return append;
  Fail(raft_rules::kMessageFields,
       absl::StrFormat("n%d sent AppendEntries with prevLogIndex %d in term %d at %.3f s",
                       call.from, append->prev_log_index, append->term,
                       static_cast<double>(call.sent_at) / 1e9),
       {.citation =
            "Log indices begin with 1, and prevLogIndex is 0 before the first entry (Figure 2)."});
}

void MessageOracles::AppendRequestLeft(const Call& call, Moment now) {
  const std::shared_ptr<const SeenAppend> append = AppendOf(call);
  sent_.emplace_hint(sent_.end(), call.id, append);
  if (sent_.size() > kMostSent) sent_.erase(sent_.begin());
  Led(call, append->term, now);
  commits_.Tried(call.to, append->term, append->prev_log_index);
  logs_.Sent(call.from, append, now);
  promises_.Sent(call.from, call.to, *append, now);
  if (!members_.may_change()) return commits_.CheckLeaderCommit(call.from, call.to, *append, now);
  members_.Sent(call.from, *append, now);
  members_.CheckLeaderCommit(call.from, *append, now);
}

void MessageOracles::Led(const Call& call, int64_t term, Moment now) {
  const NodeId leader = call.from;
  Of(leader).leader_at = now.at;
  Of(leader).led_at = now.at;
  own_calls_.Led(leader);
  terms_.Spoke(leader, term, "acted as leader", now);
  if (elections_.Led(call, term, now)) logs_.Elected(leader, term, now);
}

void MessageOracles::AppendReplyLeft(const Call& call, const Request& request, Moment now) {
  const SeenReply reply = reader_.AppendReply(call.reply);
  const SeenAppend& append = *request.append;
  Of(call.to).leader_at = now.at;  // a paused server hears the request only when it resumes
  Answered(call, request, append.term, reply.term, /*may_disregard=*/false, now);
  if (reply.yes && request.term.term > append.term) {
    FailForMessage(
        raft_rules::kOldTerm, {request.term.at},
        absl::StrFormat(
            "n%d accepted AppendEntries from n%d for term %d at %.3f s, but %s term %d at %.3f s",
            call.to, call.from, append.term, Seconds(now), request.term.how, request.term.term,
            Seconds(request.term.at)),
        {.citation =
             "A server rejects a leader from an older term (Figure 2, AppendEntries, rule 1)."});
  }
  // A leader that learns of a newer term ignores the rest of the reply.
  if (reply.term > append.term) return;
  if (steady_.has_value()) {
    steady_->HeardLeader(call.to, call.from, append.term, request.arrived, now);
  }
  if (reply.yes) {
    Acknowledged(call, append, now);
  } else {
    commits_.Refused(call, append, now);
    if (members_.may_change()) return;  // nobody knows what this server may have committed
    promises_.Refused(call.to, call.from, append, commits_.MayHaveCommitted(call.to),
                      request.arrived, now);
  }
}

// A student's own field in the reply may acknowledge all entries that the follower has from this
// leader. Some of them may belong to other requests, which have no reply yet.
void MessageOracles::Acknowledged(const Call& call, const SeenAppend& append, Moment now) {
  if (!promises_.Acknowledged(call.to, call.from, append, now)) return;
  int64_t through = append.last_term() == append.term ? append.through() : 0;
  for (const auto& [id, other] : Of(call.to).requests) {
    if (other.append == nullptr || other.append->term != append.term) continue;
    if (other.append->last_term() != append.term) continue;
    through = std::max(through, other.append->through());
  }
  if (through == 0) return;
  commits_.Acknowledged(append.term, call.from, call.to, through, now);
  if (members_.may_change()) members_.Acknowledged(append.term, call.from, call.to, through);
}

// ---- InstallSnapshot. ----

void MessageOracles::SnapshotRequestLeft(const Call& call, Moment now) {
  const SeenSnapshot snapshot = reader_.Snapshot(call.args);
  Led(call, snapshot.term, now);
  commits_.Tried(call.to, snapshot.term, std::nullopt);
  if (snapshot.last_included_index > last_applied_) {
    FailForMessage(
        raft_rules::kSnapshotContent, {},
        absl::StrFormat(
            "n%d sent n%d a snapshot through index %d in term %d at %.3f s, but no server has "
            "applied beyond index %d yet: a snapshot covers only applied entries (section 7)",
            call.from, call.to, snapshot.last_included_index, snapshot.term, Seconds(now),
            last_applied_));
  }
  logs_.Sent(call.from, snapshot, now);
  if (!members_.may_change()) return;
  members_.Sent(call.from, snapshot, reader_.MembersInSnapshot(call.args), now);
}

// A snapshot covers only committed entries, so the leader does not need this follower's copy. The
// reply promises nothing, and the follower need not save the snapshot before the reply leaves.
void MessageOracles::SnapshotReplyLeft(const Call& call, const Request& request, Moment now) {
  const SeenSnapshot& snapshot = *request.snapshot;
  const int64_t term = reader_.SnapshotReply(call.reply).term;
  Of(call.to).leader_at = now.at;
  Answered(call, request, snapshot.term, term, /*may_disregard=*/false, now);
  if (!steady_.has_value() || term > snapshot.term) return;
  steady_->HeardLeader(call.to, call.from, snapshot.term, request.arrived, now);
}

// ---- Other events. ----

void MessageOracles::Says(NodeId node, int64_t term, bool leads) {
  servers_[node].heard = 0;  // its own word counts
  recorder_.Says(node, term, leads);
  servers_[node].led_at = leads ? std::optional(world_.now()) : std::nullopt;
  if (leads) own_calls_.CheckHeartbeats(node, term);
  if (!leads && other_ != nullptr) other_->SaysItFollows(node);
}

void MessageOracles::Applied(NodeId node, const raft::ApplyMsg& msg) {
  recorder_.Applied(node, msg.index);
  Watch([&] { other_ != nullptr ? other_->Applied(node, msg) : Check(node, msg); });
}

void MessageOracles::Check(NodeId node, const raft::ApplyMsg& msg) {
  const Moment now = Now();
  Of(node);
  if (msg.index > last_applied_) {
    last_applied_ = msg.index;
    const int64_t by_term = members_.may_change()
                                ? members_.CheckCommitted(node, msg.index, now)
                                : commits_.CheckCommitted(node, msg.index, msg.term, now);
    logs_.Committed(node, msg.index, by_term, now);
  }
  if (members_.may_change()) return;
  if (msg.index > commits_.MayHaveCommitted(node) &&
      own_calls_.CheckCommit(node, terms_.NewestOf(node), msg.index)) {
    return;
  }
  commits_.CheckMayApply(node, msg.index, now);
}

void MessageOracles::TookCommand(NodeId node, int64_t term, int64_t index, Moment asked,
                                 const std::string& command) {
  recorder_.Took(node, term, index, command, asked);
  if (other_ == nullptr) Watch([&] { commits_.TookCommand(node, term, index, asked); });
  if (other_ != nullptr) other_->TookCommand(node, index);
  if (steady_.has_value()) steady_->TookCommand(node, term, index);
  CheckElected(term, node);
}

void MessageOracles::AnsweredChange(NodeId node, const raft::StartReply& reply, Moment asked) {
  if (!reply.is_leader || reply.index == 0) return members_.Refused(node);
  std::string members;
  Watch([&] { members = members_.Began(node, reply.term, reply.index); });
  recorder_.Took(node, reply.term, reply.index, members, asked);
  CheckElected(reply.term, node);
}

void MessageOracles::CheckElected(int64_t term, NodeId node) {
  servers_[node].led_at = world_.now();
  Watch([&] {
    if (other_ != nullptr) return other_->CheckElected(term, node);
    elections_.CheckElected(term, node, "claims to lead", Now());
  });
}

}  // namespace tests
