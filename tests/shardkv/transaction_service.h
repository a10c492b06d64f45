// Part of Raftlab, under the MIT License (see LICENSE).
//
// Groups that have joined, a key of each, and their transactions: the basis of the tests with faults
// in 4C and 4D.

#ifndef RAFTLAB_TESTS_SHARDKV_TRANSACTION_SERVICE_H_
#define RAFTLAB_TESTS_SHARDKV_TRANSACTION_SERVICE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/transactions.h"

namespace tests {

inline constexpr char kAllUpAgain[] = "all servers are up and connected again";

struct TransactionService {
  TransactionService(sim::World& world, const ShardCluster::Options& options);

  // Reads the keys of these groups, and appends a new text to each.
  Steps Work(const std::vector<int>& groups);
  // The clients from 1 on work in the background, as the seed draws it (transaction_mix.h).
  void BeginWork(int clients, uint64_t longest_pause);
  // All groups, in a random order.
  std::vector<int> Shuffled();
  // Lets client 1 run transactions on these groups, and returns the number of messages for one.
  uint64_t CountMessages(const GroupMail& mail, const std::vector<int>& groups);
  // Waits until the last transactions of these clients have returned, but at most for `millis`.
  void AwaitAtMost(const std::vector<int>& clients, int64_t millis) const;

  ShardCluster cluster;
  Transactions transactions;
  std::vector<std::string> keys;  // by group
};

// A transaction only looks at the key x, and the test holds up its write of y. Then something
// happens that must not free x, and another client writes x and reads y. One must see the other's
// write.
enum class WithReadLock : uint8_t { kOtherReader, kRefusedReader, kRestart, kMove };
void RunHeldReadLocks(sim::World& world, const std::vector<WithReadLock>& rounds);

// Clients work for some seconds, with faults that each seed draws anew (weather.h).
struct TransactionSwarm {
  int groups = 3;
  int clients = 6;
  int seconds = 5;
  int64_t max_raft_state = 0;
  bool moves_shards = false;
};
void RunTransactionSwarm(sim::World& world, const TransactionSwarm& swarm);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_TRANSACTION_SERVICE_H_
