// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 5. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_COORD_RULES_H_
#define RAFTLAB_TESTS_COORD_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"
#include "tests/oracles/rules.h"

namespace tests::coord_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kAnswers{"coord.answers", kLinearizability, "5A", "coord/tree.h",
    "Every result matches what the given tree returns after all changes up to the result's zxid. "
    "A value consists of 0 to {0} arbitrary bytes.", {20'000}};
inline constexpr Rule kOneZxid{"coord.one-zxid", kLinearizability, "5A", "this lab",
    "Every change has a unique zxid, and every write is executed once."};
inline constexpr Rule kClientOrder{"coord.client-order", kLinearizability, "5A", "this lab",
    "The results that one client sees never go back in time."};
inline constexpr Rule kWriteOrder{"coord.write-order", kLinearizability, "5A", "this lab",
    "A write or Sync sees all writes that returned before it began. A change is ordered after "
    "every operation that returned before it began."};
inline constexpr Rule kClerkCalls{"coord.clerk-calls", kContract, "5A", "this lab",
    "A clerk returns one result per operation. It calls a server unless it already knows the "
    "result."};
inline constexpr Rule kWriteCommitted{"coord.write-committed", kSafety, "5A", "this lab",
    "A write returns only after an entry containing its unmodified value is committed."};
inline constexpr Rule kProgress{"coord.progress", kLiveness, "5A", "this lab",
    "A call returns within {0} while a majority is up and connected.", {absl::Seconds(20)}};
inline constexpr MainTask kLocalReads{"coord.local-reads", kBudget, "5A", "this lab",
    "Reads are served from the local copy: the servers make fewer than one call per {0} reads.",
    {2}};
inline constinit Conduct kPauses{"coord.pauses", kBudget, "5A", "this lab",
    "While one client is waiting and there is no leader, a clerk or server calls a server at most "
    "{0} times within {1} without pausing for at least {2}. Raft's calls do not count.",
    {150, absl::Seconds(1), absl::Milliseconds(1)}};
inline constinit Conduct kQuickWrites{"coord.quick-writes", kBudget, "5A", "this lab",
    "Without faults, a write sent to the leader takes at most {0} on average.",
    {absl::Milliseconds(300)}};
inline constinit Conduct kNoSnapshots{"coord.no-snapshots", kBudget, "5A", "coord/coord_server.h",
    "A server takes no snapshots if the size of Raft's state is unlimited."};

inline constexpr Rule kSessionLives{"coord.session-lives", kLinearizability, "5B", "this lab",
    "A session does not expire while its clerk can reach a working server. Timeouts are at least "
    "{0}.",
    {absl::Seconds(1)}};
inline constexpr Rule kSessionTimeout{"coord.session-timeout", kSafety, "5B", "this lab",
    "Ephemeral nodes remain for at least the session timeout after the client's last write. A new "
    "leader gives each client its full timeout."};
inline constexpr Rule kSessionEnds{"coord.session-ends", kLiveness, "5B", "this lab",
    "A silent client's ephemeral nodes are deleted within {0} times the session timeout plus {1}.",
    {2, absl::Seconds(5)}};
inline constexpr MainTask kEndsSessions{"coord.session-ends.never", kLiveness, "5B", "this lab",
    "Session expiry is implemented: if no server fails, a crashed client's ephemeral nodes are "
    "deleted at most {0} after the deadline in coord.session-ends.", {absl::Seconds(30)}};
inline constexpr Rule kClose{"coord.close", kSafety, "5B", "this lab",
    "A client's ephemeral nodes are gone by the time its Close() returns. All its later "
    "operations return kSessionEnded."};
inline constexpr Rule kToldOfEnd{"coord.told-of-end", kSafety, "5B", "this lab",
    "A client that reconnects after its session has ended gets kSessionEnded for writes and "
    "Syncs."};
inline constexpr Rule kSessionStaysEnded{
    "coord.session-stays-ended", kLinearizability, "5B", "this lab",
    "Once a client has received kSessionEnded, none of its operations is executed."};
inline constinit Conduct kQuietClerk{"coord.quiet-clerk", kBudget, "5B", "this lab",
    "A clerk makes at most {0} calls per second while its client is idle and has at most one "
    "watch.", {150}};
inline constinit Conduct kQuietLog{"coord.quiet-log", kBudget, "5B", "this lab",
    "Ended sessions cause no work: while clients are idle and only sessions with long timeouts "
    "remain, the log grows by at most {0} entries per second.", {25}};

inline constexpr Rule kEventHasWatch{"coord.event-has-watch", kLinearizability, "5C", "this lab",
    "A client receives events only for changes that trigger one of its watches."};
inline constexpr Rule kEventFirst{"coord.event-first", kLinearizability, "5C", "this lab",
    "A client receives the event for a watched change before any result that reflects the change."};
inline constexpr MainTask kSendsEvents{"coord.event-first.never", kLinearizability, "5C", "this lab",
    "Watches are implemented: without faults, a client that watches a new node and its parent "
    "receives an event for at least one of them."};
inline constexpr Rule kEventSoon{"coord.event-soon", kLiveness, "5C", "this lab",
    "A client is notified of a watched change within {0}, even if it is idle or its server has "
    "crashed.", {absl::Seconds(5)}};

inline constexpr Rule kOneHolder{"coord.one-holder", kSafety, "5D", "this lab",
    "Holds() is true for at most one client at a time. It becomes false before the client's "
    "session can expire."};
inline constexpr MainTask kQueuesClients{"coord.one-holder.never", kSafety, "5D", "this lab",
    "Acquire() blocks: without faults, a second client does not get the lock while the first "
    "holds it."};
inline constexpr Rule kHolderName{"coord.holder-name", kSafety, "5D", "this lab",
    "If one client holds the lock throughout the call, Holder() returns its name. If no client "
    "holds or is waiting for the lock, it returns an empty name."};
inline constexpr Rule kLockResults{"coord.lock-results", kContract, "5D", "coord/lock.h",
    "Acquire() returns false if and only if the session has ended. After Release() or Close(), "
    "Holds() is false."};
inline constinit Rule kWaiterEnds{"coord.waiter-ends", kLiveness, "5D", "this lab",
    "If a waiting client's session has ended, its Acquire() returns within {0} once the client "
    "can reach the servers and the lock is free.", {absl::Seconds(10)}};
inline constexpr Rule kHoldsAtOnce{"coord.holds-at-once", kContract, "5D", "coord/lock.h",
    "Holds() returns within {0} and does not call a server.", {absl::Milliseconds(100)}};
inline constexpr Rule kLockStays{"coord.lock-stays", kLiveness, "5D", "this lab",
    "A client that can reach all servers keeps the lock until it releases it."};
inline constexpr Rule kLockPasses{"coord.lock-passes", kLiveness, "5D", "this lab",
    "A waiting client gets the lock within {0} of its release. If a holder or waiter has crashed "
    "or is disconnected, the time allowed by coord.session-ends is added.",
    {absl::Seconds(10)}};
inline constexpr Rule kLockProgress{"coord.lock-progress", kLiveness, "5D", "this lab",
    "While all servers are connected, every call on a free lock returns within {0}. So does "
    "Holder() while a client holds the lock.",
    {absl::Seconds(20)}};
inline constinit Conduct kQuietWaiter{"coord.quiet-waiter", kBudget, "5D", "this lab",
    "While another client holds the lock, a waiting client makes at most {0} calls in {1}.",
    {100, absl::Milliseconds(200)}};
inline constinit Conduct kNoHerd{"coord.no-herd", kBudget, "5D", "this lab",
    "A release wakes one client. On average, each other waiting client makes at most one extra "
    "call per {0} releases, compared with an equally long period without releases.", {2}};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kPauses, {{10, 10'000}}, Off{}},
    {kQuickWrites, {{absl::Milliseconds(2), absl::Milliseconds(2000)}}, Off{}},
    {kNoSnapshots, {}, Off{}},
    {kQuietClerk, {{1, 10'000}}, Off{}},
    {kQuietLog, {{1, 1'000}}, Off{}},
    {kWaiterEnds, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kQuietWaiter, {{1, 10'000}}, Off{}},
    {kNoHerd, {{1, 6}}, Off{"Coord5D.NoHerd"}},
};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"5A", raft_rules::kServiceCompacts},
    {"5A", raft_rules::kServiceSnapshots},
};

}  // namespace tests::coord_rules

#endif  // RAFTLAB_TESTS_COORD_RULES_H_
