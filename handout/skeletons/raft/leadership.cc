// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2E] Steady leaders. The sections are those of Ongaro's dissertation.

#include "raft/raft.h"

namespace raft {

// LAB_GUIDE begin
// True if this server leads, or has heard from its leader within the shortest election timeout.
bool Raft::HasLeader() const {
  // Your code here (2E).
  return false;
}

// Asks all others whether they would vote for this server. Only a majority starts an election.
void Raft::StartPreVote() {
  // Your code here (2E). It looks much like StartElection(), but changes no persistent state:
  //   sim::Go("candidate", [this, peer, args] { AskForPreVote(peer, args); });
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
  // Your code here (2E). The state may have changed during the call. Has this server heard from a
  // leader since it asked, or is it in another term?
}

// LAB_GUIDE end
PreVoteReply Raft::PreVote(const PreVoteArgs& args) {
  // Your code here (2E).
  return {};
}

// LAB_GUIDE begin
// True if a majority has answered this leader within the longest election timeout.
bool Raft::ReachesMajority() const {
  // Your code here (2E).
  return true;
}

// A follower has answered this leader. So it is active, and may be ready for a leader's next step.
void Raft::NoteAnswer(int peer) {
  // Your code here (2E).
}

// LAB_GUIDE end
bool Raft::TransferLeadership(int successor) {
  // Your code here (2E).
  return false;
}

// LAB_GUIDE begin
bool Raft::IsHandingOver() const {
  // Your code here (2E).
  return false;
}

// Sends TimeoutNow to the successor if its log has all entries of this leader.
void Raft::FinishTransfer() {
  // Your code here (2E). Call "Raft.TimeoutNow" on a new fiber. Nobody needs the reply.
}

// LAB_GUIDE end
TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  // Your code here (2E).
  // LAB_GUIDE begin
  // This election calls "Raft.RequestVoteNow". Do not copy StartElection() and AskForVote() for it:
  // give both a parameter with the name of the RPC.
  // LAB_GUIDE end
  return {};
}

RequestVoteReply Raft::RequestVoteNow(const RequestVoteArgs& args) {
  // Your code here (2E).
  return {};
}

}  // namespace raft
