// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab S. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_STORAGE_GUESSES_H_
#define RAFTLAB_TESTS_STORAGE_GUESSES_H_

#include "report/guess.h"

namespace tests::storage_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kOpen[] = "Open()";
inline constexpr char kFlush[] = "Flush()";

// ---- Lost or wrong data. ----

inline constexpr Guess kIgnoredError{
    {kFlush, kOpen}, "A call must not succeed after one of its operations has failed."};
inline constexpr Guess kNoRewrite{
    {kOpen}, "After a failed sync, sectors reach the disk only if they are written again."};
inline constexpr Guess kNoSyncFolder{{kOpen, kFlush},
                                     "A new name is durable only after SyncFolder()."};
inline constexpr Guess kNoSync{{kFlush, kOpen}, "Written bytes are durable only after Sync()."};
inline constexpr Guess kTornTail{
    {kOpen}, "It must remove all bytes after the last complete record, and then sync."};
inline constexpr Guess kNoChecksum{
    {kOpen, kFlush},
    "Any unsynced sector may be lost, so a checksum must cover every byte of a record."};
inline constexpr Guess kUnnoticedDamage{
    {kOpen}, "An invalid record with flushed data behind it is not a torn write."};

}  // namespace tests::storage_guesses

#endif  // RAFTLAB_TESTS_STORAGE_GUESSES_H_
