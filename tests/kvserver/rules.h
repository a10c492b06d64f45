// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 1. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_KVSERVER_RULES_H_
#define RAFTLAB_TESTS_KVSERVER_RULES_H_

#include "sim/rule.h"

namespace tests::kvserver_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kAnswers{"kvserver.answers", kSafety, "1A", "this lab",
    "A Get returns the key's value and version, or kNoKey. A Put writes only if its version "
    "matches, and then adds one to the version.", {}, {},
    "If the server's answer is wrong, its handlers of Put and Get. If the answer is right, the "
    "clerk's request and its result."};
inline constexpr Rule kOneWriter{"kvserver.one-writer", kSafety, "1A", "this lab",
    "Of several Puts with the same version, exactly one writes and returns kOk.", {}, {},
    "The server's handler of Put: it must compare the version and write under one lock."};
inline constexpr MainTask kChecksVersions{"kvserver.one-writer.never", kSafety, "1A", "this lab",
    "The server checks versions: it does not accept both an old version and a future one.", {}, {},
    "The server's handler of Put: it must compare the request's version with the key's."};
inline constexpr Rule kLinearizable{"kvserver.linearizable", kLinearizability, "1A", "this lab",
    "All answers fit one table that executes one operation at a time.", {}, {},
    "The server's handler of Put. Then the clerk's result after a retry, which may have written "
    "already."};
inline constexpr Rule kAsksServer{"kvserver.asks-server", kContract, "1A", "this lab",
    "An operation returns only after an answer from the server.", {}, {},
    "The loop of this operation: it must call until a reply comes."};
inline constexpr Rule kProgress{"kvserver.progress", kLiveness, "1A", "this lab",
    "An operation returns within {0}. All clients of a test finish their work within {1}.",
    {absl::Seconds(30), absl::Seconds(100)}, {},
    "The condition that ends the loop of this operation. For a lock, also the values that "
    "Acquire() and Release() write."};
inline constexpr Conduct kSpeed{"kvserver.speed", kBudget, "1A", "this lab",
    "A Put takes at most {0} on average on a good network.", {absl::Milliseconds(3)}, {},
    "Each pause in the clerk's Put() and in the server's handler."};

inline constexpr Rule kMaybe{"kvserver.maybe", kSafety, "1B", "this lab",
    "A Put that may have written returns kOk or kMaybe. It returns kMaybe only if the clerk "
    "cannot know the outcome.", {}, {},
    "The clerk's Put(): its result after a lost message. Only kVersion for a retry leaves a doubt."};
inline constexpr MainTask kCallsAgain{"kvserver.asks-server.again", kContract, "1B", "this lab",
    "A Put calls again if its first call gets no reply.", {}, {},
    "The clerk's Put(): it must call until a reply comes."};

inline constexpr Rule kOneHolder{"kvserver.one-holder", kSafety, "1C", "this lab",
    "At most one client holds a lock.", {}, {},
    "Acquire(): only its own write means that it holds the lock. Then the name of each client, and "
    "the value that Release() writes."};
inline constexpr MainTask kWaitsForLock{"kvserver.one-holder.never", kSafety, "1C", "this lab",
    "Acquire() waits: on a good network, a second client does not get a lock at once while its "
    "first holder still has it.", {}, {},
    "Acquire(): it must read the key, and write only if the lock is free. Then the name of each "
    "client."};
inline constexpr Rule kLockIsAKey{"kvserver.lock-is-a-key", kLiveness, "1C", "kvserver/lock.h",
    "A client takes and releases a lock with a Put on the server, within {0}.",
    {absl::Seconds(30)}, {},
    "Acquire() and Release(): the condition under which each calls Put."};
inline constexpr Conduct kWaitInPeace{"kvserver.wait-in-peace", kBudget, "1C", "this lab",
    "A client that waits for a lock makes at most {0} calls a second.", {400}, {},
    "The pause in the loop of Acquire()."};
inline constexpr Rule kTakesFreeLock{"kvserver.takes-free-lock", kLiveness, "1C", "this lab",
    "On a good network, a single waiting client gets the lock within {0} after its release.",
    {absl::Seconds(2)}, {},
    "The pause in the loop of Acquire(), and the value that it takes for a free lock."};
// clang-format on

}  // namespace tests::kvserver_rules

#endif  // RAFTLAB_TESTS_KVSERVER_RULES_H_
