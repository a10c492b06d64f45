// Part of Raftlab, under the MIT License (see LICENSE).
//
// 4C: a server's part in transactions.
// transaction_state.h has what all servers of the group agree on. This class does the work of the
// leader: it coordinates the transactions whose first key belongs to the group, and it votes in
// others. If a leader fails, its attempts stay undecided. Then the groups that wait for a decision
// ask the next leader, which ends them.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
#define RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labrpc/labrpc.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/replica.h"
#include "shardkv/shard_state.h"
#include "shardkv/transaction.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

// ---- The messages. `ok` is false if another server must be asked, or the same one later. ----

struct TransactArgs {
  Attempt attempt = {};
  int64_t began = 0;  // 4D: the first attempt, on the client's clock
  std::vector<Step> steps = {};
};
BOOST_DESCRIBE_STRUCT(TransactArgs, (), (attempt, began, steps))
struct TransactReply {
  bool ok = false;
  bool is_done = false;  // otherwise the client must try again
  Outcome outcome = {};
};
BOOST_DESCRIBE_STRUCT(TransactReply, (), (ok, is_done, outcome))

struct PrepareReply {
  bool ok = false;
  Vote vote;
};
BOOST_DESCRIBE_STRUCT(PrepareReply, (), (ok, vote))

struct FinishArgs {
  Attempt attempt;
  bool is_committed = false;
};
BOOST_DESCRIBE_STRUCT(FinishArgs, (), (attempt, is_committed))
struct FinishReply {
  bool ok = false;
};
BOOST_DESCRIBE_STRUCT(FinishReply, (), (ok))

struct SettleReply {
  bool ok = false;
  bool is_committed = false;
};
BOOST_DESCRIBE_STRUCT(SettleReply, (), (ok, is_committed))

// Asks the servers of a group one after the other, until one says ok.
template <class Reply, class Args>
std::optional<Reply> AskGroup(const std::vector<int>& servers, std::string_view method,
                              const Args& args) {
  for (const int server : servers) {
    std::optional<Reply> reply = labrpc::ClientEnd(server).Call<Reply>(method, args);
    if (reply.has_value() && reply->ok) return reply;
  }
  return std::nullopt;
}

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
  // The groups that take part.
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
  std::set<Attempt> under_way_;  // attempts that a fiber of this server coordinates
  std::set<Attempt> asked_;      // attempts for whose decision a fiber asks
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
