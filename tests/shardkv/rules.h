// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 4. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_SHARDKV_RULES_H_
#define RAFTLAB_TESTS_SHARDKV_RULES_H_

#include "sim/rule.h"
#include "tests/kvraft/rules.h"
#include "tests/oracles/rules.h"

namespace tests::shardkv_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kConfigurations{"shard.configurations", kContract, "4A", "this lab",
    "Each Join, Leave and Move makes one configuration with the next number. It has all shards, "
    "and exactly the groups that have joined and not left.", {}, {},
    "The controller's execution of a Join, Leave or Move, and the arguments that the clerk sends."};
inline constexpr Conduct kBalance{"shard.balance", kContract, "4A", "this lab",
    "After a Join or Leave, the groups' numbers of shards differ by at most one.", {}, {},
    "The division of the shards after a Join or Leave."};
inline constexpr Rule kHasOwner{"shard.balance.no-owner", kContract, "4A", "this lab",
    "Each shard is at one of the groups. Without groups, it is at kNobody.", {}, {},
    "The division of the shards after a Join or Leave: the shards of a group that has left."};
inline constexpr MainTask kDividesShards{"shard.balance.never", kContract, "4A", "this lab",
    "The controller divides the shards: a Join or Leave goes at least half of the way to an even "
    "division.", {}, {},
    "The division of the shards after a Join: a new group must get shards of the others."};
inline constexpr Conduct kFewestMoves{"shard.fewest-moves", kContract, "4A", "this lab",
    "A Join or Leave moves as few shards as possible.", {}, {},
    "The division of the shards: which groups keep one shard more than the others."};
inline constexpr MainTask kKeepsOwners{"shard.fewest-moves.never", kContract, "4A", "this lab",
    "The controller rebalances, and does not divide from scratch: most shards that need not move "
    "in a Join stay where they are.", {}, {},
    "The division of the shards: it must begin with the owners of the last configuration."};
inline constexpr Rule kSameConfiguration{"shard.same-configuration", kSafety, "4A", "this lab",
    "A configuration is the same wherever it is seen. It never changes, and is never undone.",
    {}, {},
    "The code that builds a configuration: it must copy the last one, and give the same result on each "
    "server."};
inline constexpr Rule kChangeOnce{"shard.change-once", kLinearizability, "4A", "Raft paper, 8",
    "A change that has returned was carried out exactly once. Any other change happens at most "
    "once.", {}, {},
    "Check the controller's detection of duplicates, the identity and number that the clerk sends, "
    "and that each kind of change adds one configuration."};
inline constexpr Rule kQuery{"shard.query", kLinearizability, "4A", "this lab",
    "A Query returns the configuration with its number. For -1 or a number that is too large, it "
    "returns the newest configuration.", {}, {},
    "The controller's execution of a Query, and the number that the clerk sends."};
inline constexpr Rule kChangeCommitted{"shard.change-committed", kSafety, "4A", "Raft paper, 8",
    "A change returns only after its entry is committed. The clerk retries without a limit.",
    {}, {},
    "The controller's wait for its entry. Then the clerk's check of a reply."};
inline constexpr Rule kControlProgress{"shard.control-progress", kLiveness, "4A", "this lab",
    "A call to the controller returns within {0} while a majority of its servers is up and "
    "connected.", {absl::Seconds(20)}, {},
    "The controller's way from an applied entry to the waiting request. Then the clerk's loop."};
inline constexpr Rule kControlProgressSoon{
    "shard.control-progress-soon", kLiveness, "4A", "this lab",
    "A Join that has waited for a majority returns within {0} after all servers are connected.",
    {absl::Seconds(10)}, {},
    "The controller's wait for an entry: it must also end if the entry is lost."};
inline constexpr Conduct kSingleController{"shard.single-controller", kBudget, "4A", "this lab",
    "A Join on a single server takes less than {0} on average, not counting up to {1} from the "
    "request's arrival until Raft delivers its entry.",
    {absl::Milliseconds(20), absl::Milliseconds(35)}, {},
    "The wake-up of the waiting request, and the clerk's pauses."};

inline constexpr Rule kAdoptInOrder{"shard.adopt-in-order", kSafety, "4B", "this lab",
    "Every server adopts the configurations in their order, each once.", {}, {},
    "The execution of the entry that adopts a configuration: its check of the number. Then the "
    "configuration in a snapshot."};
inline constexpr Rule kOneOwner{"shard.one-owner", kSafety, "4B", "this lab",
    "At most one group at a time serves a shard, in the order of the configurations.", {}, {},
    "The check whether the group serves a shard, when it executes an operation. Then the state "
    "that a new configuration gives to each shard."};
inline constexpr Rule kOwnShards{"shard.own-shards", kContract, "4B", "this lab",
    "A group serves its own shards, and refuses all others. It stops within {0} after it has "
    "left. Of several waiting operations that it can serve, one returns every {1}.",
    {absl::Seconds(8), absl::Seconds(2)}, {},
    "The check whether the group serves a shard, when it executes an operation. Then the state "
    "that a new configuration gives to each shard."};
inline constexpr Rule kMoveEnds{"shard.move-ends", kLiveness, "4B", "this lab",
    "A move ends within {0}, also if no client works. After that, the old owner may be gone for "
    "ever.", {absl::Seconds(10)}, {},
    "The loop that moves shards, the handler that it calls, and the entries that record each step "
    "of a move."};
