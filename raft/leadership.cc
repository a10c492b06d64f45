// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2E] Steady leaders. A leader that works keeps its office, and a leader that does not work gives
// it up. The sections are those of Ongaro's dissertation.

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {

// ---- Loyalty (section 4.2.3): a server that hears its leader helps no candidate. ----

// True if this server leads, or has heard from its leader within the shortest election timeout.
bool Raft::HasLeader() const {
  return role_ == Role::kLeader || sim::Now() - leader_heard_ < kShortestElectionTimeout;
}

// The reply of a server that has a leader. The request changes nothing, not even the term.
RequestVoteReply Raft::IgnoreCandidate(const RequestVoteArgs& args) const {
  sim::Log(sim::Topic::kVote, "term=%d ignored n%d: there is a leader", args.term,
           args.candidate_id);
  return {.term = persistent_.current_term, .vote_granted = false};
}

// ---- Pre-vote (section 9.6): a server that cannot win does not raise its term. ----

// Asks all others whether they would vote for this server. Only a majority starts an election.
void Raft::StartPreVote() {
  ResetElectionTimer();  // without a majority, this server asks again after a new timeout
  if (IsOut()) return;   // [2F]
  pre_votes_ = {me_};
  if (HasMajority(pre_votes_)) return StartElection();  // a cluster of one
  const PreVoteArgs args{.next_term = persistent_.current_term + 1,
                         .candidate_id = me_,
                         .last_log_index = persistent_.log.last_index(),
                         .last_log_term = persistent_.log.last_term()};
  sim::Log(sim::Topic::kVote, "term=%d: who would vote for this server?", args.next_term);
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, args] { AskForPreVote(peer, args); });
  }
}

void Raft::AskForPreVote(int peer, const PreVoteArgs& args) {
  const absl::Time asked = sim::Now();
  const auto reply = peers_[peer].Call<PreVoteReply>("Raft.PreVote", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandlePreVoteReply(peer, args, *reply, asked);
}

// The question left at `asked`.
void Raft::HandlePreVoteReply(int peer, const PreVoteArgs& args, const PreVoteReply& reply,
                              absl::Time asked) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The answer is out of date in another term, or if a leader was heard since the question.
  if (args.next_term != persistent_.current_term + 1 || role_ == Role::kLeader) return;
  if (!reply.would_vote || leader_heard_ >= asked) return;
  pre_votes_.insert(peer);
  if (HasMajority(pre_votes_)) StartElection();
}

PreVoteReply Raft::PreVote(const PreVoteArgs& args) {
  sim::MutexLock lock(&mu_);
  const bool would_vote = args.next_term > persistent_.current_term && !HasLeader() &&
                          IsUpToDate(args.last_log_index, args.last_log_term);
  sim::Log(sim::Topic::kVote, "term=%d %s n%d", args.next_term,
           would_vote ? "would vote for" : "would not vote for", args.candidate_id);
  return {.term = persistent_.current_term, .would_vote = would_vote};
}

// ---- Check-quorum (section 6.2): a leader without a majority steps down. ----

// True if a majority has answered this leader within the longest election timeout.
bool Raft::ReachesMajority() const {
  std::set<int> reached = {me_};
  for (const int peer : Others()) {
    if (sim::Now() - answered_[peer] < kLongestElectionTimeout) reached.insert(peer);
  }
  return HasMajority(reached);
}

// ---- Transfer (section 3.10): the leader completes a successor's log, and lets it stand. ----

bool Raft::TransferLeadership(int successor) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || !Others().contains(successor) || IsHandingOver()) return false;
  if (!LatestMembers().voters.contains(successor)) return false;  // [2F]
  successor_ = successor;
  transfer_ends_ = sim::Now() + kLongestElectionTimeout;
  sim::Log(sim::Topic::kRole, "hands over to n%d", successor);
  FinishTransfer();  // otherwise the successor's next reply does it
  return true;
}

bool Raft::IsHandingOver() const { return sim::Now() < transfer_ends_; }

// Sends TimeoutNow to the successor if its log has all entries of this leader.
void Raft::FinishTransfer() {
  if (!IsHandingOver() || match_index_[successor_] < persistent_.log.last_index()) return;
  const TimeoutNowArgs args{.term = persistent_.current_term, .leader_id = me_};
  sim::Go("leader", [this, peer = successor_, args] { CallTimeoutNow(peer, args); });
}

void Raft::CallTimeoutNow(int peer, const TimeoutNowArgs& args) {
  // The successor's requests for votes bring the news, so nobody needs the reply.
  peers_[peer].Call<TimeoutNowReply>("Raft.TimeoutNow", args);
}

TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};
  StepDown(args.term);
  StartElectionNow();
  return {.term = persistent_.current_term};
}

// Like StartElection(), but loyal servers answer, too.
void Raft::StartElectionNow() {
  BecomeCandidate();
  if (HasMajority(votes_)) return BecomeLeader();  // [2F] this server is the only voter
  const RequestVoteArgs args = VoteRequest();
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, args] { AskForVoteNow(peer, args); });
  }
}

void Raft::AskForVoteNow(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVoteNow", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

RequestVoteReply Raft::RequestVoteNow(const RequestVoteArgs& args) {
  {
    // The leader itself has asked for this election, so a loyal server enters the new term, too.
    sim::MutexLock lock(&mu_);
    if (args.term > persistent_.current_term) StepDown(args.term);
  }
  return RequestVote(args);
}

}  // namespace raft
