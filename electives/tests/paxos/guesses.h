// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab P. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_PAXOS_GUESSES_H_
#define RAFTLAB_TESTS_PAXOS_GUESSES_H_

#include "report/guess.h"
#include "tests/paxos/rules.h"

namespace tests::paxos_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kChoosing[] = "the proposer's choice of a value";
inline constexpr char kProposing[] = "the proposer's loop";
inline constexpr char kTelling[] = "the code that tells the others a decision";
inline constexpr char kPrepareHandler[] = "the Prepare handler";
inline constexpr char kAcceptHandler[] = "the Accept handler";
inline constexpr char kConstructor[] = "the constructor";
inline constexpr char kForgetting[] = "the code that forgets slots";
inline constexpr char kSaving[] = "the code that saves";

// ---- Missing decisions. ----

inline constexpr Guess kUntoldDecision{
    {kTelling},
    "A message may be lost, so each server must hear of a decision until it confirms it."};
inline constexpr Guess kStrictAcceptor{{kAcceptHandler},
                                       "It refuses only a ballot below its promise."};

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {paxos_rules::kHighestBallot, {{kChoosing}}},
    {paxos_rules::kPromiseNames, {{kPrepareHandler, kConstructor}}},
    {paxos_rules::kRunsPhase1, {{kProposing}}},
    {paxos_rules::kDuel, {{kProposing}, "It needs a random pause before each new ballot."}},
    {paxos_rules::kSavesPromises, {{kSaving}}},
    {paxos_rules::kKeepSlots, {{kForgetting}}},
    {paxos_rules::kForgetSlots, {{kForgetting}}},
    {paxos_rules::kFreeDisk, {{kForgetting}}},
};

}  // namespace tests::paxos_guesses

#endif  // RAFTLAB_TESTS_PAXOS_GUESSES_H_
