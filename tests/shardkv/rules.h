// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 4. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_SHARDKV_RULES_H_
#define RAFTLAB_TESTS_SHARDKV_RULES_H_

#include "sim/rule.h"
#include "tests/kvraft/rules.h"
#include "tests/oracles/rules.h"

namespace tests::shardkv_rules {

using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kConfigurations{"shard.configurations", kContract, "4A", "this lab",
    "Each Join, Leave and Move makes one configuration with the next number. It has all shards, "
    "and exactly the groups that have joined and not left."};
inline constexpr Rule kBalance{"shard.balance", kContract, "4A", "this lab",
    "After a Join or Leave, each shard is at one of the groups. The groups' numbers of shards "
    "differ by at most one."};
inline constexpr Rule kFewestMoves{"shard.fewest-moves", kContract, "4A", "this lab",
    "A Join or Leave moves as few shards as possible."};
inline constexpr Rule kSameConfiguration{"shard.same-configuration", kSafety, "4A", "this lab",
    "A configuration is the same wherever it is seen. It never changes, and is never undone."};
inline constexpr Rule kChangeOnce{"shard.change-once", kLinearizability, "4A", "Raft paper, 8",
    "A change that has returned was carried out exactly once. Any other change happens at most "
    "once."};
inline constexpr Rule kQuery{"shard.query", kLinearizability, "4A", "this lab",
    "A Query returns the configuration with its number. For -1 or a number that is too large, it "
    "returns the newest configuration."};
inline constexpr Rule kChangeCommitted{"shard.change-committed", kSafety, "4A", "Raft paper, 8",
    "A change returns only after its entry is committed. The clerk retries without a limit."};
inline constexpr Rule kControlProgress{"shard.control-progress", kLiveness, "4A", "this lab",
    "A call to the controller returns within {0} while a majority of its servers is up and "
    "connected.", {absl::Seconds(20)}};
inline constexpr Rule kControlProgressSoon{
    "shard.control-progress-soon", kLiveness, "4A", "this lab",
    "A Join that has waited for a majority returns within {0} after all servers are connected.",
    {absl::Seconds(10)}};
inline constexpr Rule kSingleController{"shard.single-controller", kBudget, "4A", "this lab",
    "A Join on a single server takes less than {0} on average.", {absl::Milliseconds(20)}};

inline constexpr Rule kAdoptInOrder{"shard.adopt-in-order", kSafety, "4B", "this lab",
    "Every server adopts the configurations in their order, each once."};
inline constexpr Rule kOneOwner{"shard.one-owner", kSafety, "4B", "this lab",
    "At most one group at a time serves a shard, in the order of the configurations."};
inline constexpr Rule kOwnShards{"shard.own-shards", kContract, "4B", "this lab",
    "A group serves its own shards, and refuses all others. It stops within {0} after it has "
    "left. Of several waiting operations that it can serve, one returns every {1}.",
    {absl::Seconds(8), absl::Seconds(2)}};
inline constexpr Rule kMoveEnds{"shard.move-ends", kLiveness, "4B", "this lab",
    "A move ends within {0}, also if no client works. After that, the old owner may be gone for "
    "ever.", {absl::Seconds(10)}};
inline constexpr Rule kCatchUp{"shard.catch-up", kLiveness, "4B", "this lab",
    "After many changes in a row or random faults, all operations return within {0}.",
    {absl::Seconds(60)}};
inline constexpr Rule kServedMeanwhile{"shard.served-meanwhile", kBudget, "4B", "this lab",
    "A group serves its shards while it waits for another group. Then {1} operations with short "
    "pauses take at most {0}.", {absl::Seconds(12), 40}};
inline constexpr Rule kDeleteEverywhere{"shard.delete-everywhere", kBudget, "4B", "this lab",
    "Each server of the old owner deletes a moved shard within {0}. With short values left, its "
    "disk has at most {1} bytes.", {absl::Seconds(12), 15'000}};
inline constexpr Rule kDeleteMoved{"shard.delete-moved", kBudget, "4B", "this lab",
    "After many moves of {1} values of {2} bytes each, nine servers have at most {0} bytes on "
    "their disks.", {117'000, 30, 1'000}};

inline constexpr Rule kOutcome{"shard.outcome", kContract, "4C", "this lab",
    "A transaction returns one text for each kGet. If a kCheck does not hold, it returns that "
    "step and the key's text."};
inline constexpr Rule kSerializable{"shard.serializable", kLinearizability, "4C", "this lab",
    "All answers fit one table that executes each transaction once and at one moment, between "
    "its call and its return."};
inline constexpr Rule kTransactionProgress{
    "shard.transaction-progress", kLiveness, "4C", "this lab",
    "A transaction returns within {0} while the groups that it needs are up and connected.",
    {absl::Seconds(20)}};
inline constexpr Rule kTransactionsEnd{"shard.transactions-end", kLiveness, "4C", "this lab",
    "In tests with few faults, all open transactions return within {0} when no new ones begin.",
    {absl::Seconds(10)}};
inline constexpr Rule kTransactionsRecover{
    "shard.transactions-recover", kLiveness, "4C", "this lab",
    "After random faults, all open transactions return within {0}.", {absl::Seconds(30)}};
inline constexpr Rule kForgetTransactions{"shard.forget-transactions", kBudget, "4C", "this lab",
    "The disks of two groups grow by at most {0} bytes during some hundred transactions on the "
    "same keys.", {20'000}};
inline constexpr Rule kTransactionSpeed{"shard.transaction-speed", kBudget, "4C", "this lab",
    "A transaction on two groups takes at most {0} on average while no other client works.",
    {absl::Milliseconds(40)}};

inline constexpr Rule kLeaveUnderLoad{"shard.leave-under-load", kLiveness, "4D", "this lab",
    "A group that leaves gives its shards away within {1}, even if clients never pause. After "
    "that, all open transactions return within {0}.", {absl::Seconds(10), absl::Seconds(3)}};
inline constexpr Rule kNoStarvation{"shard.no-starvation", kLiveness, "4D", "this lab",
    "A transaction returns within {0}, even if younger transactions need its keys all the time.",
    {absl::Seconds(20)}};
inline constexpr Rule kOtherKeys{"shard.other-keys", kLiveness, "4D", "this lab",
    "A transaction that waits for a key holds up no transaction on other shards. That one returns "
    "within {0}.", {absl::Seconds(20)}};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"4B", kvraft_rules::kLinearizable},   {"4B", kvraft_rules::kClerkCalls},
    {"4B", kvraft_rules::kWriteCommitted}, {"4B", kvraft_rules::kProgress},
    {"4B", kvraft_rules::kProgressSoon},   {"4B", kvraft_rules::kNoSnapshots},
    {"4B", raft_rules::kServiceCompacts},  {"4A", kvraft_rules::kClerkPauses},
};

}  // namespace tests::shardkv_rules

#endif  // RAFTLAB_TESTS_SHARDKV_RULES_H_
