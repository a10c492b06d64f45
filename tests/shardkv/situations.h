// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab 4. sim/world/situation.h explains the table, and situations/ detects them.

#ifndef RAFTLAB_TESTS_SHARDKV_SITUATIONS_H_
#define RAFTLAB_TESTS_SHARDKV_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::shardkv_situations {

using sim::Situation;

// clang-format off
inline const Situation kRivalChanges{"control.rival-changes", "4A",
    "Two clients change the configuration at the same time.",
    "Shard4A.ConcurrentLeaveJoin Shard4B.RivalMoves"};
inline const Situation kSpareGroups{"control.spare-groups", "4A",
    "There are more groups than shards.", "Shard4A.MinimalTransfers"};
inline const Situation kRejoin{"control.rejoin", "4A",
    "A group that has left joins again.", "Shard4A.Basic"};
inline const Situation kUnbalanced{"control.unbalanced", "4A",
    "A Join or Leave finds shards that Moves have unbalanced.", "Shard4A.BalanceAfterMoves"};
inline const Situation kIdleChange{"control.idle-change", "4A",
    "A change leaves all groups and shards as they are."};
inline const Situation kControlAgain{"control.same-leader-again", "4A",
    "One leader of the controller gets the same call twice.", "Shard4A.RepeatedCalls"};
inline const Situation kControlSecondLeader{"control.second-leader", "4A",
    "Controller leaders in two terms receive the same call."};
inline const Situation kControlDeposedLeader{"control.deposed-leader", "4A",
    "A call reaches a leader of the controller that has not heard of its successor.",
    "Shard4A.StaleLeader"};
inline const Situation kControlReplacedEntry{"control.replaced-entry", "4A",
    "A leader of the controller accepts a call, and hears from its successor before the call returns.", "Shard4A.IndexComesAgain"};
inline const Situation kControlLongWait{"control.long-wait", "4A",
    "A call to the controller returns after 20 s or more.", "Shard4A.LongOutage"};
inline const Situation kControlLateCopy{"control.late-copy", "4A",
    "A duplicate of a call arrives after its client has begun a later call.", "Shard4A.LateDuplicates"};
inline const Situation kControlCopyAfterMany{"control.copy-after-many", "4A",
    "A duplicate of a call arrives after the calls of a hundred new clerks.", "Shard4A.ManyClients"};
inline const Situation kControlCopyAfterRestart{"control.copy-after-restart", "4A",
    "A duplicate of a call arrives after its server has restarted.", "Shard4A.SingleServer"};

inline const Situation kMove{"shard.move", "4B",
    "A shard with values moves to another group.", "Shard4B.JoinLeave", Situation::kFeature};
inline const Situation kComesBack{"shard.comes-back", "4B",
    "A shard returns to an earlier owner.", "Shard4B.ComesBack Shard4B.BackAndForth"};
inline const Situation kNobody{"shard.nobody", "4B",
    "A shard with values has no owner for a while, and then another group gets it.",
    "Shard4B.NobodysShards", Situation::kFeature};
inline const Situation kTwoSources{"shard.two-sources", "4B",
    "One change gives a group shards from two other groups.", "Shard4B.Challenge2Partial"};
inline const Situation kOtherSize{"shard.other-size", "4B",
    "A shard moves between groups with different numbers of servers.", "Shard4B.AnySize"};
inline const Situation kUnusualValues{"shard.unusual-values", "4B",
    "A shard moves with an empty value, or with a zero byte.", "Shard4B.AnyValues"};
inline const Situation kLargeShard{"shard.large-shard", "4B",
    "A shard moves after a hundred writes of different keys, or a write of 10,000 bytes.",
    "Shard4B.ManyKeys Shard4B.DeletedEverywhere"};
inline const Situation kIdleMove{"shard.idle-move", "4B",
    "A shard with values moves, and clients are idle for 5 s.", "Shard4B.IdleClients"};
inline const Situation kGroupBehind{"shard.group-behind", "4B",
    "A group calls ReportAdopted() for a configuration that is not the newest one any more.",
    "Shard4B.AheadOfTheOwner Shard4B.AwayForLong"};
inline const Situation kRestartInMove{"shard.restart-in-move", "4B",
    "A server of the old or the new owner restarts before the last message of a move.",
    "Shard4B.RestartInTheMiddle Shard4B.LateQuestions", Situation::kFeature};
inline const Situation kLoadedSnapshot{"shard.loaded-snapshot", "4B",
    "A server of a group loads a snapshot, from its disk or from its leader.", "Shard4B.Snapshot",
    Situation::kFeature};
inline const Situation kLateMoveMessage{"shard.late-move-message", "4B",
    "A message of a move arrives 100 ms late, or more.", "Shard4B.LateAnswer Shard4B.LateAnyway"};
inline const Situation kOldMoveMessage{"shard.old-move-message", "4B",
    "A duplicate of a request between groups arrives after a later change.",
    "Shard4B.ComesBack Shard4B.RepeatedAfterRestart"};
inline const Situation kNeverOwner{"shard.never-owner", "4B",
    "A clerk asks a group that has never had the key's shard.", "Shard4B.Rejection"};
inline const Situation kWriteAtOldOwner{"shard.write-at-old-owner", "4B",
    "The old owner accepts a write after the controller has moved the shard.",
    "Shard4B.SlowOldOwner"};
inline const Situation kWriteFollowsShard{"shard.write-follows-shard", "4B",
    "One group commits a write, and then the clerk sends the write to another group.",
    "Shard4B.OnceAcrossMoves"};
inline const Situation kArrivalDuringRetry{"shard.arrival-during-retry", "4B",
    "A group commits a write, and gains another shard before the write returns.",
    "Shard4B.OnceWhileOthersCome"};
