// Part of Raftlab, under the MIT License (see LICENSE).
//
// The transactions of a random test, drawn from the seed. Each run has only some kinds of steps, so
// that rare kinds are frequent in some runs.

#ifndef RAFTLAB_TESTS_SHARDKV_TRANSACTION_MIX_H_
#define RAFTLAB_TESTS_SHARDKV_TRANSACTION_MIX_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "shardkv/transaction.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/transactions.h"

namespace tests {

class TransactionMix {
 public:
  // Clients append to `keys`. Each of them has a second key in its shard, for Puts.
  TransactionMix(ShardCluster& cluster, Transactions& transactions, std::vector<std::string> keys);

  // Runs one transaction or one plain operation, without a time limit.
  void RunOne(int client);

 private:
  bool Percent(uint64_t percent, const char* site);
  std::string DrawText();
  void AddSteps(const std::string& key, Steps& steps);
  void Remember(const Steps& steps, const shardkv::Outcome& outcome);

  ShardCluster& cluster_;
  Transactions& transactions_;
  const std::vector<std::string> keys_;
  uint64_t most_keys_ = 2;
  uint64_t single_percent_ = 0;     // of the transactions have one key
  uint64_t plain_percent_ = 0;      // of the work is no transaction
  uint64_t unwritten_percent_ = 0;  // of the keys of a transaction are only read or checked
  uint64_t check_percent_ = 0;      // of the looks at a key are checks
  uint64_t put_percent_ = 0;        // of the keys are those for Puts
  int long_texts_ = 0;              // still to come
  // The last value that a client has seen. A check expects it, and is refused if it is out of date.
  std::map<std::string, std::string> known_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_TRANSACTION_MIX_H_
