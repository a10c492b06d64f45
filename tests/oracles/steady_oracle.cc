// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/steady_oracle.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

using labrpc::Call;
using sim::NodeId;

// Every election timeout is longer: page 2A demands three heartbeat intervals of at least 50 ms.
constexpr absl::Duration kShortSilence = raft_rules::kLoyalty.time();

double MillisBetween(const Moment& from, const Moment& to) {
  return static_cast<double>(to.at - from.at) / 1e6;
}

}  // namespace

SteadyOracle::Server& SteadyOracle::Of(NodeId node) {
  Server& server = state_[node];
  const int life = world_.incarnation(node);
  if (server.life != life) server = {.life = life};
  return server;
}

// ---- Pre-votes and votes. ----

bool SteadyOracle::Moved(const Call& call, Moment now) {
  if (call.method == "Raft.PreVote") {
    has_seen_pre_vote_ = true;
    if (call.state == Call::State::kRequestSent) reader_.PreVote(call.args);  // checks its form
    if (call.state == Call::State::kHandling) arrived_[call.id] = {now, Of(call.to).shown};
    if (call.state == Call::State::kReplySent) PreVoteAnswered(call, now);
    if (call.state == Call::State::kReplied) {
      const SeenReply reply = reader_.PreVoteReply(call.reply);
      Learned(call.from, reply.term);
      if (reply.yes) PreVoted(call, reader_.PreVote(call.args).term);
    }
    return true;
  }
  if (call.method != "Raft.TimeoutNow") {
    OwnCallMoved(call);
    return false;
  }
  if (call.state == Call::State::kRequestSent) TimeoutNowLeft(call, now);
  if (call.state == Call::State::kHandling) {
    const int64_t next = reader_.TimeoutNow(call.args) + 1;
    Of(call.to).told.insert(next);
    Learned(call.to, next);
  }
  if (call.state == Call::State::kReplied) {
    Learned(call.from, reader_.TimeoutNowReply(call.reply));
  }
  return true;
}

// No oracle can read an RPC of the Raft's own. It may carry its sender's term, in both directions.
void SteadyOracle::OwnCallMoved(const Call& call) {
  const bool is_request = call.state == Call::State::kHandling;
  if (!is_request && call.state != Call::State::kReplied) return;
  if (!call.method.starts_with("Raft.") || AsksForVote(call.method) ||
      call.method == "Raft.AppendEntries" || call.method == "Raft.InstallSnapshot") {
    return;
  }
  Learned(is_request ? call.to : call.from, heard_of_[is_request ? call.from : call.to]);
}

void SteadyOracle::HeardLeader(NodeId node, NodeId leader, int64_t term, Moment arrived,
                               Moment now) {
  Server& server = Of(node);
  server.shown = std::max(server.shown, term);
  if (term < server.leader_term) return;
  server.leader = leader;
  server.leader_term = term;
  server.leader_arrived = arrived;
  server.leader_answered = now;
}

void SteadyOracle::Learned(NodeId node, int64_t term, bool may_ignore) {
  heard_of_[node] = std::max(heard_of_[node], term);
  if (may_ignore) return;
  int64_t& newest = Of(node).newest;
  newest = std::max(newest, term);
}

bool SteadyOracle::MustBeLoyal(const Server& server, Moment arrived, Moment now) const {
  return server.leader_term > 0 && server.newest <= server.leader_term &&
         server.leader_answered.event < arrived.event &&
         absl::Nanoseconds(now.at - server.leader_arrived.at) < kShortSilence;
}

void SteadyOracle::PreVoteAnswered(const Call& call, Moment now) {
  const auto arrived = arrived_.extract(call.id);
  const SeenReply reply = reader_.PreVoteReply(call.reply);
  Server& server = Of(call.to);
  server.shown = std::max(server.shown, reply.term);
  const SeenVote question = reader_.PreVote(call.args);
  if (reply.term > heard_of_[call.to] && !members_.MayBeAlone(call.to)) {
    FailForMessage(
        raft_rules::kPreVoteKeepsTerm, {},
        absl::StrFormat("n%d replied to a PreVote from n%d for term %d with term %d at %.3f s",
                        call.to, call.from, question.term, reply.term, Seconds(now)),
        {.advice = "No other message has told it of that term, and it cannot have started the term "
                   "itself.",
         .citation =
             "A PreVote does not change the receiver's term (section 9.6 of the dissertation)."});
  }
  if (arrived.empty() || !reply.yes) return;
  const Arrival& arrival = arrived.mapped();
  if (question.term <= arrival.shown) {
    FailForMessage(
        raft_rules::kOldTerm, {},
        absl::StrFormat(
            "n%d granted a PreVote from n%d for term %d at %.3f s, but had already reached term %d",
            call.to, call.from, question.term, Seconds(now), arrival.shown),
        {.citation = "A server grants a PreVote only if the proposed term is newer than its own "
                     "(section 9.6 of the dissertation)."});
  }
  if (reply.term == server.leader_term && MustBeLoyal(server, arrival.at, now)) {
    FailForMessage(raft_rules::kLoyalty, {server.leader_answered},
                   absl::StrFormat("n%d granted a PreVote from n%d for term %d at %.3f s, but had "
                                   "heard from its leader n%d only %.0f ms before",
                                   call.to, call.from, question.term, Seconds(now), server.leader,
                                   MillisBetween(server.leader_answered, now)),
                   {.citation = "A server that hears from a leader rejects every PreVote (section "
                                "9.6 of the dissertation)."});
  }
  promises_.WouldVote(call.to, call.from, question, arrival.at, now);
}

