// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab 3, which lab 4 shares. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_KVRAFT_GUESSES_H_
#define RAFTLAB_TESTS_KVRAFT_GUESSES_H_

#include "report/guess.h"
#include "tests/cluster/guesses.h"
#include "tests/kvraft/rules.h"

namespace tests::kvraft_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kExecuting[] = "the code that executes an entry";
inline constexpr char kNumbering[] = "the numbering of a client's requests";
inline constexpr char kTakingSnapshots[] = "the code that takes a snapshot";
inline constexpr char kLoadingSnapshots[] = "the code that loads a snapshot";
inline constexpr char kHandler[] = "the handler of requests";

// ---- Wrong results. ----

inline constexpr Guess kExecutedTwice{
    {kExecuting, kNumbering},
    "A retry keeps its client id and sequence number, and has no effect the second time."};
inline constexpr Guess kNotExecuted{{kExecuting, kNumbering},
                                    "Was the write mistaken for a duplicate?"};
inline constexpr Guess kValueOfOtherMoment{
    {kHandler, kExecuting},
    "A read returns the value at the moment when its own entry is executed."};
inline constexpr Guess kStaleRead{
    {kHandler}, "A read needs the log or ReadIndex, because even a leader may be stale."};

// ---- Replicas that differ. ----

inline constexpr Guess kLocalEffect{
    {kExecuting, kHandler},
    "The state may depend only on the entries: not on the role, the time or a waiting request."};
inline constexpr Guess kWrongSnapshot{
    {kTakingSnapshots, kLoadingSnapshots},
    "A snapshot has the whole state as of its own index, and replaces all of it."};

// ---- Speed. ----

inline constexpr Guess kSlowRaft{
    {"Raft's Start()", "Raft's applier"},
    "Lab 2 lets an entry wait for a heartbeat, but that is too slow here."};

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {kvraft_rules::kUsesLog, {{kHandler}}},
    {kvraft_rules::kNeedsMajority, kStaleRead},
};

}  // namespace tests::kvraft_guesses

#endif  // RAFTLAB_TESTS_KVRAFT_GUESSES_H_
