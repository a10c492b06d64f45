// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab 1.

#ifndef RAFTLAB_KVSERVER_DESIGN_CHOICES_H_
#define RAFTLAB_KVSERVER_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace kvserver {

inline constexpr tests::DesignChoice kMutexes{"1A", "Mutexes"};
inline constexpr tests::DesignChoice kFibers{"1A", "Fibers"};
inline constexpr tests::DesignChoice kMessages{"1A", "The messages"};
inline constexpr tests::DesignChoice kRetries{"1B", "Retries"};
inline constexpr tests::DesignChoice kCopies{"1B", "Copies"};
inline constexpr tests::DesignChoice kLessDoubt{"1B", "Less doubt"};
inline constexpr tests::DesignChoice kKey{"1C", "The key"};
inline constexpr tests::DesignChoice kOrder{"1C", "The order"};
inline constexpr tests::DesignChoice kPauses{"1C", "Pauses"};
inline constexpr tests::DesignChoice kReads{"1C", "Reads"};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_DESIGN_CHOICES_H_
