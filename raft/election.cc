// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

std::set<int> Raft::Others() const {
  std::set<int> others = LatestMembers().voters;
  others.merge(LatestMembers().learners);
  others.merge(LatestMembers().old_voters);
  others.erase(me_);
  return others;
}

bool Raft::HasMajority(const std::set<int>& servers) const {
  const auto is_majority_of = [&servers](const std::set<int>& voters) {
    const auto present =
        std::ranges::count_if(voters, [&servers](int voter) { return servers.contains(voter); });
    return 2 * present > std::ssize(voters);
  };
  const Members members = LatestMembers();
  if (!members.old_voters.empty() && !is_majority_of(members.old_voters)) return false;
  return is_majority_of(members.voters);
}

void Raft::RunElectionTimer() {
  while (true) {
    absl::Duration left;
    {
      sim::MutexLock lock(&mu_);
      if (role_ == Role::kLeader) {
        ResetElectionTimer();  // a leader needs no election timeout
      } else if (sim::Now() >= election_deadline_) {
        options_.steady ? StartPreVote() : StartElection();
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

void Raft::StartElection(bool leader_asked) {
  role_ = Role::kCandidate;
  ++persistent_.current_term;
  persistent_.voted_for = me_;
  Persist();
  ResetElectionTimer();
  votes_ = {me_};
  sim::Log(sim::Topic::kRole, "candidate term=%d", persistent_.current_term);
  if (HasMajority(votes_)) return BecomeLeader();  // a cluster of one
  const RequestVoteArgs args{.term = persistent_.current_term,
                             .candidate_id = me_,
                             .last_log_index = persistent_.log.last_index(),
                             .last_log_term = persistent_.log.last_term()};
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, args, leader_asked] {
      leader_asked ? AskForVoteNow(peer, args) : AskForVote(peer, args);
    });
  }
}

void Raft::AskForVote(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVote", args);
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

void Raft::BecomeLeader() {
  role_ = Role::kLeader;
  next_index_.assign(peers_.size(), persistent_.log.last_index() + 1);
  match_index_.assign(peers_.size(), 0);
  match_index_[me_] = persistent_.log.last_index();
  answered_.assign(peers_.size(), sim::Now());
  transfer_ends_ = absl::InfinitePast();
  sim::Log(sim::Topic::kRole, "leader term=%d votes=%d/%d", persistent_.current_term, votes_.size(),
           peers_.size());
  sim::Go("leader", [this, term = persistent_.current_term] { Lead(term); });
  // An earlier leader may have begun a joint phase. Only an entry of this term can commit it.
  if (!LatestMembers().old_voters.empty()) Adopt(LatestMembers());
}

void Raft::StepDown(int64_t term) {
  if (term > persistent_.current_term) {
    persistent_.current_term = term;
    persistent_.voted_for = -1;
    leader_heard_ = absl::InfinitePast();  // nobody leads the new term yet
    Persist();
    sim::Log(sim::Topic::kTerm, "term=%d", term);
  }
  if (role_ == Role::kFollower) return;
  if (role_ == Role::kLeader) ResetElectionTimer();  // the leader's timer may be about to expire
  role_ = Role::kFollower;
  sim::Log(sim::Topic::kRole, "follower term=%d", term);
}

bool Raft::IsUpToDate(int64_t last_log_index, int64_t last_log_term) const {
  const Log& log = persistent_.log;
  if (last_log_term != log.last_term()) return last_log_term > log.last_term();
  return last_log_index >= log.last_index();
}

RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  sim::MutexLock lock(&mu_);
  if (options_.steady && HasLeader()) {  // the request changes nothing, not even the term
    sim::Log(sim::Topic::kVote, "term=%d ignored n%d: there is a leader", args.term,
             args.candidate_id);
    return {.term = persistent_.current_term, .vote_granted = false};
  }
  if (args.term > persistent_.current_term) StepDown(args.term);
  const bool free_to_vote =
      persistent_.voted_for == -1 || persistent_.voted_for == args.candidate_id;
  const bool granted = args.term == persistent_.current_term && free_to_vote &&
                       IsUpToDate(args.last_log_index, args.last_log_term);
  if (granted) {
    persistent_.voted_for = args.candidate_id;
    Persist();
    ResetElectionTimer();
  }
  sim::Log(sim::Topic::kVote, "term=%d %s n%d (their log %d/%d, ours %d/%d)", args.term,
           granted ? "granted to" : "refused to", args.candidate_id, args.last_log_term,
           args.last_log_index, persistent_.log.last_term(), persistent_.log.last_index());
  return {.term = persistent_.current_term, .vote_granted = granted};
}

}  // namespace raft
