// Part of Raftlab, under the MIT License (see LICENSE).
//
// The start of a server, its terms and its majorities (section 5.1).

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
  // Use peers_ here: the parameter `peers` is empty after the move.
  // Your code here (2A).
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);  // [2D]
  service.Handle("PreVote", this, &Raft::PreVote);                  // [2E]
  service.Handle("RequestVoteNow", this, &Raft::RequestVoteNow);    // [2E]
  service.Handle("TimeoutNow", this, &Raft::TimeoutNow);            // [2E]
  labrpc::Serve(service);
  // LAB_GUIDE begin
  sim::Go("election timer", [this] { RunElectionTimer(); });
  sim::Go("applier", [this] { ApplyCommitted(); });  // [2B]
  // LAB_GUIDE end
}

Raft::State Raft::GetState() {
  // Your code here (2A).
  return {};
}

// LAB_GUIDE begin
// Becomes a follower in `term`. If the term is new: Figure 2, Rules for All Servers, rule 2.
void Raft::StepDown(int64_t term) {
  // Your code here (2A).
}

// All servers of the cluster but this one.
std::set<int> Raft::Others() const {
  // Your code here (2A): all numbers from 0 to peers_.size() - 1, without me_.
  return {};
}

// True if more than half of the cluster's servers are among these.
bool Raft::HasMajority(const std::set<int>& servers) const {
  // Your code here (2A). There are peers_.size() servers.
  return false;
}

// LAB_GUIDE end
void Raft::Snapshot(int64_t index, std::string snapshot) {
  // Your code here (2D).
}

}  // namespace raft
