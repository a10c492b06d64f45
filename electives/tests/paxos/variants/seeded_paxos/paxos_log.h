// Part of Raftlab, under the MIT License (see LICENSE).
//
// The server of PC: the acceptor's handlers, the timer, and the interface for the service.

#ifndef RAFTLAB_PAXOS_PAXOS_LOG_H_
#define RAFTLAB_PAXOS_PAXOS_LOG_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "paxos/reign.h"
#include "paxos/replica.h"

namespace paxos {

class PaxosLog {
 public:
  struct StartResult {
    bool is_leader = false;
    int64_t index = 0;
    int64_t term = 0;
  };
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };
  PaxosLog(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
           raft::ApplyChannel* apply_channel);
  PaxosLog(const PaxosLog&) = delete;
  PaxosLog& operator=(const PaxosLog&) = delete;

  StartResult Start(std::string command);
  State GetState() const;
  void Snapshot(int64_t index, std::string snapshot);

  PrepareLogReply Prepare(const PrepareLogArgs& args);
  AcceptLogReply Accept(const AcceptLogArgs& args);
  // An RPC of this design: returns the promised ballot.
  Ballot Promised(const int& asker);

 private:
  AcceptLogReply HearHeartbeat(const Ballot& ballot);
  void WatchLeader();
  void Postpone();
  // Stands once a majority has told its ballots.
  void AskForBallots();
  void Stand();
  void NoteHigherBallot(const Ballot& ballot);
  bool Leads() const { return reign_ != nullptr && reign_->lasts(); }

  const LogChoices choices_;
  const std::vector<labrpc::ClientEnd> peers_;
  mutable Monitor monitor_;
  Replica replica_;
  const Seat seat_;
  std::shared_ptr<Reign> reign_;
  int64_t highest_round_ = 0;  // of all refusals
  absl::Time deadline_;
  absl::Time leader_heard_ = absl::InfinitePast();
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PAXOS_LOG_H_