inline const Situation kReadAcrossMove{"shard.read-across-move", "4B",
    "A Get is pending while its shard moves and the new owner accepts a write.",
    "Shard4B.GetAcrossMove"};
inline const Situation kServedWhileWaiting{"shard.served-while-waiting", "4B",
    "A group serves a client while it gets no reply from another group or the controller.",
    "Shard4B.ServedMeanwhile Shard4B.WithoutController"};
inline const Situation kDeposedLeader{"shard.deposed-leader", "4B",
    "A clerk's request reaches a group's leader that has not heard of its successor.",
    "Shard4B.DeposedLeader Shard4B.ClientLinks Shard4C.DeposedLeader"};
inline const Situation kLongWait{"shard.long-wait", "4B",
    "An operation or a transaction returns after 20 s or more.",
    "Shard4B.LongOutage Shard4C.LongOutage"};
inline const Situation kCopyAfterMany{"shard.copy-after-many", "4B",
    "A duplicate of a request arrives after the requests of a hundred new clerks.",
    "Shard4B.ManyClients"};
inline const Situation kCopyAfterRestart{"shard.copy-after-restart", "4B",
    "A duplicate of a clerk's request arrives after its server has restarted.",
    "Shard4B.RepeatedAfterRestart Shard4C.RepeatedAfterRestart"};

inline const Situation kSeveralGroups{"transaction.several-groups", "4C",
    "A transaction writes, and has keys of several groups.", "Shard4C.TwoGroups",
    Situation::kFeature};
inline const Situation kOneGroup{"transaction.one-group", "4C",
    "One group has all keys of a transaction.", "Shard4C.TwoGroups"};
inline const Situation kOwnWrite{"transaction.own-write", "4C",
    "A step reads or checks a key that an earlier step has written.", "Shard4C.AnySteps"};
inline const Situation kManySteps{"transaction.many-steps", "4C",
    "A transaction has 20 steps or more.", "Shard4C.AnySteps"};
inline const Situation kRefused{"transaction.refused", "4C",
    "A check rejects a transaction that would write.", "Shard4C.Refused", Situation::kFeature};
inline const Situation kRivalWriters{"transaction.rival-writers", "4C",
    "Two pending transactions write the same key.", "Shard4C.CrossingLocks"};
inline const Situation kSharedRead{"transaction.shared-read", "4C",
    "Two pending transactions read the same key, and neither writes it.", "Shard4C.HeldReadLock"};
inline const Situation kReaderAndWriter{"transaction.reader-and-writer", "4C",
    "A transaction only reads or checks a key, and another client writes it meanwhile.",
    "Shard4C.AllOrNothing Shard4C.UnwrittenKeys Shard4C.HeldReadLock"};
inline const Situation kWriteSkew{"transaction.write-skew", "4C",
    "Each of two pending transactions only reads a key that the other one writes.",
    "Shard4C.WriteSkew"};
inline const Situation kPlainOperation{"transaction.plain-operation", "4C",
    "A plain operation needs a key of a pending transaction.",
    "Shard4C.PlainOperations Shard4C.HalfDone", Situation::kFeature};
inline const Situation kClientGone{"transaction.client-gone", "4C",
    "A client crashes during its transaction.", "Shard4C.ClientGone Shard4C.DeadGroup Shard4C.LostAbort",
    Situation::kFeature};
inline const Situation kRestartInTransaction{"transaction.restart", "4C",
    "A server restarts while a transaction on its group is pending.",
    "Shard4C.Restart Shard4C.CrashSweepGroup Shard4C.CrashSweepCoordinator Shard4C.HeldReadLock",
    Situation::kFeature};
inline const Situation kUnheardAnswer{"transaction.unheard-answer", "4C",
    "A group's reply to a clerk is lost, and the clerk continues the transaction.",
    "Shard4C.UnheardAnswer"};
inline const Situation kLateStep{"transaction.late-step", "4C",
    "A message of a transaction arrives 100 ms late, or more.",
    "Shard4C.LateVotes Shard4C.StopAtEachStep"};
inline const Situation kCopiedStep{"transaction.copied-step", "4C",
    "A request of a transaction arrives twice.", "Shard4C.LateMessages Shard4C.DoubleRequests"};
inline const Situation kCopyAfterRefusal{"transaction.copy-after-refusal", "4C",
    "A duplicate of a request arrives after its transaction has been rejected.",
    "Shard4C.RefusalIsFinal"};

inline const Situation kKeyMoves{"transaction.key-moves", "4D",
    "The controller moves a shard of a pending transaction.",
    "Shard4D.Moves Shard4D.MoveAtEachStep", Situation::kFeature};
inline const Situation kReadKeyMoves{"transaction.read-key-moves", "4D",
    "The controller moves a key that a pending transaction only reads or checks.",
    "Shard4D.HeldReadLock"};
inline const Situation kOtherShardMoves{"transaction.other-shard-moves", "4D",
    "A group of a pending transaction loses a shard that the transaction does not need.",
    "Shard4D.DeadGroup Shard4D.MoveAtEachStep"};
inline const Situation kGroupLeaves{"transaction.group-leaves", "4D",
    "A group of a pending transaction leaves.", "Shard4D.GroupLeaves"};
inline const Situation kAsksNewOwner{"transaction.asks-new-owner", "4D",
    "A clerk sends one transaction to the old and the new owner of a key.",
    "Shard4D.UnheardAnswer"};
inline const Situation kManyYounger{"transaction.many-younger", "4D",
    "While a transaction is pending, five younger ones start that write its keys.",
    "Shard4D.Elder"};
// clang-format on

}  // namespace tests::shardkv_situations

#endif  // RAFTLAB_TESTS_SHARDKV_SITUATIONS_H_
