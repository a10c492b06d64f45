// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 5.

#ifndef RAFTLAB_COORD_DESIGN_CHOICES_H_
#define RAFTLAB_COORD_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace coord {

inline constexpr tests::DesignChoice kLists{"5A", "Lists"};
inline constexpr tests::DesignChoice kPassingOn{"5A", "Passing on"};
inline constexpr tests::DesignChoice kBatches{"5A", "Batches"};
inline constexpr tests::DesignChoice kOldCopy{"5A", "An old copy"};
inline constexpr tests::DesignChoice kTimers{"5A", "Timers"};
inline constexpr tests::DesignChoice kEmptyCommands{"5A", "Empty commands"};
inline constexpr tests::DesignChoice kSnapshots{"5A", "Snapshots"};
inline constexpr tests::DesignChoice kChildren{"5A", "Children"};
inline constexpr tests::DesignChoice kBadPath{"5A", "A bad path"};

inline constexpr tests::DesignChoice kBeginning{"5B", "The beginning"};
inline constexpr tests::DesignChoice kSignsOfLife{"5B", "Signs of life"};
inline constexpr tests::DesignChoice kEnd{"5B", "The end"};
inline constexpr tests::DesignChoice kEndedSession{"5B", "An ended session"};

inline constexpr tests::DesignChoice kWatchPlace{"5C", "Where the watches are"};
inline constexpr tests::DesignChoice kAsking{"5C", "Asking for events"};
inline constexpr tests::DesignChoice kEarlyEvents{"5C", "Early events"};
inline constexpr tests::DesignChoice kEventOrder{"5C", "The order of events"};
inline constexpr tests::DesignChoice kSeveralChanges{"5C", "Several changes"};
inline constexpr tests::DesignChoice kAfterTheSession{"5C", "After the session"};

inline constexpr tests::DesignChoice kLockNodes{"5D", "The lock's nodes"};
inline constexpr tests::DesignChoice kDoubt{"5D", "Doubt"};
inline constexpr tests::DesignChoice kObservers{"5D", "Observers"};

}  // namespace coord

#endif  // RAFTLAB_COORD_DESIGN_CHOICES_H_
