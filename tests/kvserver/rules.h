// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 1. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_KVSERVER_RULES_H_
#define RAFTLAB_TESTS_KVSERVER_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"

namespace tests::kvserver_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kAnswers{"kvserver.answers", kSafety, "1A", "this lab",
    "A Get returns the key's value and version, or kNoKey. A Put writes only if its version "
    "matches the key's, and then increments the version."};
inline constexpr Rule kOneWriter{"kvserver.one-writer", kSafety, "1A", "this lab",
    "Of several Puts with the same version, exactly one writes and returns kOk."};
inline constexpr MainTask kChecksVersions{"kvserver.one-writer.never", kSafety, "1A", "this lab",
    "The server checks versions: it does not accept both an old version and a future one."};
inline constexpr Rule kLinearizable{"kvserver.linearizable", kLinearizability, "1A", "this lab",
    "The history is linearizable: operations appear to execute one at a time."};
inline constexpr Rule kAsksServer{"kvserver.asks-server", kContract, "1A", "this lab",
    "An operation returns only after a reply from the server arrives."};
inline constexpr Rule kProgress{"kvserver.progress", kLiveness, "1A", "this lab",
    "An operation returns within {0}. All clients of a test finish their work within {1}.",
    {absl::Seconds(30), absl::Seconds(100)}};
inline constinit Conduct kSpeed{"kvserver.speed", kBudget, "1A", "this lab",
    "A Put takes at most {0} on average on a reliable network.", {absl::Milliseconds(3)}};

inline constexpr Rule kMaybe{"kvserver.maybe", kSafety, "1B", "this lab",
    "A Put that may have taken effect returns kOk or kMaybe. It returns kMaybe only if the clerk "
    "cannot know the outcome."};
inline constexpr MainTask kCallsAgain{"kvserver.asks-server.again", kContract, "1B", "this lab",
    "The clerk retries a Put if the first attempt gets no reply."};

inline constexpr Rule kOneHolder{"kvserver.one-holder", kSafety, "1C", "this lab",
    "At most one client holds a lock at a time."};
inline constexpr MainTask kWaitsForLock{"kvserver.one-holder.never", kSafety, "1C", "this lab",
    "Acquire() blocks: on a reliable network, it does not return immediately while the first "
    "holder still has the lock."};
inline constexpr Rule kLockIsAKey{"kvserver.lock-is-a-key", kLiveness, "1C", "kvserver/lock.h",
    "To acquire or release a lock, a client sends a Put to the server within {0}.",
    {absl::Seconds(30)}};
inline constinit Conduct kWaitInPeace{"kvserver.wait-in-peace", kBudget, "1C", "this lab",
    "A client that is waiting for a lock sends at most {0} RPCs per second.", {400}};
inline constexpr Rule kTakesFreeLock{"kvserver.takes-free-lock", kLiveness, "1C", "this lab",
    "On a reliable network, a single waiting client acquires the lock within {0} of its release.",
    {absl::Seconds(2)}};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kSpeed, {{absl::Milliseconds(1), absl::Milliseconds(200)}}, Off{"Kv1A.Speed"}},
    {kWaitInPeace, {{100, 10'000}}, Off{}},
};
// clang-format on

}  // namespace tests::kvserver_rules

#endif  // RAFTLAB_TESTS_KVSERVER_RULES_H_
