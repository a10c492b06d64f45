// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab 5. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_COORD_GUESSES_H_
#define RAFTLAB_TESTS_COORD_GUESSES_H_

#include "report/guess.h"
#include "tests/coord/rules.h"

namespace tests::coord_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kExpiry[] = "the leader's watch over silent sessions";
inline constexpr char kKeepAlive[] = "the clerk's keep-alive";
inline constexpr char kAcquire[] = "Acquire()";
inline constexpr char kRelease[] = "Release()";
inline constexpr char kHolder[] = "Holder()";

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {coord_rules::kSessionLives, {{kExpiry, kKeepAlive}}},
    {coord_rules::kSessionTimeout,
     {{kExpiry}, "Each session has a timeout and a deadline of its own."}},
    {coord_rules::kEndsSessions, {{kExpiry}}},
    {coord_rules::kQuietLog, {{kExpiry}, "It must skip sessions that have ended."}},
    {coord_rules::kHolderName, {{kHolder}}},
    {coord_rules::kLockPasses, {{kAcquire, kRelease}}},
    {coord_rules::kQueuesClients, {{kAcquire}}},
    {coord_rules::kQuietWaiter, {{kAcquire}}},
    {coord_rules::kNoHerd, {{kAcquire}, "A waiter watches only the node before its own."}},
};

}  // namespace tests::coord_guesses

#endif  // RAFTLAB_TESTS_COORD_GUESSES_H_
