// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4C] The messages of transactions. In each reply, `ok` is false if another server must be asked,
// or the same server later.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_MESSAGES_H_
#define RAFTLAB_SHARDKV_TRANSACTION_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "labrpc/labrpc.h"
#include "shardkv/transaction.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

// "Transactions.Transact": a clerk asks the coordinator for one attempt.
struct TransactArgs {
  Attempt attempt = {};
  int64_t began = 0;  // [4D] the first attempt, on the client's clock
  std::vector<Step> steps = {};
};
BOOST_DESCRIBE_STRUCT(TransactArgs, (), (attempt, began, steps))

struct TransactReply {
  bool ok = false;
  bool is_done = false;  // otherwise the client must try again
  Outcome outcome = {};
};
BOOST_DESCRIBE_STRUCT(TransactReply, (), (ok, is_done, outcome))

// "Transactions.Prepare": the coordinator sends a Part, and asks for the vote of its group.
struct PrepareReply {
  bool ok = false;
  Vote vote;
};
BOOST_DESCRIBE_STRUCT(PrepareReply, (), (ok, vote))

// "Transactions.Finish": the coordinator tells a group the decision.
struct FinishArgs {
  Attempt attempt;
  bool is_committed = false;
};
BOOST_DESCRIBE_STRUCT(FinishArgs, (), (attempt, is_committed))

struct FinishReply {
  bool ok = false;
};
BOOST_DESCRIBE_STRUCT(FinishReply, (), (ok))

// "Transactions.Settle": a waiting group sends an Attempt, and asks for the decision.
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

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_MESSAGES_H_
