// Part of Raftlab, under the MIT License (see LICENSE).
//
// Elections (section 5.2).

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// The election timer's fiber. Starts an election whenever the timer expires. Never returns.
void Raft::RunElectionTimer() {
  // Your code here (2A). Wait with sim::SleepFor.
}

void Raft::ResetElectionTimer() {
  // Your code here (2A). Draw a new timeout each time, with sim::Random.
}

// Figure 2, Rules for Candidates, rule 1: becomes a candidate, and asks all others for votes.
void Raft::StartElection() {
  // Your code here (2A). Make the arguments here, under the lock. Then start one fiber per server:
  //   sim::Go("candidate", [this, peer, args] { AskForVote(peer, args); });
}

// Begins a new term with its own vote.
void Raft::BecomeCandidate() {
  // Your code here (2A).
}

RequestVoteArgs Raft::VoteRequest() const {
  // Your code here (2A).
  return {};
}

// Asks one server for its vote and waits for the reply. Runs on its own fiber.
void Raft::AskForVote(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVote", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

void Raft::HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply) {
  // Your code here (2A). The state may have changed during the call. Is this server still a
  // candidate, and is it still in the term of the request (args.term)?
}

// Starts to lead this term: Figure 2, volatile state on leaders, and Rules for Leaders, rule 1.
void Raft::BecomeLeader() {
  // Your code here (2A). A leader needs a fiber of its own:
  //   sim::Go("leader", [this, term] { Lead(term); });
}

// LAB_GUIDE end
RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  // Your code here (2A).
  return {};
}

// LAB_GUIDE begin
// True if a candidate's log is at least as up-to-date as this server's log (section 5.4.1).
bool Raft::IsUpToDate(int64_t last_log_index, int64_t last_log_term) const {
  // Your code here (2B).
  return true;
}

// LAB_GUIDE end
}  // namespace raft
