// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 4. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_SHARDKV_RULES_H_
#define RAFTLAB_TESTS_SHARDKV_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"
#include "tests/kvraft/rules.h"
#include "tests/oracles/rules.h"

namespace tests::shardkv_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kConfigurations{"shard.configurations", kContract, "4A", "this lab",
    "Each Join, Leave and Move creates one configuration with the next number. It lists all "
    "shards, and exactly the groups that have joined and not left."};
inline constexpr Conduct kBalance{"shard.balance", kContract, "4A", "this lab",
    "After a Join or Leave, the shard counts of any two groups differ by at most one."};
inline constexpr Rule kHasOwner{"shard.balance.no-owner", kContract, "4A", "this lab",
    "Each shard is assigned to a current group, or to kNobody if there are no groups."};
inline constexpr MainTask kDividesShards{"shard.balance.never", kContract, "4A", "this lab",
    "The controller balances shards: a Join or Leave at least halves the number of shard moves "
    "needed for an even distribution."};
inline constexpr Conduct kFewestMoves{"shard.fewest-moves", kContract, "4A", "this lab",
    "A Join or Leave moves as few shards as possible."};
inline constexpr MainTask kKeepsOwners{"shard.fewest-moves.never", kContract, "4A", "this lab",
    "The controller does not reassign shards from scratch: in a Join, most shards that need not "
    "move keep their owner."};
inline constexpr Rule kSameConfiguration{"shard.same-configuration", kSafety, "4A", "this lab",
    "A configuration with a given number is identical everywhere. It never changes and is never "
    "undone."};
inline constexpr Rule kChangeOnce{"shard.change-once", kLinearizability, "4A", "Raft paper, 8",
    "A Join, Leave or Move takes effect exactly once if it returns, and at most once otherwise."};
inline constexpr Rule kQuery{"shard.query", kLinearizability, "4A", "this lab",
    "A Query returns the configuration with the requested number. For -1 or a number that is too "
    "large, it returns the newest configuration."};
inline constexpr Rule kChangeCommitted{"shard.change-committed", kSafety, "4A", "Raft paper, 8",
    "A Join, Leave or Move returns only after its entry is committed. The clerk retries "
    "indefinitely."};
inline constexpr Rule kControlProgress{"shard.control-progress", kLiveness, "4A", "this lab",
    "A call to the controller returns within {0} while a majority of its servers is up and "
    "connected.", {absl::Seconds(20)}};
inline constexpr Rule kControlProgressSoon{
    "shard.control-progress-soon", kLiveness, "4A", "this lab",
    "A Join that was waiting for a majority returns within {0} once all servers are connected.",
    {absl::Seconds(10)}};
inline constinit Conduct kSingleController{"shard.single-controller", kBudget, "4A", "this lab",
    "A Join on a single server takes less than {0} on average, not counting up to {1} from the "
    "request's arrival until Raft delivers its entry.",
    {absl::Milliseconds(20), absl::Milliseconds(35)}};

inline constexpr Rule kAdoptInOrder{"shard.adopt-in-order", kSafety, "4B", "this lab",
    "Every server adopts the configurations in order, once each."};
inline constexpr Rule kOneOwner{"shard.one-owner", kSafety, "4B", "this lab",
    "At most one group serves a shard at a time, and ownership passes in configuration order."};
inline constexpr Rule kOwnShards{"shard.own-shards", kContract, "4B", "this lab",
    "A group serves its own shards and rejects requests for others. It stops serving within {0} "
    "of leaving. While operations on its shards are pending, at least one returns every {1}.",
    {absl::Seconds(8), absl::Seconds(2)}};
inline constexpr Rule kMoveEnds{"shard.move-ends", kLiveness, "4B", "this lab",
    "A shard finishes moving within {0}, even if all clients are idle. After that, the old owner "
    "may shut down permanently.", {absl::Seconds(10)}};
inline constexpr MainTask kMovesShards{"shard.move-ends.never", kLiveness, "4B", "this lab",
    "Shards move: a remaining group serves the keys of groups that have left and shut down."};
inline constexpr Rule kCatchUp{"shard.catch-up", kLiveness, "4B", "this lab",
    "After a burst of configuration changes or random faults, all operations return within {0}.",
    {absl::Seconds(60)}};
inline constinit Conduct kServedMeanwhile{"shard.served-meanwhile", kBudget, "4B", "this lab",
    "A group keeps serving its shards while it waits for another group: {1} operations with "
    "short pauses between them take at most {0}.", {absl::Seconds(12), 40}};
