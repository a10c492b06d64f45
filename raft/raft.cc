// Part of Raftlab, under the MIT License (see LICENSE).
//
// The start of a server, and the rules that all roles share: terms and majorities (section 5.1).

#include "raft/raft.h"

#include <utility>

namespace raft {

Raft::Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
           ApplyChannel* apply_channel, const Options& options)
    : peers_(std::move(peers)),
      me_(me),
      persister_(persister),
      apply_channel_(apply_channel),
      options_(options) {
  {
    sim::MutexLock lock(&mu_);
    Restore();  // [2C]
    ResetElectionTimer();
  }
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);  // [2D]
  HandleSteadyRpcs(&service);                                       // [2E]
  labrpc::Serve(service);
  sim::Go("election timer", [this] { RunElectionTimer(); });
  sim::Go("applier", [this] { ApplyCommitted(); });  // [2B]
}

Raft::State Raft::GetState() {
  sim::MutexLock lock(&mu_);
  return {.term = persistent_.current_term, .is_leader = role_ == Role::kLeader};
}

// Becomes a follower in `term`. If the term is new: Figure 2, Rules for All Servers, rule 2.
void Raft::StepDown(int64_t term) {
  if (term > persistent_.current_term) {
    persistent_.current_term = term;
    persistent_.voted_for = -1;
    Persist();  // [2C]
    sim::Log(sim::Topic::kTerm, "term=%d", term);
  }
  if (role_ == Role::kFollower) return;
  if (role_ == Role::kLeader) ResetElectionTimer();  // the leader's timer may be about to expire
  role_ = Role::kFollower;
  sim::Log(sim::Topic::kRole, "follower term=%d", term);
}

// A request from the leader of `term` has arrived. REQUIRES: the term is not an old one.
void Raft::FollowLeader(int64_t term) {
  StepDown(term);
  ResetElectionTimer();
  leader_heard_ = {.term = term, .time = sim::Now()};  // [2E]
}

// All servers of the cluster but this one.
std::set<int> Raft::Others() const {
  if (options_.founders.has_value()) return CurrentMembership().Others(me_);  // [2F]
  std::set<int> others;
  for (int server = 0; server < std::ssize(peers_); ++server) others.insert(server);
  others.erase(me_);
  return others;
}

// True if more than half of the cluster's servers are among these.
bool Raft::HasMajority(const std::set<int>& servers) const {
  if (options_.founders.has_value()) return CurrentMembership().HasMajority(servers);  // [2F]
  return 2 * servers.size() > peers_.size();
}

}  // namespace raft
