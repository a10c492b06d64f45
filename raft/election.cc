// Part of Raftlab, under the MIT License (see LICENSE).
//
// Elections (section 5.2). A term has at most one leader, because a leader needs the votes of a
// majority, and each server votes only once in a term.

#include "raft/constants.h"
#include "raft/raft.h"

namespace raft {

// ---- The timer. ----

// The election timer's fiber. Starts an election whenever the timer expires. Never returns.
void Raft::RunElectionTimer() {
  while (true) {
    absl::Duration left;
    {
      sim::MutexLock lock(&mu_);
      if (role_ == Role::kLeader) {
        ResetElectionTimer();        // a leader needs no election timeout
      } else if (options_.steady) {  // [2E]
        if (sim::Now() >= election_deadline_) StartPreVote();
      } else if (sim::Now() >= election_deadline_) {
        StartElection();
      }
      left = election_deadline_ - sim::Now();
    }
    sim::SleepFor(left);
  }
}

void Raft::ResetElectionTimer() {
  election_deadline_ =
      sim::Now() + sim::Random::Duration(kShortestElectionTimeout, kLongestElectionTimeout);
}

// ---- The candidate. ----

// Figure 2, Rules for Candidates, rule 1: becomes a candidate, and asks all others for votes.
void Raft::StartElection(const char* rpc) {
  BecomeCandidate();
  if (HasMajority(votes_)) return BecomeLeader();  // a cluster of one
  const RequestVoteArgs args = VoteRequest();
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, rpc, args] { AskForVote(peer, rpc, args); });
  }
}

// Begins a new term with its own vote.
void Raft::BecomeCandidate() {
  role_ = Role::kCandidate;
  ++persistent_.current_term;
  persistent_.voted_for = me_;
  Persist();  // [2C]
  ResetElectionTimer();
  votes_ = {me_};
  sim::Log(sim::Topic::kRole, "candidate term=%d", persistent_.current_term);
}

RequestVoteArgs Raft::VoteRequest() const {
  return {
      .term = persistent_.current_term,
      .candidate_id = me_,
      .last_log_index = persistent_.log.last_index(),  // [2B]
      .last_log_term = persistent_.log.last_term(),    // [2B]
  };
}

// Asks one server for its vote and waits for the reply. Runs on its own fiber.
void Raft::AskForVote(int peer, const char* rpc, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>(rpc, args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

void Raft::HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The state may have changed during the call. Votes for an earlier election do not count.
  if (role_ != Role::kCandidate || persistent_.current_term != args.term) return;
  if (!reply.vote_granted) return;
  votes_.insert(peer);
  sim::Log(sim::Topic::kVote, "term=%d from n%d votes=%d/%d", args.term, peer, votes_.size(),
           peers_.size());
  if (HasMajority(votes_)) BecomeLeader();
}

// Starts to lead this term: Figure 2, volatile state on leaders, and Rules for Leaders, rule 1.
void Raft::BecomeLeader() {
  role_ = Role::kLeader;
  progress_.assign(peers_.size(), {.next_index = persistent_.log.last_index() + 1});  // [2B]
  progress_[me_] = Progress::OfLeader(persistent_.log.last_index());                  // [2B]
  sim::Log(sim::Topic::kRole, "leader term=%d votes=%d/%d", persistent_.current_term, votes_.size(),
           peers_.size());
  sim::Go("leader", [this, term = persistent_.current_term] { Lead(term); });
}

// ---- The voter. ----

RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  sim::MutexLock lock(&mu_);
  if (options_.steady && HasLeader()) return {.term = persistent_.current_term};  // [2E]
  if (args.term > persistent_.current_term) StepDown(args.term);
  const bool free_to_vote =
      persistent_.voted_for == -1 || persistent_.voted_for == args.candidate_id;
  const bool granted = args.term == persistent_.current_term && free_to_vote &&
                       IsUpToDate(args.last_log_index, args.last_log_term);
  if (granted) {
    persistent_.voted_for = args.candidate_id;
    Persist();  // [2C]
    ResetElectionTimer();
  }
  sim::Log(sim::Topic::kVote, "their log ends at %d/%d, ours at %d/%d", args.last_log_term,  // [2B]
           args.last_log_index, persistent_.log.last_term(), persistent_.log.last_index());
  sim::Log(sim::Topic::kVote, "term=%d %s n%d", args.term, granted ? "granted to" : "refused to",
           args.candidate_id);
  return {.term = persistent_.current_term, .vote_granted = granted};
}

// True if a candidate's log is at least as up-to-date as this server's log (section 5.4.1).
bool Raft::IsUpToDate(int64_t last_log_index, int64_t last_log_term) const {  // [2B]
  const Log& log = persistent_.log;
  if (last_log_term != log.last_term()) return last_log_term > log.last_term();
  return last_log_index >= log.last_index();
}

}  // namespace raft
