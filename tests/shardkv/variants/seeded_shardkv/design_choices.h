// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 4. design.h draws them.

#ifndef RAFTLAB_SHARDKV_DESIGN_CHOICES_H_
#define RAFTLAB_SHARDKV_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace shardkv::design_choices {

inline constexpr tests::DesignChoice kDivision{"4A", "The division"};
inline constexpr tests::DesignChoice kControlMessages{"4A", "The messages"};
inline constexpr tests::DesignChoice kControlState{"4A", "The state"};
inline constexpr tests::DesignChoice kOldConfigurations{"4A", "Old configurations"};
inline constexpr tests::DesignChoice kNextServer{"4A", "The next server"};
inline constexpr tests::DesignChoice kControlTimers{"4A", "Timers"};

inline constexpr tests::DesignChoice kDirection{"4B", "The direction"};
inline constexpr tests::DesignChoice kDeleting{"4B", "Deleting"};
inline constexpr tests::DesignChoice kSteps{"4B", "The steps"};
inline constexpr tests::DesignChoice kGroupMessages{"4B", "The messages"};
inline constexpr tests::DesignChoice kDuplicates{"4B", "Duplicates"};
inline constexpr tests::DesignChoice kLocalAnswers{"4B", "Local answers"};
inline constexpr tests::DesignChoice kGroupTimers{"4B", "Timers"};
inline constexpr tests::DesignChoice kSnapshots{"4B", "Snapshots"};

inline constexpr tests::DesignChoice kCoordinator{"4C", "The coordinator"};
inline constexpr tests::DesignChoice kLocks{"4C", "Locks"};
inline constexpr tests::DesignChoice kLockedKey{"4C", "A locked key"};
inline constexpr tests::DesignChoice kTransactionMessages{"4C", "The messages"};
inline constexpr tests::DesignChoice kAnswer{"4C", "The answer"};
inline constexpr tests::DesignChoice kTransactionTimers{"4C", "Timers"};

inline constexpr tests::DesignChoice kLocksAndMoves{"4D", "Locks and moves"};
inline constexpr tests::DesignChoice kFairness{"4D", "Fairness"};

}  // namespace shardkv::design_choices

#endif  // RAFTLAB_SHARDKV_DESIGN_CHOICES_H_