inline constinit Conduct kDeleteEverywhere{"shard.delete-everywhere", kBudget, "4B", "this lab",
    "Each server of the old owner deletes a moved shard within {0}. If only short values remain, "
    "it stores at most {1} bytes on disk.", {absl::Seconds(12), 15'000}};
inline constinit Conduct kDeleteMoved{"shard.delete-moved", kBudget, "4B", "this lab",
    "After {1} values of {2} bytes each have moved many times, the nine servers store at most "
    "{0} bytes on disk in total.", {117'000, 30, 1'000}};

inline constexpr Rule kOutcome{"shard.outcome", kContract, "4C", "this lab",
    "A transaction returns one value for each kGet. If a kCheck fails, the transaction returns "
    "that step and the key's value."};
inline constexpr Rule kSerializable{"shard.serializable", kLinearizability, "4C", "this lab",
    "The history is strictly serializable: each transaction appears to take effect once, "
    "atomically, between its call and its return."};
inline constexpr MainTask kCommitsAtomically{
    "shard.serializable.never", kLinearizability, "4C", "this lab",
    "Commit is atomic: without faults or concurrent transactions, a transaction that one group "
    "rejects changes nothing in any other group."};
inline constexpr Rule kTransactionProgress{
    "shard.transaction-progress", kLiveness, "4C", "this lab",
    "A transaction returns within {0} while the groups that it needs are up and connected.",
    {absl::Seconds(20)}};
inline constinit Rule kTransactionsEnd{"shard.transactions-end", kLiveness, "4C", "this lab",
    "In tests with few faults, all pending transactions return within {0} once no new ones start.",
    {absl::Seconds(10)}};
inline constexpr Rule kTransactionsRecover{
    "shard.transactions-recover", kLiveness, "4C", "this lab",
    "After random faults, all pending transactions return within {0}.", {absl::Seconds(30)}};
inline constinit Conduct kForgetTransactions{"shard.forget-transactions", kBudget, "4C", "this lab",
    "The disk usage of two groups grows by at most {0} bytes over a few hundred transactions on "
    "the same keys.", {20'000}};
inline constinit Conduct kTransactionSpeed{"shard.transaction-speed", kBudget, "4C", "this lab",
    "A transaction on two groups takes at most {0} on average while all other clients are idle.",
    {absl::Milliseconds(40)}};

inline constexpr Rule kLeaveUnderLoad{"shard.leave-under-load", kLiveness, "4D", "this lab",
    "A group that leaves hands off its shards within {1}, even if clients never pause. After "
    "that, all pending transactions return within {0}.", {absl::Seconds(10), absl::Seconds(3)}};
inline constexpr MainTask kMovesWithTransactions{
    "shard.leave-under-load.never", kLiveness, "4D", "this lab",
    "Shards still move in a service with transactions. Otherwise, transactions cannot be tested "
    "during a move."};
inline constexpr Rule kNoStarvation{"shard.no-starvation", kLiveness, "4D", "this lab",
    "A transaction returns within {0}, even if younger transactions keep competing for its keys.",
    {absl::Seconds(20)}};
inline constexpr Rule kOtherKeys{"shard.other-keys", kLiveness, "4D", "this lab",
    "A transaction that is waiting for a key does not block transactions on other shards: they "
    "return within {0}.", {absl::Seconds(20)}};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kSingleController,
     {{absl::Milliseconds(2), absl::Milliseconds(200)},
      {absl::Milliseconds(2), absl::Milliseconds(200)}}, Off{}},
    {kServedMeanwhile, {{absl::Seconds(2), absl::Seconds(20)}}, Off{}},
    {kDeleteEverywhere, {{}, {1'000, 19'000}}, Off{"Shard4B.DeletedEverywhere"}},
    {kDeleteMoved, {{90'000, 200'000}}, Off{"Shard4B.Challenge1Delete"}},
    {kTransactionsEnd, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kForgetTransactions, {{2'000, 200'000}}, Off{"Shard4C.Forgets"}},
    {kTransactionSpeed, {{absl::Milliseconds(10), absl::Milliseconds(200)}}, Off{"Shard4C.Speed"}},
};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"4B", kvraft_rules::kLinearizable},   {"4B", kvraft_rules::kClerkCalls},
    {"4B", kvraft_rules::kWriteCommitted}, {"4B", kvraft_rules::kProgress},
    {"4B", kvraft_rules::kProgressSoon},   {"4B", kvraft_rules::kNoSnapshots},
    {"4B", raft_rules::kServiceCompacts},  {"4B", raft_rules::kServiceSnapshots},
    {"4A", kvraft_rules::kClerkPauses},    {"4A", raft_rules::kElectsAlone},
    {"4A", raft_rules::kCommitsAlone},
};

}  // namespace tests::shardkv_rules

#endif  // RAFTLAB_TESTS_SHARDKV_RULES_H_
