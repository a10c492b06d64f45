// Part of Raftlab, under the MIT License (see LICENSE).
//
// One server's copy of the log: its promise, its accepted proposals, and its way to the service.

#ifndef RAFTLAB_PAXOS_REPLICA_H_
#define RAFTLAB_PAXOS_REPLICA_H_

#include <cstdint>
#include <map>
#include <string>

#include "paxos/choices.h"
#include "paxos/disk.h"
#include "paxos/log_messages.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "sim/mutex.h"

namespace paxos {

struct SavedLog {
  Ballot promised;
  std::map<int64_t, Entry> entries;
  int64_t forgotten = 0;
  int64_t chosen = 0;
};
BOOST_DESCRIBE_STRUCT(SavedLog, (), (promised, entries, forgotten, chosen))

// No method but AwaitSaved() waits. Call it before a message leaves that depends on a change.
class Replica {
 public:
  Replica(const LogChoices& choices, Monitor* monitor, int servers, raft::Persister* persister,
          raft::ApplyChannel* service);

  // REQUIRES: the ballot is not lower than the promised one.
  void Promise(const Ballot& ballot);
  // Accepts with the promised ballot.
  void Accept(int64_t slot, const Command& command);
  // Stores a proposal that another acceptor has reported, if it is higher than this acceptor's own.
  void Store(int64_t slot, const Entry& reported);
  void Choose(int64_t through);
  // Takes a snapshot of this service or of another one, unless it is old.
  void Forget(const Forgotten& forgotten);
  void AwaitSaved() { disk_.AwaitSaved(); }

  // The content of a promise for the slots from `first` on.
  PrepareLogReply Report(int64_t first) const;
  // All slots up to this one are chosen, or accepted with the promised ballot.
  int64_t CompleteThrough() const;
  int64_t TermOf(const Ballot& ballot) const { return ballot.round * servers_ + ballot.server + 1; }

  const Ballot& promised() const { return log_.promised; }
  const std::map<int64_t, Entry>& entries() const { return log_.entries; }
  int64_t chosen() const { return log_.chosen; }
  int64_t forgotten() const { return log_.forgotten; }
  const std::string& snapshot() const { return snapshot_; }

 private:
  void Save();
  void FeedService(int64_t applied);
  void Hand(raft::ApplyMsg step);

  const LogChoices& choices_;
  Monitor& monitor_;
  const int servers_;
  raft::Persister& persister_;
  raft::ApplyChannel& service_;
  Disk disk_;
  SavedLog log_;
  std::string snapshot_;
  int64_t saved_snapshot_ = 0;
  sim::CondVar more_chosen_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_REPLICA_H_
