// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 3.

#ifndef RAFTLAB_KVRAFT_FREEDOMS_H_
#define RAFTLAB_KVRAFT_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace kvraft {

inline constexpr tests::Freedom kMessages{"3A", "The messages"};
inline constexpr tests::Freedom kFinding{"3A", "Finding the leader"};
inline constexpr tests::Freedom kPauses{"3A", "Pauses"};
inline constexpr tests::Freedom kTimeouts{"3A", "Timeouts"};
inline constexpr tests::Freedom kIdentity{"3A", "Identity"};
inline constexpr tests::Freedom kReads{"3A", "Reads"};
inline constexpr tests::Freedom kBatches{"3A", "Batches"};
inline constexpr tests::Freedom kOwnEntries{"3A", "Own entries"};
inline constexpr tests::Freedom kWaiting{"3A", "Waiting"};
inline constexpr tests::Freedom kDuplicates{"3A", "Duplicates"};
inline constexpr tests::Freedom kApplying{"3A", "Applying"};
inline constexpr tests::Freedom kMoment{"3B", "The moment"};
inline constexpr tests::Freedom kFormat{"3B", "The format"};
inline constexpr tests::Freedom kBoot{"3B", "The boot"};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_FREEDOMS_H_
