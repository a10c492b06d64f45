// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab P.

#ifndef RAFTLAB_PAXOS_DESIGN_CHOICES_H_
#define RAFTLAB_PAXOS_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace paxos {

inline constexpr tests::DesignChoice kAsking{"PA", "Asking"};
inline constexpr tests::DesignChoice kWaiting{"PA", "Waiting"};
inline constexpr tests::DesignChoice kOwnAcceptor{"PA", "Your own acceptor"};
inline constexpr tests::DesignChoice kAccepting{"PA", "Accepting"};
inline constexpr tests::DesignChoice kRefusals{"PA", "Refusals"};
inline constexpr tests::DesignChoice kShortCuts{"PA", "Short cuts"};
inline constexpr tests::DesignChoice kLearning{"PA", "Learning"};
inline constexpr tests::DesignChoice kLostNews{"PA", "Lost news"};
inline constexpr tests::DesignChoice kDecisions{"PA", "Decisions"};

inline constexpr tests::DesignChoice kSaves{"PB", "Saves"};
inline constexpr tests::DesignChoice kUsedBallots{"PB", "Used ballots"};
inline constexpr tests::DesignChoice kSavedDecisions{"PB", "Decisions on the disk"};
inline constexpr tests::DesignChoice kBootDecisions{"PB", "Decisions after a restart"};
inline constexpr tests::DesignChoice kDoneNews{"PB", "The news of `Done()`"};
inline constexpr tests::DesignChoice kForgetting{"PB", "Forgetting"};

inline constexpr tests::DesignChoice kTimers{"PC", "Timers"};
inline constexpr tests::DesignChoice kPhase1{"PC", "Phase 1"};
inline constexpr tests::DesignChoice kSteadyLeaders{"PC", "Steady leaders"};
inline constexpr tests::DesignChoice kHoles{"PC", "Holes"};
inline constexpr tests::DesignChoice kBatches{"PC", "Batches"};
inline constexpr tests::DesignChoice kRepeats{"PC", "Lost proposals"};
inline constexpr tests::DesignChoice kGaps{"PC", "Gaps"};
inline constexpr tests::DesignChoice kChosenSlots{"PC", "Chosen slots"};
inline constexpr tests::DesignChoice kLogSaves{"PC", "Saves"};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_DESIGN_CHOICES_H_
