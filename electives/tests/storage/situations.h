// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab S. sim/world/situation.h explains the table, and situations/ detects them.

#ifndef RAFTLAB_TESTS_STORAGE_SITUATIONS_H_
#define RAFTLAB_TESTS_STORAGE_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::storage_situations {

using sim::Situation;

// clang-format off
inline const Situation kFirstStart{"storage.first-start", "SA",
    "A process starts with an empty folder.", "LogSA.Reopen"};
inline const Situation kEmptyEntry{"storage.empty-entry", "SA",
    "An entry has no bytes.", "LogSA.AnyBytes"};
inline const Situation kZeroEntry{"storage.zero-entry", "SA",
    "An entry has a sector's worth of zeros.", "LogSA.AnyBytes"};
inline const Situation kLongEntry{"storage.long-entry", "SA",
    "An entry has more than 65,536 bytes.", "LogSA.AnyBytes"};
inline const Situation kOwnBytes{"storage.own-bytes", "SA",
    "An entry is a copy of one of the log's files.", "LogSA.AnyBytes"};
inline const Situation kLargeBatch{"storage.large-batch", "SA",
    "One Flush() has 40 entries or more.", "LogSA.FewSyncs"};
inline const Situation kEmptyFlush{"storage.empty-flush", "SA",
    "A Flush() has no change before it.", "LogSA.Reopen"};
inline const Situation kCutInFlush{"storage.cut-in-flush", "SA",
    "The power fails in the middle of Flush().", "LogSA.EveryOperation"};
inline const Situation kCutInFirstOpen{"storage.cut-in-first-open", "SA",
    "The power fails in the first Open() of a log.", "LogSA.EveryOperation"};
inline const Situation kTornWrite{"storage.torn-write", "SA",
    "A power cut keeps some unsynced sectors of a file, and loses others.",
    "LogSA.TornWrite", Situation::kFeature};
inline const Situation kHole{"storage.hole", "SA",
    "A power cut loses a sector, and keeps a later one of its file.", "LogSA.TornWrite"};
inline const Situation kShortFile{"storage.short-file", "SA",
    "A power cut makes a file shorter.", "LogSA.EveryCombination"};
inline const Situation kGapOfZeros{"storage.gap-of-zeros", "SA",
    "A length survives without its bytes, and the gap has zeros.", "LogSA.EveryCombination"};
inline const Situation kGapOfGarbage{"storage.gap-of-garbage", "SA",
    "A length survives without its bytes, and the gap has garbage.", "LogSA.EveryCombination"};
inline const Situation kLostFile{"storage.lost-file", "SA",
    "A power cut undoes a Create().", "LogSA.EveryOperation"};
inline const Situation kUnflushedSurvives{"storage.unflushed-survives", "SA",
    "Open() returns a change that no Flush() has promised.", "LogSA.EveryOperation"};
inline const Situation kUnflushedIsLost{"storage.unflushed-is-lost", "SA",
    "Open() returns none of the unflushed changes.", "LogSA.EveryOperation"};
inline const Situation kAppendAfterTear{"storage.append-after-tear", "SA",
    "An entry is appended after the recovery from a torn write.", "LogSA.TornWrite"};
inline const Situation kSecondTear{"storage.second-tear", "SA",
    "A write is torn right after the recovery from a torn write.", "LogSA.OldRecords"};
inline const Situation kKilledUnsynced{"storage.killed-unsynced", "SA",
    "A process dies while the cache has unsynced changes.",
    "LogSA.KilledProcess", Situation::kFeature};
inline const Situation kCutAfterKill{"storage.cut-after-kill", "SA",
    "The power fails right after the Open() that follows a killed process.", "LogSA.KilledProcess"};

inline const Situation kVoteInSameTerm{"storage.vote-in-same-term", "SB",
    "The vote changes, and the term stays.", "LogSB.TermAndVote"};
inline const Situation kTruncatesFlushed{"storage.truncates-flushed", "SB",
    "TruncateFrom() removes flushed entries.", "LogSB.Truncation", Situation::kFeature};
inline const Situation kTruncatesUnflushed{"storage.truncates-unflushed", "SB",
    "TruncateFrom() removes only entries that are not flushed.", "LogSB.Truncation"};
