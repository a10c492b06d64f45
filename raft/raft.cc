// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/raft.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "sim/check.h"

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
    Restore();
    ResetElectionTimer();
  }
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);
  service.Handle("PreVote", this, &Raft::PreVote);
  service.Handle("RequestVoteNow", this, &Raft::RequestVoteNow);
  service.Handle("TimeoutNow", this, &Raft::TimeoutNow);
  labrpc::Serve(service);
  sim::Go("election timer", [this] { RunElectionTimer(); });
  sim::Go("applier", [this] { ApplyCommitted(); });
}

Raft::StartResult Raft::Start(std::string command) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || IsHandingOver())
    return {.is_leader = false, .index = 0, .term = persistent_.current_term};
  return Append(std::move(command));
}

Raft::StartResult Raft::Append(std::string command) {
  persistent_.log.entries.push_back(
      {.term = persistent_.current_term, .command = std::move(command)});
  Persist();
  const int64_t index = persistent_.log.last_index();
  sim::Log(sim::Topic::kLogs, "append %d/%d", persistent_.current_term, index);
  match_index_[me_] = index;
  AdvanceCommitIndex();  // a cluster of one commits at once
  log_grew_.WakeAll();
  return {.is_leader = true, .index = index, .term = persistent_.current_term};
}

Raft::State Raft::GetState() {
  sim::MutexLock lock(&mu_);
  return {.term = persistent_.current_term, .is_leader = role_ == Role::kLeader};
}

}  // namespace raft
