// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 3.

#ifndef RAFTLAB_KVRAFT_DESIGN_CHOICES_H_
#define RAFTLAB_KVRAFT_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace kvraft {

inline constexpr tests::DesignChoice kMessages{"3A", "The messages"};
inline constexpr tests::DesignChoice kFinding{"3A", "Finding the leader"};
inline constexpr tests::DesignChoice kPauses{"3A", "Pauses"};
inline constexpr tests::DesignChoice kTimeouts{"3A", "Timeouts"};
inline constexpr tests::DesignChoice kIdentity{"3A", "Identity"};
inline constexpr tests::DesignChoice kReads{"3A", "Reads"};
inline constexpr tests::DesignChoice kBatches{"3A", "Batches"};
inline constexpr tests::DesignChoice kOwnEntries{"3A", "Own entries"};
inline constexpr tests::DesignChoice kWaiting{"3A", "Waiting"};
inline constexpr tests::DesignChoice kDuplicates{"3A", "Duplicates"};
inline constexpr tests::DesignChoice kApplying{"3A", "Applying"};
inline constexpr tests::DesignChoice kMoment{"3B", "The moment"};
inline constexpr tests::DesignChoice kFormat{"3B", "The format"};
inline constexpr tests::DesignChoice kBoot{"3B", "The boot"};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_DESIGN_CHOICES_H_
