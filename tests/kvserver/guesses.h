// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab 1. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_KVSERVER_GUESSES_H_
#define RAFTLAB_TESTS_KVSERVER_GUESSES_H_

#include "report/guess.h"
#include "tests/cluster/guesses.h"
#include "tests/kvserver/rules.h"

namespace tests::kvserver_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kPutHandler[] = "the server's Put()";
inline constexpr char kAcquire[] = "Acquire()";
inline constexpr char kRelease[] = "Release()";

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {kvserver_rules::kOneWriter, {{kPutHandler}}},
    {kvserver_rules::kChecksVersions, {{kPutHandler}}},
    {kvserver_rules::kLinearizable, {{clerk_guesses::kRetries, kPutHandler}}},
    {kvserver_rules::kMaybe, {{clerk_guesses::kRetries}}},
    {kvserver_rules::kCallsAgain, {{clerk_guesses::kRetries}}},
    {kvserver_rules::kOneHolder, {{kAcquire, kRelease}}},
    {kvserver_rules::kWaitsForLock, {{kAcquire}}},
};

}  // namespace tests::kvserver_guesses

#endif  // RAFTLAB_TESTS_KVSERVER_GUESSES_H_
