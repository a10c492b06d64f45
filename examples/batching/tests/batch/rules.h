// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 6. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_BATCH_RULES_H_
#define RAFTLAB_TESTS_BATCH_RULES_H_

#include "absl/time/time.h"
#include "sim/rule.h"

namespace tests::batch_rules {

using sim::Conduct;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kSameOrder{"batch.same-order", kSafety, "6A", "Raft paper, 2",
    "All servers execute the same commands in the same order, and each command at most once."};
inline constexpr Rule kExecutes{"batch.executes", kLiveness, "6A", "this lab",
    "While a leader stays in office, each connected server executes its commands within {0}.",
    {absl::Seconds(10)}};
inline constexpr Conduct kEntries{"batch.entries", kBudget, "6A", "this lab",
    "The log grows by at most {0} entries for {1} commands that arrive a millisecond apart.",
    {25, 100}};
// clang-format on

}  // namespace tests::batch_rules

#endif  // RAFTLAB_TESTS_BATCH_RULES_H_