inline constexpr MainTask kMovesShards{"shard.move-ends.never", kLiveness, "4B", "this lab",
    "Shards move: a group serves the keys of groups that have left and are switched off.", {}, {},
    "The loop that asks for the next configuration, and the loop that moves shards. Then the "
    "clerk, which must ask for the newest configuration."};
inline constexpr Rule kCatchUp{"shard.catch-up", kLiveness, "4B", "this lab",
    "After many changes in a row or random faults, all operations return within {0}.",
    {absl::Seconds(60)}, {},
    "The loop that asks for the next configuration, and its condition. Then the steps of a move "
    "after a restart or a duplicate."};
inline constexpr Conduct kServedMeanwhile{"shard.served-meanwhile", kBudget, "4B", "this lab",
    "A group serves its shards while it waits for another group. Then {1} operations with short "
    "pauses take at most {0}.", {absl::Seconds(12), 40}, {},
    "The loop that moves shards: one move must not wait for another. Then the check whether the "
    "group serves a shard."};
inline constexpr Conduct kDeleteEverywhere{"shard.delete-everywhere", kBudget, "4B", "this lab",
    "Each server of the old owner deletes a moved shard within {0}. With short values left, its "
    "disk has at most {1} bytes.", {absl::Seconds(12), 15'000}, {},
    "The entry that deletes a moved shard, and the state that a snapshot holds."};
inline constexpr Conduct kDeleteMoved{"shard.delete-moved", kBudget, "4B", "this lab",
    "After many moves of {1} values of {2} bytes each, nine servers have at most {0} bytes on "
    "their disks.", {117'000, 30, 1'000}, {},
    "The last step of a move, which lets the old owner delete the shard."};

inline constexpr Rule kOutcome{"shard.outcome", kContract, "4C", "this lab",
    "A transaction returns one text for each kGet. If a kCheck does not hold, it returns that "
    "step and the key's text.", {}, {},
    "The joining of the groups' answers to one outcome, and the execution of a kCheck."};
inline constexpr Rule kSerializable{"shard.serializable", kLinearizability, "4C", "this lab",
    "All answers fit one table that executes each transaction once and at one moment, between "
    "its call and its return.", {}, {},
    "The prepare step, with its locks and its reads. Then the decision, and the step that finishes "
    "a transaction in each group. Each must ignore a duplicate."};
inline constexpr MainTask kCommitsAtomically{
    "shard.serializable.never", kLinearizability, "4C", "this lab",
    "Groups decide together: without any fault or rival, a transaction that one group refuses "
    "changes nothing in another group.", {}, {},
    "The prepare step: it may write nothing before the decision. Then the coordinator, which "
    "needs a yes of every group."};
inline constexpr Rule kTransactionProgress{
    "shard.transaction-progress", kLiveness, "4C", "this lab",
    "A transaction returns within {0} while the groups that it needs are up and connected.",
    {absl::Seconds(20)}, {},
    "The coordinator's loop over the groups, and the step that frees the keys of a finished "
    "transaction."};
inline constexpr Rule kTransactionsEnd{"shard.transactions-end", kLiveness, "4C", "this lab",
    "In tests with few faults, all open transactions return within {0} when no new ones begin.",
    {absl::Seconds(10)}, {},
    "The rule for two transactions that need the same key, and the step that frees keys after an "
    "abort."};
inline constexpr Rule kTransactionsRecover{
    "shard.transactions-recover", kLiveness, "4C", "this lab",
    "After random faults, all open transactions return within {0}.", {absl::Seconds(30)}, {},
    "The recovery of a prepared transaction after a restart, or after its coordinator has gone."};
inline constexpr Conduct kForgetTransactions{"shard.forget-transactions", kBudget, "4C", "this lab",
    "The disks of two groups grow by at most {0} bytes during some hundred transactions on the "
    "same keys.", {20'000}, {},
    "The step that finishes a transaction: it must remove the transaction's records."};
inline constexpr Conduct kTransactionSpeed{"shard.transaction-speed", kBudget, "4C", "this lab",
    "A transaction on two groups takes at most {0} on average while no other client works.",
    {absl::Milliseconds(40)}, {},
    "Each pause and each poll between the steps of a transaction."};

inline constexpr Rule kLeaveUnderLoad{"shard.leave-under-load", kLiveness, "4D", "this lab",
    "A group that leaves gives its shards away within {1}, even if clients never pause. After "
    "that, all open transactions return within {0}.", {absl::Seconds(10), absl::Seconds(3)}, {},
    "The prepare step: it must refuse new transactions while a configuration waits."};
inline constexpr MainTask kMovesWithTransactions{
    "shard.leave-under-load.never", kLiveness, "4D", "this lab",
    "Shards still move in a service with transactions. Otherwise no transaction ever meets a move.",
    {}, {},
    "The condition for adopting the next configuration. Then the loop that moves shards."};
inline constexpr Rule kNoStarvation{"shard.no-starvation", kLiveness, "4D", "this lab",
    "A transaction returns within {0}, even if younger transactions need its keys all the time.",
    {absl::Seconds(20)}, {},
    "The age of a transaction, which a retry must keep, and the rule that lets the older one go "
    "first."};
inline constexpr Rule kOtherKeys{"shard.other-keys", kLiveness, "4D", "this lab",
    "A transaction that waits for a key holds up no transaction on other shards. That one returns "
    "within {0}.", {absl::Seconds(20)}, {},
    "The wait for a locked key: it must not block the applier or other transactions."};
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
