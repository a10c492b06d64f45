// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 1.

#ifndef RAFTLAB_KVSERVER_FREEDOMS_H_
#define RAFTLAB_KVSERVER_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace kvserver {

inline constexpr tests::Freedom kMutexes{"1A", "Mutexes"};
inline constexpr tests::Freedom kFibers{"1A", "Fibers"};
inline constexpr tests::Freedom kMessages{"1A", "The messages"};
inline constexpr tests::Freedom kRetries{"1B", "Retries"};
inline constexpr tests::Freedom kCopies{"1B", "Copies"};
inline constexpr tests::Freedom kLessDoubt{"1B", "Less doubt"};
inline constexpr tests::Freedom kKey{"1C", "The key"};
inline constexpr tests::Freedom kOrder{"1C", "The order"};
inline constexpr tests::Freedom kPauses{"1C", "Pauses"};
inline constexpr tests::Freedom kReads{"1C", "Reads"};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_FREEDOMS_H_
