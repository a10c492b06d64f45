// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4C] A server's part in transactions.
//
// transaction_state.h has the state that all servers of the group agree on. This class does the
// work of the leader. It coordinates the transactions whose first key belongs to the group, and it
// votes in others. If a leader fails, its attempts stay undecided. Then the groups that wait for a
// decision ask the next leader, which ends them.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
#define RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/replica.h"
#include "shardkv/shard_state.h"
#include "shardkv/transaction.h"
#include "shardkv/transaction_messages.h"
#include "shardkv/transaction_state.h"
#include "sim/mutex.h"

namespace shardkv {

class TransactionServer {
 public:
  // All pointers outlive the server. `replica->mu` guards the state.
  TransactionServer(raft::Raft* raft, Replica* replica, const ShardState* state);
  TransactionServer(const TransactionServer&) = delete;
  TransactionServer& operator=(const TransactionServer&) = delete;

  // For clerks: this group is the coordinator.
  TransactReply Transact(const TransactArgs& args);
  // For coordinators.
  PrepareReply Prepare(const Part& part);
  FinishReply Finish(const FinishArgs& args);
  // For groups that have said yes and heard nothing. Ends the attempt if nobody works on it.
  SettleReply Settle(const Attempt& attempt);

 private:
  // A set that several fibers share.
  class Attempts {
   public:
    // Returns false if the attempt is there already.
    bool insert(const Attempt& attempt) {
      sim::MutexLock lock(&mu_);
      return attempts_.insert(attempt).second;
    }
    void erase(const Attempt& attempt) {
      sim::MutexLock lock(&mu_);
      attempts_.erase(attempt);
    }
    bool contains(const Attempt& attempt) {
      sim::MutexLock lock(&mu_);
      return attempts_.contains(attempt);
    }

   private:
    sim::Mutex mu_;
    std::set<Attempt> attempts_ ABSL_GUARDED_BY(mu_);
  };

  // A group that takes part.
  struct Group {
    std::vector<int> servers;
    Part part;
  };
  // Empty if this group is not the coordinator, or if nobody owns one of the keys.
  std::map<Gid, Group> GroupsOf(const TransactArgs& args);
  // Tries an open attempt, and returns the decision. Nothing if the decision is unknown.
  std::optional<Record> Try(Record record, const TransactArgs& args);
  // Phase 1. Returns nothing if the attempt has failed, and may succeed later.
  std::optional<Outcome> CollectVotes(const std::map<Gid, Group>& groups);
  // Phase 2. If the attempt is committed, returns when all groups have carried it out.
  void FinishAll(const Record& record);
  // The fiber that asks for late decisions. Never returns.
  void AskForDecisions();
  void AskForDecision(const Attempt& attempt, const std::vector<int>& coordinator);

  // Executes a command of a transaction. Returns nothing if this server does not lead.
  template <class Result>
  std::optional<Result> Execute(const TransactionCommand& command);

  raft::Raft* const raft_;
  Replica* const replica_;
  const ShardState* const state_;
  Attempts under_way_;  // attempts that a fiber of this server coordinates
  Attempts asked_;      // attempts for whose decision a fiber asks
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