void SteadyOracle::PreVoted(const Call& call, int64_t term) {
  Server& server = Of(call.from);
  sim::Nanos& asked = server.pre_votes[term][call.to];
  asked = std::max(asked, call.sent_at);
  if (!PreVotesOf(call.from, term).is_majority()) return;
  heard_of_[call.from] = std::max(heard_of_[call.from], term);  // it may begin the term
}

MembersOracle::Share SteadyOracle::PreVotesOf(NodeId node, int64_t term) {
  Server& server = Of(node);
  std::vector<NodeId> yes = {node};
  for (const auto& [voter, asked] : server.pre_votes[term]) {
    const bool outdated = server.leader_term < term && asked < server.leader_arrived.at;
    if (!outdated) yes.push_back(voter);
  }
  return members_.ShareOf(yes, term, node);
}

// The server became a candidate after these events, however late its request leaves: it accepted
// its leader's message in an older term.
void SteadyOracle::Campaigned(NodeId candidate, int64_t term, bool now_rpc, Moment now) {
  Server& server = Of(candidate);
  if (term <= server.campaign) return;
  server.campaign = term;
  const bool told = server.told.contains(term);
  if (now_rpc) {
    if (told) return;
    return FailForMessage(raft_rules::kVoteNow, {},
                          absl::StrFormat("n%d sent RequestVoteNow in term %d at %.3f s, but no "
                                          "leader of term %d had sent it a TimeoutNow",
                                          candidate, term, Seconds(now), term - 1),
                          {.advice = "Only that allows a server to disrupt a leader (sections 3.10 "
                                     "and 4.2.3 of the dissertation)."});
  }
  const MembersOracle::Share yes = PreVotesOf(candidate, term);
  const bool has_waited = yes.is_majority() || yes.present > 1;
  if (!told) sim::CountOccasion(raft_rules::kAsksForPreVotes, /*is_done=*/has_waited);
  if (yes.is_majority()) return;
  if (told) {
    return FailForMessage(
        raft_rules::kVoteNow, {},
        absl::StrFormat("n%d sent RequestVote in term %d at %.3f s, after a TimeoutNow", candidate,
                        term, Seconds(now)),
        {.citation = "Servers that hear from the leader ignore it. In this election, send "
                     "RequestVoteNow (section 4.2.3 of the dissertation)."});
  }
  FailForMessage(
      has_seen_pre_vote_ ? raft_rules::kPreVoteFirst : raft_rules::kAsksForPreVotes, {},
      absl::StrFormat(
          "n%d started term %d and asked for votes at %.3f s, but only %d of the %d %s, itself "
          "included, had granted it a pre-vote for that term that is still valid",
          candidate, term, Seconds(now), yes.present, yes.all, yes.noun),
      {.citation = "A server first needs pre-votes from a majority. They expire when it changes "
                   "term or hears from a leader (section 9.6 of the dissertation)."});
}

void SteadyOracle::AnsweredVote(NodeId voter, NodeId candidate, int64_t asked,
                                const SeenReply& reply, Moment arrived, Moment now) {
  Server& server = Of(voter);
  server.shown = std::max(server.shown, reply.term);
  if (reply.term <= server.leader_term || !MustBeLoyal(server, arrived, now)) return;
  FailForMessage(raft_rules::kLoyalty, {server.leader_answered},
                 absl::StrFormat(
                     "n%d replied to RequestVote from n%d for term %d with %s at %.3f s, but had "
                     "heard from its leader n%d (term %d) only %.0f ms before",
                     voter, candidate, asked, reply.yes ? "a vote" : "the new term", Seconds(now),
                     server.leader, server.leader_term, MillisBetween(server.leader_answered, now)),
                 {.citation = "A server that hears from a leader ignores a RequestVote and its "
                              "term (section 6 of the paper, last paragraph)."});
}

// ---- Leadership transfer. ----

void SteadyOracle::Received(NodeId node, int64_t term, int64_t index) {
  Entry& end = received_[node];
  if (term > end.term) end = {.term = term, .index = 0};
  if (term == end.term) end.index = std::max(end.index, index);
}

void SteadyOracle::TookCommand(NodeId leader, int64_t term, int64_t index) {
  Of(leader).taken = {.term = term, .index = index};
}

void SteadyOracle::AskedToTransfer(NodeId leader) {
  Server& server = Of(leader);
  server.to_transfer = server.taken;
}

void SteadyOracle::TimeoutNowLeft(const Call& call, Moment now) {
  const int64_t term = reader_.TimeoutNow(call.args);
  if (term > Of(call.from).campaign && !members_.MayBeAlone(call.from)) {
    return FailForMessage(
        raft_rules::kLeadOwnTerm, {},
        absl::StrFormat("n%d sent n%d a TimeoutNow in term %d at %.3f s, but has not asked for "
                        "votes in that term",
                        call.from, call.to, term, Seconds(now)),
        {.citation = "Only the leader of a term hands it over, so build the request while you hold "
                     "the lock and still lead (section 3.10 of the dissertation)."});
  }
  const Entry& last = Of(call.from).to_transfer;
  const Entry& end = received_[call.to];
  // A successor that follows a newer leader has moved on, and this one does not know it yet.
  if (last.term != term || end.term > term) return;
  const int64_t has = end.term == term ? end.index : 0;
  if (has >= last.index) return;
  FailForMessage(
      raft_rules::kTransferLogFirst, {},
      absl::StrFormat(
          "n%d sent n%d a TimeoutNow in term %d at %.3f s, and Start() had returned index %d",
          call.from, call.to, term, Seconds(now), last.index),
      {.advice = absl::StrFormat(
           "But in this term, the successor has received entries only through index %d.", has),
       .citation = "A leader first brings its successor's log up to date (section 3.10 of the "
                   "dissertation)."});
}

}  // namespace tests