inline const Situation kTruncatesAll{"storage.truncates-all", "SB",
    "TruncateFrom() removes all entries.", "LogSB.Truncation"};
inline const Situation kSnapshotKeepsEntries{"storage.snapshot-keeps-entries", "SB",
    "Entries stay behind a snapshot.", "LogSB.Snapshots", Situation::kFeature};
inline const Situation kSnapshotBeyondLog{"storage.snapshot-beyond-log", "SB",
    "A snapshot ends behind the last entry.", "LogSB.Snapshots"};
inline const Situation kEmptySnapshot{"storage.empty-snapshot", "SB",
    "A snapshot has no bytes.", "LogSB.Snapshots"};
inline const Situation kMixedFlush{"storage.mixed-flush", "SB",
    "One Flush() has an entry, a vote, a truncation and a snapshot.", "LogSB.Order"};
inline const Situation kLostRename{"storage.lost-rename", "SB",
    "A power cut undoes a Rename().", "LogSB.LostRename"};
inline const Situation kCutInRecovery{"storage.cut-in-recovery", "SB",
    "The power fails in an Open() that recovers from a loss.", "LogSB.CutInRecovery"};
inline const Situation kFailedSync{"storage.failed-sync", "SB",
    "A Sync() fails.", "ErrorSB.EveryOperation", Situation::kFeature};
inline const Situation kFailedWrite{"storage.failed-write", "SB",
    "A Write() fails after half of its bytes.", "ErrorSB.EveryOperation"};
inline const Situation kFailedRead{"storage.failed-read", "SB",
    "A Read() fails.", "ErrorSB.InRecovery"};
inline const Situation kFailedName{"storage.failed-name", "SB",
    "A Create(), Rename(), Remove() or SyncFolder() fails.", "ErrorSB.EveryOperation"};
inline const Situation kFullDisk{"storage.full-disk", "SB",
    "The disk is full.", "ErrorSB.FullDisk"};
inline const Situation kFlushAfterError{"storage.flush-after-error", "SB",
    "Flush() is called after a Flush() has failed.", "ErrorSB.EveryOperation"};
inline const Situation kKilledAfterFailedSync{"storage.killed-after-failed-sync", "SB",
    "A process dies after a failed Sync(), and the cache stays.", "ErrorSB.KilledAfterError"};

inline const Situation kFlippedBit{"storage.flipped-bit", "SC",
    "One bit of a synced sector changes.", "DamageSC.Entries", Situation::kFeature};
inline const Situation kZeroedSector{"storage.zeroed-sector", "SC",
    "A synced sector turns into zeros.", "DamageSC.Entries"};
inline const Situation kSpoiledSector{"storage.spoiled-sector", "SC",
    "A synced sector turns into garbage.", "DamageSC.Entries"};
inline const Situation kDamagedBeginning{"storage.damaged-beginning", "SC",
    "The first sector of a file is damaged.", "DamageSC.Entries"};
inline const Situation kDamagedSnapshot{"storage.damaged-snapshot", "SC",
    "A log with a snapshot is damaged.", "DamageSC.Snapshot"};
inline const Situation kDamagedAndTorn{"storage.damaged-and-torn", "SC",
    "A log has both damage and a torn write.", "DamageSC.WithTornWrite"};
inline const Situation kOpenAfterRefusal{"storage.open-after-refusal", "SC",
    "Open() is called again after it has reported damage.", "DamageSC.Entries"};
inline const Situation kCutInSave{"storage.cut-in-save", "SC",
    "The power fails in the middle of a save of Raft.", "PowerSC.AllServers", Situation::kFeature};
inline const Situation kCutInSeveralSaves{"storage.cut-in-several-saves", "SC",
    "Several servers lose power at once, each in the middle of a save."};
inline const Situation kUnconfirmedSave{"storage.unconfirmed-save", "SC",
    "A log returns a save that Raft has never seen end."};
inline const Situation kDamagedServer{"storage.damaged-server", "SC",
    "The log of a Raft server reports damage."};
// clang-format on

}  // namespace tests::storage_situations

#endif  // RAFTLAB_TESTS_STORAGE_SITUATIONS_H_
