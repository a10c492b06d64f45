// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab 5 (sim/world/situation.h). The files in situations/ detect most of them, and
// lock_clients.cc detects those of the lock.

#ifndef RAFTLAB_TESTS_COORD_SITUATIONS_H_
#define RAFTLAB_TESTS_COORD_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::coord_situations {

using sim::Situation;

// clang-format off
inline const Situation kWritePassedOn{"coord.write-passed-on", "5A",
    "A write arrives at a server that does not lead, while another server leads."};
inline const Situation kNoLeader{"coord.no-leader", "5A",
    "A write arrives while no server leads.", "Coord5A.NoLeader"};
inline const Situation kNewLeader{"coord.new-leader", "5A",
    "Another server begins to lead.", "", Situation::kFeature};
inline const Situation kOtherServer{"coord.other-server", "5A",
    "A clerk goes to another server in the middle of a call.", "Coord5A.NeverBack"};
inline const Situation kServerBehind{"coord.server-behind", "5A",
    "A read arrives at a server that is behind the last server of its clerk.", "Coord5A.NeverBack"};
inline const Situation kOldRead{"coord.old-read", "5A",
    "A read does not show a write that had returned before the read began.", "Coord5A.Minority"};
inline const Situation kWriteAtMinority{"coord.write-at-minority", "5A",
    "A write or Sync arrives at a server that reaches no majority.", "Coord5A.Minority"};
inline const Situation kSyncAtOldLeader{"coord.sync-at-old-leader", "5A",
    "A Sync arrives at an old leader, while a new one leads.", "Coord5A.Sync"};
inline const Situation kRetryOfCommitted{"coord.retry-of-committed", "5A",
    "A clerk retries a write that is committed already.", "Coord5A.OnceOnly", Situation::kFeature};
inline const Situation kRetryAfterRestart{"coord.retry-after-restart", "5A",
    "The retry of a committed write arrives at a server that has restarted meanwhile."};
inline const Situation kOldRequest{"coord.old-request", "5A",
    "A request arrives again after its client has begun a later call.", "Coord5A.OldRequests"};
inline const Situation kOldRequestAfterRestart{"coord.old-request-after-restart", "5A",
    "A request arrives again after its server has restarted.", "Coord5A.OldRequests"};
inline const Situation kReadAfterRestart{"coord.read-after-restart", "5A",
    "All servers have restarted, and a read arrives before any new write.", "Coord5A.OnlyReads"};
inline const Situation kBootFromSnapshot{"coord.boot-from-snapshot", "5A",
    "A server boots from a snapshot.", "Coord5A.Names", Situation::kFeature};
inline const Situation kSnapshotSent{"coord.snapshot-sent", "5A",
    "A leader sends its snapshot to another server.", "", Situation::kFeature};
inline const Situation kOtherVersion{"coord.other-version", "5A",
    "A write fails because its node has another version.", "Coord5A.Counter"};
inline const Situation kNumberAfterDelete{"coord.number-after-delete", "5A",
    "A node gets a number after a numbered node was deleted.", "Coord5A.Names"};
inline const Situation kMixedList{"coord.mixed-list", "5A",
    "A list has a read between two writes.", "Coord5A.Order"};
inline const Situation kEmptyText{"coord.empty-text", "5A",
    "A Set replaces a text by the empty text."};
inline const Situation kLargeText{"coord.large-text", "5A",
    "A node gets a text of the largest size.", "Coord5A.OldRequests"};
inline const Situation kBadPath{"coord.bad-path", "5A",
    "An operation has a path that makes no sense."};

inline const Situation kChildOfEphemeral{"coord.child-of-ephemeral", "5B",
    "A client tries to make a child of an ephemeral node.", "Coord5B.Ephemeral"};
inline const Situation kDeletedByOther{"coord.deleted-by-other", "5B",
    "A client deletes the ephemeral node of another client.", "Coord5B.MadeAgain"};
inline const Situation kOnlySignsOfLife{"coord.only-signs-of-life", "5B",
    "A session lasts although its client writes nothing for longer than the timeout.",
    "Coord5B.Alive Coord5B.CutOffServer"};
inline const Situation kLongWithoutLeader{"coord.long-without-leader", "5B",
    "A server begins to lead after a time without a leader that is longer than the timeout.",
    "Coord5B.NewLeader"};
inline const Situation kLeadsAgain{"coord.leads-again", "5B",
    "A server leads a second time, without a restart in between.", "Coord5B.LeadsAgain"};
