// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 5. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_COORD_RULES_H_
#define RAFTLAB_TESTS_COORD_RULES_H_

#include "sim/rule.h"
#include "tests/oracles/rules.h"

namespace tests::coord_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kAnswers{"coord.answers", kLinearizability, "5A", "coord/tree.h",
    "Each answer is the answer of the given tree, after all changes up to the answer's zxid. A text "
    "has 0 to {0} bytes of any kind.", {20'000}, {},
    "The execution of an operation, and the code that builds its answer. After a restart or a snapshot, "
    "also the state that a snapshot holds. If the clerk has repeated the call, the check for "
    "duplicates."};
inline constexpr Rule kOneZxid{"coord.one-zxid", kLinearizability, "5A", "this lab",
    "Each change has its own zxid, and each write is carried out once.", {}, {},
    "The check for duplicates when a write is executed, and the numbers that the clerk sends."};
inline constexpr Rule kClientOrder{"coord.client-order", kLinearizability, "5A", "this lab",
    "The answers to one client never go back in time.", {}, {},
    "The zxid that the clerk remembers and sends, and the server's check of it before a read."};
inline constexpr Rule kWriteOrder{"coord.write-order", kLinearizability, "5A", "this lab",
    "A write or Sync knows all writes that had returned before it began. A change comes after "
    "every answer that had returned before it began.", {}, {},
    "The path of a write or a Sync through the log: the answer must wait for its entry."};
inline constexpr Rule kClerkCalls{"coord.clerk-calls", kContract, "5A", "this lab",
    "A clerk returns one answer for each operation. It calls a server, unless it knows the "
    "answer.", {}, {},
    "The clerk's Do(): its split of the operations into requests, and the joining of the answers."};
inline constexpr Rule kWriteCommitted{"coord.write-committed", kSafety, "5A", "this lab",
    "A write returns only after an entry with its unchanged text is committed.", {}, {},
    "The server's wait for its entry, and the command that it builds."};
inline constexpr Rule kProgress{"coord.progress", kLiveness, "5A", "this lab",
    "A call returns within {0} while a majority is up and connected.", {absl::Seconds(20)}, {},
    "The handler of this request: its way to the leader, and its wait for the entry or the zxid. "
    "Then the clerk's check of a reply."};
inline constexpr MainTask kLocalReads{"coord.local-reads", kBudget, "5A", "this lab",
    "Reads are answered from the local copy. The servers make less than one call for every {0} "
    "reads.", {2}, {},
    "The handler's choice between the local copy and the log."};
inline constexpr Conduct kPauses{"coord.pauses", kBudget, "5A", "this lab",
    "While one client waits and no server leads, a clerk or server calls a server at most {0} times "
    "within {1} if it makes no pause of {2} or more. Raft's calls do not count.",
    {150, absl::Seconds(1), absl::Milliseconds(1)}, {},
    "The loop over the servers: it needs a pause after each round."};
inline constexpr Conduct kQuickWrites{"coord.quick-writes", kBudget, "5A", "this lab",
    "Without faults, a write at the leader takes at most {0} on average.",
    {absl::Milliseconds(300)}, {},
    "The wake-up of the waiting request, and the clerk's pauses."};
inline constexpr Conduct kNoSnapshots{"coord.no-snapshots", kBudget, "5A", "coord/coord_server.h",
    "A server makes no snapshot if it has no limit for Raft's state.", {}, {},
    "The condition for a snapshot, after an applied entry."};

inline constexpr Rule kSessionLives{"coord.session-lives", kLinearizability, "5B", "this lab",
    "A session does not end while its clerk reaches a working server. Timeouts are {0} or longer.",
    {absl::Seconds(1)}, {},
    "The clerk's keep-alives, and their way to the leader. Then the leader's deadline for each "
    "session, which a new leader must reset."};
inline constexpr Rule kSessionTimeout{"coord.session-timeout", kSafety, "5B", "this lab",
    "Ephemeral nodes stay for at least the session's timeout after the client's last write. "
    "A new leader gives each client its full timeout.", {}, {},
    "The leader's deadline for each session: each keep-alive and each new term must renew it."};
inline constexpr Rule kSessionEnds{"coord.session-ends", kLiveness, "5B", "this lab",
    "The ephemeral nodes of a silent client are gone after {0} times the session's timeout, plus "
    "{1}.", {2, absl::Seconds(5)}, {},
    "The leader's loop that looks for silent sessions, and the execution of the entry that ends "
    "one."};
inline constexpr MainTask kEndsSessions{"coord.session-ends.never", kLiveness, "5B", "this lab",
    "Silent sessions end at all: without a fault of a server, the nodes of a crashed client are "
    "gone at most {0} later than they should be.", {absl::Seconds(30)}, {},
    "The leader's loop that looks for silent sessions, and the execution of the entry that ends "
    "one."};
inline constexpr Rule kClose{"coord.close", kSafety, "5B", "this lab",
    "A client's ephemeral nodes are gone when its Close() returns. All later answers are "
    "kSessionEnded.", {}, {},
    "The clerk's Close(), and the execution of the entry that ends a session."};
inline constexpr Rule kToldOfEnd{"coord.told-of-end", kSafety, "5B", "this lab",
    "A client that comes back after the end of its session gets kSessionEnded for writes and "
    "Syncs.", {}, {},
    "The check for an ended session when a write is executed, and the record of such sessions in a "
    "snapshot."};
inline constexpr Rule kSessionStaysEnded{
    "coord.session-stays-ended", kLinearizability, "5B", "this lab",
    "After the answer kSessionEnded, no operation of that client is carried out.", {}, {},
    "The clerk's note that its session has ended, and the server's check for an ended session."};
inline constexpr Conduct kQuietClerk{"coord.quiet-clerk", kBudget, "5B", "this lab",
    "A clerk makes at most {0} calls a second while its client calls nothing and has at most one "
    "watch.", {150}, {},
    "The loops of the clerk's own fibers: their pauses and their ends. Then the handler that they "
    "call."};
inline constexpr Conduct kQuietLog{"coord.quiet-log", kBudget, "5B", "this lab",
    "Ended sessions cause no work. While clients call nothing, and only sessions with long "
    "timeouts are left, the log grows by at most {0} entries a second.", {25}, {},
    "The leader's loop that looks for silent sessions: it must forget an ended one."};

inline constexpr Rule kEventHasWatch{"coord.event-has-watch", kLinearizability, "5C", "this lab",
    "A client hears only of changes that end one of its watches.", {}, {},
    "The setting of a watch, the choice of the watches that a change ends, and their removal."};
inline constexpr Rule kEventFirst{"coord.event-first", kLinearizability, "5C", "this lab",
    "A client hears of a watched change before any answer that shows the change.", {}, {},
    "The clerk's handling of a reply: it must deliver the events before the answers. Then the "
    "server's search for events."};
inline constexpr MainTask kSendsEvents{"coord.event-first.never", kLinearizability, "5C", "this lab",
    "Watches cause events at all: without a fault, a client that watches a new node and its "
    "parent hears of at least one of them.", {}, {},
    "The setting of a watch, the server's search for events, and the clerk's call of the client."};
inline constexpr Rule kEventSoon{"coord.event-soon", kLiveness, "5C", "this lab",
    "A client hears of a watched change within {0}, also if it calls nobody or its server has "
    "crashed.", {absl::Seconds(5)}, {},
    "The clerk's loop that asks for events, and the server's search for the changes since a watch "
    "was set."};

inline constexpr Rule kOneHolder{"coord.one-holder", kSafety, "5D", "this lab",
    "Holds() is true for at most one client. A client stops before its session can end.", {}, {},
    "Acquire(): its check that the client's node is the first. Then Holds(), and the time until "
    "which the clerk trusts its session."};
inline constexpr MainTask kQueuesClients{"coord.one-holder.never", kSafety, "5D", "this lab",
    "Acquire() waits: without a fault, the second client does not get the lock while the first one "
    "holds it.", {}, {},
    "Acquire(): it must make a node, and wait until that node is the first."};
inline constexpr Rule kHolderName{"coord.holder-name", kSafety, "5D", "this lab",
    "Holder() returns the name of the client that has held the lock during the whole call. It "
    "returns the empty name if no client has the lock or waits for it.", {}, {},
    "Holder(): its choice of the first node, and the name in that node."};
inline constexpr Rule kLockResults{"coord.lock-results", kContract, "5D", "coord/lock.h",
    "Acquire() returns false if the session has ended, and only then. After Release() or Close(), "
    "Holds() is false.", {}, {},
    "The results of Acquire(), and the note that Release() and Close() leave for Holds()."};
inline constexpr Rule kWaiterEnds{"coord.waiter-ends", kLiveness, "5D", "this lab",
    "If the session of a waiting client has ended, its Acquire() returns within {0} once the "
    "client reaches the servers and the lock is free.", {absl::Seconds(10)}, {},
    "The wait in Acquire(): it must also end with the session."};
inline constexpr Rule kHoldsAtOnce{"coord.holds-at-once", kContract, "5D", "coord/lock.h",
    "Holds() returns within {0}, and calls no server.", {absl::Milliseconds(100)}, {},
    "Holds(), and each mutex that another fiber holds during a call."};
inline constexpr Rule kLockStays{"coord.lock-stays", kLiveness, "5D", "this lab",
    "A client that reaches all servers keeps the lock until it releases the lock.", {}, {},
    "Holds(), and the time until which the clerk trusts its session: each keep-alive must renew "
    "it."};
inline constexpr Rule kLockPasses{"coord.lock-passes", kLiveness, "5D", "this lab",
    "A waiting client gets the lock within {0} after the holder has released it. If a holder or "
    "waiter has crashed or is cut off, the time of coord.session-ends is added.",
    {absl::Seconds(10)}, {},
    "The wait in Acquire(): the node that it watches, and the event that wakes it. Then Release(), "
    "which must delete the node."};
inline constexpr Rule kLockProgress{"coord.lock-progress", kLiveness, "5D", "this lab",
    "Each function of a free lock returns within {0} while all servers are connected. So does "
    "Holder() while a client holds the lock.",
    {absl::Seconds(20)}, {},
    "The loop of that function, and the condition that ends it."};
inline constexpr Conduct kQuietWaiter{"coord.quiet-waiter", kBudget, "5D", "this lab",
    "While another client keeps the lock, a waiting client makes at most {0} calls in {1}.",
    {100, absl::Milliseconds(200)}, {},
    "The wait in Acquire(): it must wait for an event, and not poll."};
inline constexpr Conduct kNoHerd{"coord.no-herd", kBudget, "5D", "this lab",
    "A release wakes one client. On average, the other waiting clients make at most one more "
    "call for every {0} releases than in an equally long time without a release.", {2}, {},
    "Acquire(): the choice of the node that a waiter watches."};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"5A", raft_rules::kServiceCompacts},
    {"5A", raft_rules::kServiceSnapshots},
};

}  // namespace tests::coord_rules

#endif  // RAFTLAB_TESTS_COORD_RULES_H_
