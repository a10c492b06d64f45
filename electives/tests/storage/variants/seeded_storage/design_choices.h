// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab S.

#ifndef RAFTLAB_STORAGE_DESIGN_CHOICES_H_
#define RAFTLAB_STORAGE_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace storage {

inline constexpr tests::DesignChoice kFormat{"SA", "The format"};
inline constexpr tests::DesignChoice kFiles{"SA", "The files"};
inline constexpr tests::DesignChoice kEarlyWrites{"SA", "Early writes"};
inline constexpr tests::DesignChoice kRecovery{"SA", "Recovery"};
inline constexpr tests::DesignChoice kTools{"SA", "Mutexes and chance"};
inline constexpr tests::DesignChoice kVote{"SB", "Term and vote"};
inline constexpr tests::DesignChoice kTruncation{"SB", "Truncation"};
inline constexpr tests::DesignChoice kErrors{"SB", "Errors"};
inline constexpr tests::DesignChoice kProof{"SC", "The proof of a sync"};
inline constexpr tests::DesignChoice kHarmless{"SC", "Harmless damage"};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_DESIGN_CHOICES_H_
