// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab 3. sim/world/situation.h explains the table, and situations/ detects them.

#ifndef RAFTLAB_TESTS_KVRAFT_SITUATIONS_H_
#define RAFTLAB_TESTS_KVRAFT_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::kvraft_situations {

using sim::Situation;

// clang-format off
inline const Situation kMissingKey{"kv.missing-key", "3A",
    "A Get asks for a key that nobody has written.", "Kv3A.AnyValues"};
inline const Situation kAppendCreates{"kv.append-creates", "3A",
    "An Append is the first write of its key.", "Kv3A.AnyValues"};
inline const Situation kPutReplaces{"kv.put-replaces", "3A",
    "A Put replaces a value.", "Kv3A.AnyValues Kv3B.SnapshotSize"};
inline const Situation kEmptyValue{"kv.empty-value", "3A",
    "A client writes an empty value.", "Kv3A.AnyValues Kv3B.AnyValues", Situation::kFeature};
inline const Situation kEqualWrites{"kv.equal-writes", "3A",
    "A client makes the same write twice in a row, and the second one is not a retry.",
    "Kv3A.AnyValues"};
inline const Situation kAnyBytes{"kv.any-bytes", "3A",
    "A key or a value has a zero byte.", "Kv3A.AnyValues Kv3B.AnyValues"};
inline const Situation kLongValue{"kv.long-value", "3A",
    "A client writes 5,000 bytes or more.", "Kv3A.AnyValues"};
inline const Situation kRivalWrites{"kv.rival-writes", "3A",
    "Two clients write one key at the same time.", "Kv3A.UnreliableOneKey"};
inline const Situation kReadDuringWrite{"kv.read-during-write", "3A",
    "A Get and a write on the same key run concurrently.", "Kv3A.OnePartition"};
inline const Situation kClientGone{"kv.client-gone", "3A",
    "A client crashes during its operation.", "", Situation::kFeature};

inline const Situation kSingleServer{"kv.single-server", "3A",
    "A single server gets a request, so its Raft commits without a message.", "Kv3A.SingleServer"};
inline const Situation kFollowerAsked{"kv.follower-asked", "3A",
    "A request reaches a server that is not the leader.", "Kv3A.LongOutage"};
inline const Situation kManyWaiting{"kv.many-waiting", "3A",
    "Three requests wait at one server.", "Kv3A.ManyClients"};
inline const Situation kDeposedLeader{"kv.deposed-leader", "3A",
    "A request reaches a leader that has not heard of its successor.", "Kv3A.IndexComesAgain",
    Situation::kFeature};
inline const Situation kStaleRead{"kv.stale-read", "3A",
    "A Get reaches a leader that has not heard of its successor.", "Kv3A.ReadBehindAnOldEntry"};
inline const Situation kFirstRead{"kv.first-read", "3A",
    "The first request to a new leader is a Get.", "Kv3A.ReadAfterLeaderChange"};
inline const Situation kReplacedEntry{"kv.replaced-entry", "3A",
    "A leader accepts a request, and hears from its successor before the operation returns.",
    "Kv3A.IndexComesAgain"};
inline const Situation kSecondLeader{"kv.second-leader", "3A",
    "The leaders of two terms get the same operation.", "Kv3A.LastOperationReturns"};
inline const Situation kSameLeaderAgain{"kv.same-leader-again", "3A",
    "One leader gets the same operation twice."};
inline const Situation kUnheardAnswer{"kv.unheard-answer", "3A",
    "A leader's reply is lost, and the clerk retries.",
    "Kv3A.RepeatedAfterRestart"};
inline const Situation kTwiceInLog{"kv.twice-in-log", "3A",
    "Two committed entries have the same write.", "", Situation::kFeature};
inline const Situation kLongWait{"kv.long-wait", "3A",
    "An operation returns after 20 s or more.", "Kv3A.LongOutage"};
inline const Situation kLateCopy{"kv.late-copy", "3A",
    "A duplicate of a request arrives after its client has begun a later operation.",
    "Kv3A.LateDuplicates"};
inline const Situation kCopyAfterMany{"kv.copy-after-many", "3A",
    "A duplicate of a request arrives after the requests of a hundred new clerks.", "Kv3A.ManyClients"};
inline const Situation kCopyAfterRestart{"kv.copy-after-restart", "3A",
    "A duplicate of a request arrives after its server has restarted.",
    "Kv3A.RepeatedAfterRestart Kv3B.RepeatedAfterRestart"};
inline const Situation kCrashWithRequest{"kv.crash-with-request", "3A",
    "A server crashes while a request is pending.", "Kv3A.LastOperationReturns"};
inline const Situation kReplay{"kv.replay", "3A",
    "A server applies an entry again, after a restart.", "Kv3A.RepeatedAfterRestart"};

inline const Situation kSnapshot{"kv.snapshot", "3B",
    "A server saves a snapshot.", "Kv3B.SnapshotSize", Situation::kFeature};
inline const Situation kBusySnapshot{"kv.busy-snapshot", "3B",
    "A server saves a snapshot while several requests are pending.", "Kv3B.CrashAfterSnapshot"};
inline const Situation kSnapshotOfReads{"kv.snapshot-of-reads", "3B",
    "A server saves two snapshots, and no client writes in between.", "Kv3B.OnlyReads"};
inline const Situation kBootFromSnapshot{"kv.boot-from-snapshot", "3B",
    "A server restarts from a snapshot.",
    "Kv3B.CrashAfterSnapshot Kv3B.SnapshotRecover Kv3B.EachSavedState Kv3B.EachSavedStateAlone",
    Situation::kFeature};
inline const Situation kInstall{"kv.install", "3B",
    "A service installs a snapshot from another server.",
    "Kv3B.SnapshotRPC Kv3B.AnyValues Kv3B.RepeatedAfterInstall", Situation::kFeature};
inline const Situation kInstallOverRequest{"kv.install-over-request", "3B",
    "A service installs a snapshot from another server while a request is pending.",
    "Kv3B.SnapshotOverRequest"};
inline const Situation kLeaderFromInstall{"kv.leader-from-install", "3B",
    "A server installs a snapshot from another server, and then serves clients as the leader.",
    "Kv3B.AnyValues"};
inline const Situation kRetryAfterSnapshot{"kv.retry-after-snapshot", "3B",
    "A committed write is sent again to a leader that has loaded a snapshot since.",
    "Kv3B.RepeatedAfterRestart"};
// clang-format on

}  // namespace tests::kvraft_situations

#endif  // RAFTLAB_TESTS_KVRAFT_SITUATIONS_H_
