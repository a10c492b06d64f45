// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4D: a shard moves at a chosen moment of a transaction.

#include <string>
#include <vector>

#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_service.h"

namespace tests {
namespace {

// Moves the key's shard to the other one of two groups.
void MoveAway(ShardCluster& cluster, const std::string& key) {
  MoveKey(cluster, key, 1 - OwnerOf(cluster, key));
}

// Each transaction has the two keys of the service. A further key is in a third shard.
class InterruptedMove {
 public:
  explicit InterruptedMove(sim::World& world)
      : service_(world, {.groups = 2, .clients = 2, .controllers = 1, .max_raft_state = 1000}),
        cluster_(service_.cluster),
        mail_(cluster_, GroupMail::Senders::kAll),
        further_(KeysOf(cluster_, 0).back()),
        messages_(service_.CountMessages(mail_, {0, 1})) {}

  enum class Change : uint8_t { kFurtherKey, kFirstKey, kSecondKey, kAllLeave };

  // The configuration changes in the middle of a transaction. Its client hears nothing until more
  // shards have moved, and then asks again.
  void Run(Change change) {
    const int group = OwnerOf(cluster_, service_.keys[0]);
    if (OwnerOf(cluster_, further_) != group) MoveAway(cluster_, further_);
    service_.transactions.Run(1, {Get(service_.keys[0]), Get(service_.keys[1]), Get(further_)});
    SleepMillis(50);
    Chance(2, 3, "stall") ? ChangeWithStalledLog(change, group) : ChangeAfterMessage(change);
    SleepMillis(200);
    mail_.Hold([this](const labrpc::Call& call) {
      return call.from == cluster_.NodeOf(1) && IsReply(call);
    });
    mail_.Deliver();
    SleepMillis(30);
    if (change == Change::kAllLeave) cluster_.Join({0, 1});
    MoveAway(cluster_, Chance(1, 2, "further") ? further_ : service_.keys[0]);
    SleepMillis(300);
    mail_.StopHolding();
    mail_.Lose();
    service_.transactions.AwaitClient(1, kAllUpAgain);
  }

  void CheckAll() {
    service_.transactions.CheckAll(0);
    CheckShardsMove(cluster_, shardkv_rules::kMovesWithTransactions);
  }

 private:
  bool Chance(uint64_t part, uint64_t of, const char* site) {
    return cluster_.chance().Chance(part, of, site);
  }

  void StartAndChange(Change change) {
    service_.transactions.Start(1, service_.Work({0, 1}));
    SleepMillis(10);
    mail_.StopHolding();
    if (change == Change::kAllLeave) return cluster_.Leave({0, 1});
    MoveAway(cluster_, change == Change::kFurtherKey
                           ? further_
                           : service_.keys[change == Change::kSecondKey ? 1 : 0]);
  }

  void ChangeAfterMessage(Change change) {
    mail_.HoldAfter(cluster_.chance().Choose(messages_, "message"));
    StartAndChange(change);
  }

  // The group commits the transaction's first entry and the new configuration together. Its next
  // requests may be slower than the move.
  void ChangeWithStalledLog(Change change, int group) {
    const int leader = cluster_.AwaitLeaderOf(group);
    cluster_.group(group).Disconnect(leader);
    StartAndChange(change);
    SleepMillis(90);
    cluster_.group(group).Connect(leader);
    mail_.Hold([this, group,
                left = cluster_.chance().Choose(3, "slow")](const labrpc::Call& call) mutable {
      if (left == 0 || !IsRequest(call) || cluster_.GroupOf(call.from) != group) return false;
      --left;
      return true;
    });
    SleepMillis(100);
  }

  TransactionService service_;
  ShardCluster& cluster_;
  GroupMail mail_;
  const std::string further_;
  const uint64_t messages_;
};

LAB_TEST(Shard4D, MoveAtEachStep, 5, "The configuration changes at any moment of a transaction") {
  using enum InterruptedMove::Change;
  InterruptedMove test(world);
  for (const auto change :
       {kFurtherKey, kFirstKey, kFurtherKey, kSecondKey, kFirstKey, kFurtherKey, kAllLeave}) {
    test.Run(change);
  }
  test.CheckAll();
}

LAB_TEST(Shard4D, HeldReadLock, 4, "A read lock survives a shard move") {
  RunHeldReadLocks(world, std::vector(3, WithReadLock::kMove));
}

}  // namespace
}  // namespace tests
