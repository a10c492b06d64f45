// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab S. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_STORAGE_RULES_H_
#define RAFTLAB_TESTS_STORAGE_RULES_H_

#include "sim/rule.h"

#if __has_include("tests/oracles/rules.h")  // the handouts of SA and SB have no Raft
#include "tests/oracles/rules.h"
#endif

namespace tests::storage_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kDurable{"storage.durable", kSafety, "SA", "this lab",
    "Open() returns the effect of each call before the last successful Flush().",
    {}, Rule::kAboutSaves,
    "The syncs in Flush(), and the way in which Open() reads the records."};
inline constexpr Rule kPrefix{"storage.prefix", kSafety, "SA", "this lab",
    "Open() returns the log as it was after some call. It has no hole, and no invented entry.",
    {}, Rule::kAboutSaves,
    "The checksums, and the place at which Open() stops reading."};
inline constexpr Rule kStable{"storage.stable", kSafety, "SA", "this lab",
    "The result of Open() is final. A later crash removes nothing from it, and brings no lost "
    "entry back.", {}, Rule::kAboutSaves,
    "Open(): it must remove the bytes behind the last whole record, and sync this."};
inline constexpr Rule kStarts{"storage.starts", kLiveness, "SA", "this lab",
    "Open() succeeds after any crashes. It may fail only if one of its own operations gets an "
    "error from the disk, or if synced bytes are damaged.", {}, Rule::kAboutSaves,
    "The place in Open() that returns the error."};
inline constexpr Rule kFlushes{"storage.flushes", kLiveness, "SA", "this lab",
    "Flush() succeeds, unless the disk has reported an error since the start.",
    {}, Rule::kAboutSaves,
    "The place in Flush() that returns the error."};
inline constexpr MainTask kFewBytes{"storage.few-bytes", kBudget, "SA", "this lab",
    "After Open(), a log writes at most {0} times the bytes that it gets. It may add {1} bytes for "
    "each call, and {2} bytes once.", {4, 512, 16'384}, Rule::kAboutSaves,
    "The bytes that Flush() writes: only the new ones."};
inline constexpr Conduct kFewSyncs{"storage.few-syncs", kBudget, "SA", "this lab",
    "{0} short entries and one Flush() need at most {1} syncs on average.",
    {40, 6}, Rule::kAboutSaves,
    "The syncs in Append() and Flush()."};

inline constexpr Rule kTogether{"storage.together", kSafety, "SB", "Raft paper, Figure 2 and section 7",
    "Term and vote change together. A snapshot and its index change together, and the entries "
    "begin right behind it.", {}, Rule::kAboutSaves,
    "The records for the term, the vote and the snapshot, and the order of their writes."};
inline constexpr MainTask kKeepsVotes{"storage.durable.no-vote", kSafety, "SB", "Raft paper, Figure 2",
    "The log stores term and vote at all: Open() does not return all flushed entries without any "
    "term.", {}, Rule::kAboutSaves,
    "SaveTermAndVote(), the record that Flush() writes for it, and its reading in Open()."};
inline constexpr MainTask kWritesChanges{"storage.few-bytes.rewrite", kBudget, "SB", "this lab",
    "The log stays a log when it has a vote: a Flush() writes the changes, and not most of the "
    "contents again.", {}, Rule::kAboutSaves,
    "The bytes that Flush() writes for an entry, a vote and a truncation: one record for each."};
inline constexpr Rule kAfterError{"storage.after-error", kSafety, "SB", "this lab",
    "After an error of the disk, Flush() and Open() succeed only if their result is durable.",
    {}, Rule::kAboutSaves,
    "Each operation of the disk whose result is not checked."};
inline constexpr Conduct kFreesSpace{"storage.frees-space", kBudget, "SB", "this lab",
    "After a snapshot and a Flush(), the files have at most {0} times the bytes of the snapshot and "
    "the remaining entries, and {1} bytes more.", {3, 16'384}, Rule::kAboutSaves,
    "The removal of old files or bytes after a snapshot."};

inline constexpr Rule kHonest{"storage.honest", kSafety, "SC", "Protocol-Aware Recovery (FAST 2018)",
    "After damage to synced bytes, Open() returns the right contents or an error.",
    {}, Rule::kAboutSaves,
    "Open(): a bad record with flushed data behind it is not a torn write."};
inline constexpr MainTask kNoticesDamage{"storage.honest.never", kSafety, "SC",
    "Protocol-Aware Recovery (FAST 2018)",
    "The log detects damage at all: Open() reports or repairs it in the middle of a log.",
    {}, Rule::kAboutSaves,
    "Open(): it must tell a damaged record from a torn write, and return an error for damage."};
// clang-format on

#if __has_include("tests/oracles/rules.h")
inline constexpr sim::SharedRule kShared[] = {
    {"SC", raft_rules::kAgreement}, {"SC", raft_rules::kSameEntry},
    {"SC", raft_rules::kSaveVote},  {"SC", raft_rules::kStartIndex},
    {"SC", raft_rules::kLogSize},   {"SC", raft_rules::kFewInstalls},
    {"SC", raft_rules::kOneVote},
};
#endif

}  // namespace tests::storage_rules

#endif  // RAFTLAB_TESTS_STORAGE_RULES_H_
