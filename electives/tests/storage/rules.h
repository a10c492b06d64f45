// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab S. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_STORAGE_RULES_H_
#define RAFTLAB_TESTS_STORAGE_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"

#if __has_include("tests/oracles/rules.h")  // the handouts of SA and SB have no Raft
#include "tests/oracles/rules.h"
#endif

namespace tests::storage_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kDurable{"storage.durable", kSafety, "SA", "this lab",
    "The result of Open() reflects every call made before the last successful Flush().",
    {}, Rule::kAboutSaves};
inline constexpr Rule kPrefix{"storage.prefix", kSafety, "SA", "this lab",
    "Open() returns the log as it was after some call, with no holes and no invented entries.",
    {}, Rule::kAboutSaves};
inline constexpr Rule kStable{"storage.stable", kSafety, "SA", "this lab",
    "The result of Open() is final: a later crash neither removes anything from it nor brings "
    "back a lost entry.", {}, Rule::kAboutSaves};
inline constexpr Rule kStarts{"storage.starts", kLiveness, "SA", "this lab",
    "Open() succeeds after any sequence of crashes. It may fail only if one of its own disk "
    "operations fails, or if synced bytes are damaged.", {}, Rule::kAboutSaves};
inline constexpr Rule kFlushes{"storage.flushes", kLiveness, "SA", "this lab",
    "Flush() succeeds unless the disk has reported an error since the process started.",
    {}, Rule::kAboutSaves};
inline constexpr MainTask kFewBytes{"storage.few-bytes", kBudget, "SA", "this lab",
    "After Open(), the log writes at most {0} times as many bytes as it is given, plus {1} bytes "
    "per call, plus a fixed {2} bytes.", {4, 512, 16'384}, Rule::kAboutSaves};
inline constinit Conduct kFewSyncs{"storage.few-syncs", kBudget, "SA", "this lab",
    "Appending {0} short entries and calling Flush() once takes at most {1} syncs on average.",
    {40, 6}, Rule::kAboutSaves};

inline constexpr Rule kTogether{"storage.together", kSafety, "SB", "Raft paper, Figure 2 and section 7",
    "The term and vote change together, as do a snapshot and its index. The entries start "
    "immediately after that index.", {}, Rule::kAboutSaves};
inline constexpr MainTask kKeepsVotes{"storage.durable.no-vote", kSafety, "SB", "Raft paper, Figure 2",
    "The log stores the term and vote: Open() does not return all flushed entries but no term.",
    {}, Rule::kAboutSaves};
inline constexpr MainTask kWritesChanges{"storage.few-bytes.rewrite", kBudget, "SB", "this lab",
    "Even after a term and vote are saved, Flush() writes the changes instead of rewriting most "
    "of the log.", {}, Rule::kAboutSaves};
inline constexpr Rule kAfterError{"storage.after-error", kSafety, "SB", "this lab",
    "After a disk error, Flush() and Open() succeed only if their result is durable.",
    {}, Rule::kAboutSaves};
inline constinit Conduct kFreesSpace{"storage.frees-space", kBudget, "SB", "this lab",
    "After a snapshot and a Flush(), the files total at most {0} times the size of the snapshot "
    "and the remaining entries, plus {1} bytes.", {3, 16'384}, Rule::kAboutSaves};

inline constexpr Rule kHonest{"storage.honest", kSafety, "SC", "Protocol-Aware Recovery (FAST 2018)",
    "After damage to synced bytes, Open() returns either the correct contents or an error.",
    {}, Rule::kAboutSaves};
inline constexpr MainTask kNoticesDamage{"storage.honest.never", kSafety, "SC",
    "Protocol-Aware Recovery (FAST 2018)",
    "The log detects damage: Open() reports or repairs a damaged sector in the middle of the "
    "log.",
    {}, Rule::kAboutSaves};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kFewSyncs, {{}, {1, 39}}, Off{"LogSA.FewSyncs"}},
    {kFreesSpace, {{1, 20}, {0, 1'000'000}}, Off{"LogSB.FreesSpace"}},
};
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
