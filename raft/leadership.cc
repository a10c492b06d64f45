// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2E] Steady leaders. A leader that works keeps its office, and a leader that does not work gives
// it up. The sections are those of Ongaro's dissertation.

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {

void Raft::HandleSteadyRpcs(labrpc::Service* service) {
  service->Handle("PreVote", this, &Raft::PreVote);
  service->Handle("RequestVoteNow", this, &Raft::RequestVoteNow);
  service->Handle("TimeoutNow", this, &Raft::TimeoutNow);
}

// ---- Loyalty (section 4.2.3): a server that hears its leader helps no candidate. ----

// True if this server leads, or has heard its term's leader within the shortest election timeout.
bool Raft::HasLeader() const {
  if (role_ == Role::kLeader) return true;
  return leader_heard_.term == persistent_.current_term &&
         sim::Now() - leader_heard_.time < kShortestElectionTimeout;
}

// ---- Pre-vote (section 9.6): a server that cannot win does not raise its term. ----

// Asks all others whether they would vote for this server. Only a majority starts an election.
void Raft::StartPreVote() {
  ResetElectionTimer();  // without a majority, this server asks again after a new timeout
  if (CurrentMembership().IsOut(me_)) return;  // [2F]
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
  if (reply->term > persistent_.current_term) return StepDown(reply->term);
  // The answer is out of date in another term, or if a leader was heard since the question.
  if (args.next_term != persistent_.current_term + 1 || role_ == Role::kLeader) return;
  if (!reply->would_vote || leader_heard_.time >= asked) return;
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

// A follower has answered this leader. So it is active, and may be ready for a leader's next step.
void Raft::NoteAnswer(int peer) {
  progress_[peer].answered = sim::Now();
  ContinueChange();  // [2F]
  FinishTransfer();
}

// ---- Transfer (section 3.10): the leader completes a successor's log, and lets it stand. ----

bool Raft::TransferLeadership(int successor) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || !Others().contains(successor) || IsHandingOver()) return false;
  if (!CurrentMembership().IsVoter(successor)) return false;  // [2F]
  transfer_ = {.term = persistent_.current_term,
               .to = successor,
               .ends = sim::Now() + kLongestElectionTimeout};
  sim::Log(sim::Topic::kRole, "hands over to n%d", successor);
  FinishTransfer();  // otherwise the successor's next reply does it
  return true;
}

bool Raft::IsHandingOver() const {
  return transfer_.term == persistent_.current_term && sim::Now() < transfer_.ends;
}

// Sends TimeoutNow to the successor if its log has all entries of this leader.
void Raft::FinishTransfer() {
  if (!IsHandingOver()) return;
  const int peer = transfer_.to;
  if (progress_[peer].match_index < persistent_.log.last_index()) return;
  const TimeoutNowArgs args{.term = persistent_.current_term, .leader_id = me_};
  // The successor's requests for votes bring the news, so nobody needs the reply.
  sim::Go("leader",
          [this, peer, args] { peers_[peer].Call<TimeoutNowReply>("Raft.TimeoutNow", args); });
}

TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};
  StepDown(args.term);
  StartElection("Raft.RequestVoteNow");
  return {.term = persistent_.current_term};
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
