// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab M.

#ifndef RAFTLAB_MAPREDUCE_DESIGN_CHOICES_H_
#define RAFTLAB_MAPREDUCE_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace mapreduce {

inline constexpr tests::DesignChoice kPullOrPush{"MA", "Pull or push"};
inline constexpr tests::DesignChoice kPauses{"MA", "Pauses"};
inline constexpr tests::DesignChoice kReports{"MA", "Reports"};
inline constexpr tests::DesignChoice kOrder{"MA", "The order"};
inline constexpr tests::DesignChoice kIntermediateFiles{"MA", "Intermediate files"};
inline constexpr tests::DesignChoice kFibers{"MA", "Fibers"};
inline constexpr tests::DesignChoice kFailures{"MB", "Noticing a failure"};
inline constexpr tests::DesignChoice kLostCalls{"MB", "Lost calls"};
inline constexpr tests::DesignChoice kLateReports{"MB", "Late reports"};
inline constexpr tests::DesignChoice kRenaming{"MB", "Renaming"};
inline constexpr tests::DesignChoice kCleaning{"MB", "Cleaning up"};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_DESIGN_CHOICES_H_
