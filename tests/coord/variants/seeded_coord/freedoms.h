// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 5.

#ifndef RAFTLAB_COORD_FREEDOMS_H_
#define RAFTLAB_COORD_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace coord {

inline constexpr tests::Freedom kLists{"5A", "Lists"};
inline constexpr tests::Freedom kPassingOn{"5A", "Passing on"};
inline constexpr tests::Freedom kBatches{"5A", "Batches"};
inline constexpr tests::Freedom kOldCopy{"5A", "An old copy"};
inline constexpr tests::Freedom kTimers{"5A", "Timers"};
inline constexpr tests::Freedom kEmptyCommands{"5A", "Empty commands"};
inline constexpr tests::Freedom kSnapshots{"5A", "Snapshots"};
inline constexpr tests::Freedom kChildren{"5A", "Children"};
inline constexpr tests::Freedom kBadPath{"5A", "A bad path"};

inline constexpr tests::Freedom kBeginning{"5B", "The beginning"};
inline constexpr tests::Freedom kSignsOfLife{"5B", "Signs of life"};
inline constexpr tests::Freedom kEnd{"5B", "The end"};
inline constexpr tests::Freedom kEndedSession{"5B", "An ended session"};

inline constexpr tests::Freedom kWatchPlace{"5C", "Where the watches are"};
inline constexpr tests::Freedom kAsking{"5C", "Asking for events"};
inline constexpr tests::Freedom kEarlyEvents{"5C", "Early events"};
inline constexpr tests::Freedom kEventOrder{"5C", "The order of events"};
inline constexpr tests::Freedom kSeveralChanges{"5C", "Several changes"};
inline constexpr tests::Freedom kAfterTheSession{"5C", "After the session"};

inline constexpr tests::Freedom kLockNodes{"5D", "The lock's nodes"};
inline constexpr tests::Freedom kDoubt{"5D", "Doubt"};
inline constexpr tests::Freedom kObservers{"5D", "Observers"};

}  // namespace coord

#endif  // RAFTLAB_COORD_FREEDOMS_H_
