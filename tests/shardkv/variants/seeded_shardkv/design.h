// Part of Raftlab, under the MIT License (see LICENSE).
//
// The design of this draw: a constant for each choice.

#ifndef RAFTLAB_SHARDKV_DESIGN_H_
#define RAFTLAB_SHARDKV_DESIGN_H_

#include <cstdint>

#include "absl/time/time.h"
#include "shardkv/design_choices.h"

namespace shardkv::design {

using namespace design_choices;  // NOLINT(google-build-using-namespace): each line needs one

inline absl::Duration Millis(const tests::DesignChoice& choice, const char* name, int low,
                             int high) {
  return absl::Milliseconds(choice.Between(name, low, high));
}

// The controller, and all callers.
inline const bool kLargeGidsFirst = kDivision.Flag("groups");
inline const bool kHighShardsFirst = kDivision.Flag("shards");
inline const bool kOneControlRpc = kControlMessages.Flag("one RPC");
inline const bool kKeepsOnlyChanges = kControlState.Flag("changes");
inline const bool kOldConfigsAtOnce = kOldConfigurations.Flag("at once");
enum class First : uint8_t { kLastGood, kRandom, kLowest };
inline const First kFirstServer =
    kNextServer.OneOf("first", {First::kLastGood, First::kRandom, First::kLowest});
inline const absl::Duration kCallPatience = kNextServer.OneOf(
    "patience",
    {absl::ZeroDuration(), absl::Milliseconds(100), absl::Seconds(1), absl::InfiniteDuration()});
inline const absl::Duration kRoundPause = Millis(kControlTimers, "pause", 10, 100);
// Most draws double the pause of a router up to its limit. The others need far more processor time.
inline const bool kBacksOff = kControlTimers.Below("back off", 4) > 0;
inline const absl::Duration kEntryPatience = Millis(kControlTimers, "entry", 200, 1000);

// Moves.
inline const bool kFetches = kDirection.Flag("fetch");
inline const bool kNewOwnerReports = kDeleting.Flag("report");
inline const bool kWholeSteps = kSteps.Flag("whole");
inline const bool kOneGroupRpc = kGroupMessages.Flag("one RPC");
inline const bool kBundlesMoves = kGroupMessages.Flag("bundles");
// Which requests a group refuses for the number of the sender's configuration.
enum class Stale : uint8_t { kNone, kBeforeLastMove, kAnyOlder, kAnyOther };
inline const Stale kStale = kGroupMessages.OneOf(
    "number", {Stale::kNone, Stale::kBeforeLastMove, Stale::kAnyOlder, Stale::kAnyOther});
inline const bool kOneClientTable = kDuplicates.Flag("one table");
inline const bool kFollowersAnswer = kLocalAnswers.Flag("moves");
inline const bool kRefusesAtOnce = kLocalAnswers.Flag("wrong group");
inline const bool kDuplicatesAtOnce = kLocalAnswers.Flag("duplicates");
inline const absl::Duration kPollPause = Millis(kGroupTimers, "controller", 30, 200);
inline const absl::Duration kErrandPause = Millis(kGroupTimers, "moves", 20, 200);
inline const int64_t kSnapshotPercent = kSnapshots.Between("percent", 50, 100);

// Transactions.
inline const bool kClerkCoordinates = kCoordinator.Flag("clerk");
inline const bool kReadsFirst = kLocks.Flag("check at prepare");
inline const bool kSharedReads = kLocks.Flag("shared");
enum class Waiter : uint8_t { kNone, kOlder, kAllInOrder };
inline const Waiter kWaiter =
    kLockedKey.OneOf("waiter", {Waiter::kNone, Waiter::kOlder, Waiter::kAllInOrder});
inline const bool kOnePhase = kTransactionMessages.Flag("one phase");
inline const bool kBundlesSteps = kTransactionMessages.Flag("bundles");
inline const bool kAnswersEarly = kAnswer.Flag("early");
inline const bool kNamesFirstCheck = kAnswer.Flag("first check");
inline const absl::Duration kVotePatience = Millis(kTransactionTimers, "votes", 500, 2900);
inline const absl::Duration kLongestRetryPause = Millis(kTransactionTimers, "retry", 10, 100);
inline const bool kLocksMove = kLocksAndMoves.Flag("move");
inline const int64_t kTriesBeforeClaim = kFairness.Between("tries", 0, 5);
inline const absl::Duration kClaimLife = Millis(kFairness, "claim", 500, 2000);

// Waiting with locks is free of deadlocks only if all transactions lock in one order.
enum class Home : uint8_t { kFirstKey, kLastKey, kLowestShard };
inline const Home kHome =
    kWaiter == Waiter::kAllInOrder
        ? Home::kLowestShard
        : kCoordinator.OneOf("home", {Home::kFirstKey, Home::kLastKey, Home::kLowestShard});

// In two designs the home votes first. A clerk may crash, and then nobody could free the locks while
// the home is down. And a locked shard can hold up the next configuration of its whole group, while
// the home is on the way to that group. Then the travelling copy must know the decision.
enum class Order : uint8_t { kAtOnce, kHomeFirst, kOneByOne };
inline const Order kOrder = [] {
  if (kWaiter == Waiter::kAllInOrder) return Order::kOneByOne;
  const Order order = kTransactionMessages.OneOf(
      "order", {Order::kAtOnce, Order::kAtOnce, Order::kHomeFirst, Order::kOneByOne});
  const bool needs_home = kClerkCoordinates || (kWholeSteps && !kLocksMove);
  return order == Order::kAtOnce && needs_home ? Order::kHomeFirst : order;
}();

// The question of a group in doubt aborts the attempt, so it must leave time for all votes.
inline const absl::Duration kDoubtAfter =
    Millis(kTransactionTimers, "doubt", kOrder == Order::kOneByOne ? 1500 : 500, 2500);

}  // namespace shardkv::design

#endif  // RAFTLAB_SHARDKV_DESIGN_H_
