// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages of lab P.

#ifndef RAFTLAB_PAXOS_FREEDOMS_H_
#define RAFTLAB_PAXOS_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace paxos {

inline constexpr tests::Freedom kAsking{"PA", "Asking"};
inline constexpr tests::Freedom kWaiting{"PA", "Waiting"};
inline constexpr tests::Freedom kOwnAcceptor{"PA", "Your own acceptor"};
inline constexpr tests::Freedom kAccepting{"PA", "Accepting"};
inline constexpr tests::Freedom kRefusals{"PA", "Refusals"};
inline constexpr tests::Freedom kShortCuts{"PA", "Short cuts"};
inline constexpr tests::Freedom kLearning{"PA", "Learning"};
inline constexpr tests::Freedom kLostNews{"PA", "Lost news"};
inline constexpr tests::Freedom kDecisions{"PA", "Decisions"};

inline constexpr tests::Freedom kSaves{"PB", "Saves"};
inline constexpr tests::Freedom kUsedBallots{"PB", "Used ballots"};
inline constexpr tests::Freedom kSavedDecisions{"PB", "Decisions on the disk"};
inline constexpr tests::Freedom kBootDecisions{"PB", "Decisions after a restart"};
inline constexpr tests::Freedom kDoneNews{"PB", "The news of `Done()`"};
inline constexpr tests::Freedom kForgetting{"PB", "Forgetting"};

inline constexpr tests::Freedom kTimers{"PC", "Timers"};
inline constexpr tests::Freedom kPhase1{"PC", "Phase 1"};
inline constexpr tests::Freedom kSteadyLeaders{"PC", "Steady leaders"};
inline constexpr tests::Freedom kHoles{"PC", "Holes"};
inline constexpr tests::Freedom kBatches{"PC", "Batches"};
inline constexpr tests::Freedom kRepeats{"PC", "Lost proposals"};
inline constexpr tests::Freedom kGaps{"PC", "Gaps"};
inline constexpr tests::Freedom kChosenSlots{"PC", "Chosen slots"};
inline constexpr tests::Freedom kLogSaves{"PC", "Saves"};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_FREEDOMS_H_