inline const Situation kTimeout{"coord.timeout", "5B",
    "A session with ephemeral nodes ends by its timeout.", "Coord5B.Gone Coord5B.Restarts",
    Situation::kFeature};
inline const Situation kSeveralEnds{"coord.several-ends", "5B",
    "Two sessions end, and no client changes the tree in between.", "Coord5B.ManyEnds"};
inline const Situation kClose{"coord.closed", "5B",
    "A client closes a session that has ephemeral nodes.", "Coord5B.Close", Situation::kFeature};
inline const Situation kRefused{"coord.refused", "5B",
    "A client hears of the end of its session, which it has not closed.", "Coord5B.ComesBack"};
inline const Situation kWriteTooLate{"coord.write-too-late", "5B",
    "A write begins before its session ends, and is refused.", "Coord5B.LateCreate"};
inline const Situation kWriteInDoubt{"coord.write-in-doubt", "5B",
    "A write is carried out, and its session ends before the answer arrives.", "Coord5B.InDoubt"};

inline const Situation kEvent{"coord.event", "5C",
    "A client hears an event.", "Coord5C.Events Coord5C.NoGap", Situation::kFeature};
inline const Situation kAwaitedNode{"coord.awaited-node", "5C",
    "A client hears that a missing node was made.", "Coord5C.Events"};
inline const Situation kTwoWatches{"coord.two-watches", "5C",
    "A client watches both the text and the children of a node.", "Coord5C.Away"};
inline const Situation kOwnChange{"coord.own-change", "5C",
    "A list sets a watch, and then changes the watched node.", "Coord5C.Silent"};
inline const Situation kReplaced{"coord.replaced", "5C",
    "A watched node is deleted and made again before the client hears of it.", "Coord5C.Away"};
inline const Situation kEventWithoutCall{"coord.event-without-call", "5C",
    "A client hears an event while it calls nothing.", "Coord5C.Silent"};
inline const Situation kWatchMoves{"coord.watch-moves", "5C",
    "A client sets a watch at one server, and hears an event after its clerk has gone to another.",
    "Coord5C.OtherServer Coord5C.Away"};
inline const Situation kEventOfEnd{"coord.event-of-end", "5C",
    "A client hears that a node has gone with the session of another client.",
    "Coord5C.SessionEnds"};

inline const Situation kWaits{"coord.waits", "5D",
    "A client asks for the lock while another client has it.", "Coord5D.Lock Coord5D.Keeps",
    Situation::kFeature};
inline const Situation kLongQueue{"coord.long-queue", "5D",
    "A client releases the lock while ten others wait.", "Coord5D.NoHerd"};
inline const Situation kReleaseDuringAcquire{"coord.release-during-acquire", "5D",
    "A client releases the lock while the first messages of an Acquire() are under way.",
    "Coord5D.ReleaseSweep"};
inline const Situation kLockTaken{"coord.lock-taken", "5D",
    "A client gets the lock, which a running client has not released.",
    "Coord5D.CutOff Coord5D.OldLeader"};
inline const Situation kHolderCrashes{"coord.holder-crashes", "5D",
    "The holder of the lock crashes.", "Coord5D.Crash"};
inline const Situation kHolderResumes{"coord.holder-resumes", "5D",
    "A client goes on after a pause, in which another client has got its lock."};
inline const Situation kReleaseInDoubt{"coord.release-in-doubt", "5D",
    "A client releases the lock while its Holds() is false.", "Coord5D.ReleaseInDoubt"};
inline const Situation kWaiterCrashes{"coord.waiter-crashes", "5D",
    "A client crashes while it waits for the lock.", "Coord5D.WaiterDies"};
inline const Situation kWaiterRefused{"coord.waiter-refused", "5D",
    "A session ends, and its Acquire() returns false.", "Coord5D.WaiterDies"};
inline const Situation kHolderAsked{"coord.holder-asked", "5D",
    "A client asks for the name of a holder that keeps the lock during the whole call.",
    "Coord5D.Election"};
inline const Situation kRequestAtObserver{"coord.request-at-observer", "5D",
    "A clerk's request arrives at an observer.",
    "Coord5D.Observers Coord5D.NoVotes Coord5D.ObserverKeeps", Situation::kFeature};
inline const Situation kObserverFarBehind{"coord.observer-far-behind", "5D",
    "An observer reaches a server after more than a hundred entries without contact."};
// clang-format on

}  // namespace tests::coord_situations

#endif  // RAFTLAB_TESTS_COORD_SITUATIONS_H_
