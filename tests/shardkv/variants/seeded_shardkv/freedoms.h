// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 4. design.h draws them.

#ifndef RAFTLAB_SHARDKV_FREEDOMS_H_
#define RAFTLAB_SHARDKV_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace shardkv::freedoms {

inline constexpr tests::Freedom kDivision{"4A", "The division"};
inline constexpr tests::Freedom kControlMessages{"4A", "The messages"};
inline constexpr tests::Freedom kControlState{"4A", "The state"};
inline constexpr tests::Freedom kOldConfigurations{"4A", "Old configurations"};
inline constexpr tests::Freedom kNextServer{"4A", "The next server"};
inline constexpr tests::Freedom kControlTimers{"4A", "Timers"};

inline constexpr tests::Freedom kDirection{"4B", "The direction"};
inline constexpr tests::Freedom kDeleting{"4B", "Deleting"};
inline constexpr tests::Freedom kSteps{"4B", "The steps"};
inline constexpr tests::Freedom kGroupMessages{"4B", "The messages"};
inline constexpr tests::Freedom kDuplicates{"4B", "Duplicates"};
inline constexpr tests::Freedom kLocalAnswers{"4B", "Local answers"};
inline constexpr tests::Freedom kGroupTimers{"4B", "Timers"};
inline constexpr tests::Freedom kSnapshots{"4B", "Snapshots"};

inline constexpr tests::Freedom kCoordinator{"4C", "The coordinator"};
inline constexpr tests::Freedom kLocks{"4C", "Locks"};
inline constexpr tests::Freedom kLockedKey{"4C", "A locked key"};
inline constexpr tests::Freedom kTransactionMessages{"4C", "The messages"};
inline constexpr tests::Freedom kAnswer{"4C", "The answer"};
inline constexpr tests::Freedom kTransactionTimers{"4C", "Timers"};

inline constexpr tests::Freedom kLocksAndMoves{"4D", "Locks and moves"};
inline constexpr tests::Freedom kFairness{"4D", "Fairness"};

}  // namespace shardkv::freedoms

#endif  // RAFTLAB_SHARDKV_FREEDOMS_H_
