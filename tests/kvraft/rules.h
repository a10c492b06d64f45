// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 3. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_KVRAFT_RULES_H_
#define RAFTLAB_TESTS_KVRAFT_RULES_H_

#include "sim/rule.h"
#include "tests/oracles/rules.h"

namespace tests::kvraft_rules {

using sim::Conduct;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kLinearizable{"kv.linearizable", kLinearizability, "3A", "Raft paper, 8",
    "All answers fit one table that executes each operation once, between its call and its "
    "return."};
inline constexpr Rule kClerkCalls{"kv.clerk-calls", kContract, "3A", "this lab",
    "A clerk calls a server for each operation."};
inline constexpr Rule kWriteCommitted{"kv.write-committed", kSafety, "3A", "Raft paper, 8",
    "A write returns only after an entry with its unchanged text is committed."};
inline constexpr Rule kNeedsMajority{"kv.needs-majority", kSafety, "3A", "Raft paper, 8",
    "No operation returns or takes effect while its servers lack a majority. The clerk retries "
    "without a limit."};
inline constexpr Rule kProgress{"kv.progress", kLiveness, "3A", "this lab",
    "An operation returns within {0} while a majority is up and connected.", {absl::Seconds(20)}};
inline constexpr Rule kProgressSoon{"kv.progress-soon", kLiveness, "3A", "this lab",
    "In tests with a single fault or none, a waiting operation returns within {0} after all "
    "servers are connected.", {absl::Seconds(10)}};
inline constexpr Rule kAfterPartition{"kv.after-partition", kLiveness, "3A", "this lab",
    "When a partition ends, the test waits {1}. Then the waiting operations of the minority "
    "return within {0}.", {absl::Seconds(3), absl::Seconds(1)}};
inline constexpr Rule kSpeed{"kv.speed", kBudget, "3A", "this lab",
    "An operation takes at most {0} on average while nothing fails.", {absl::Microseconds(33'333)}};
inline constexpr Rule kSingleServer{"kv.single-server", kBudget, "3A", "this lab",
    "An operation on a single server takes less than {0} on average.", {absl::Milliseconds(20)}};
inline constexpr Conduct kClerkPauses{"kv.clerk-pauses", kBudget, "3A", "this lab",
    "In one operation, a clerk calls a server at most {0} times within {1} if it makes no pause "
    "of {2} or more.", {150, absl::Seconds(1), absl::Milliseconds(1)}};
inline constexpr Conduct kNoSnapshots{"kv.no-snapshots", kBudget, "3A", "this lab",
    "A service makes no snapshot if it has no limit for Raft's state."};

inline constexpr Rule kSnapshotSize{"kv.snapshot-size", kBudget, "3B", "this lab",
    "A snapshot does not grow with the number of operations. With one short key and two clients, "
    "it has at most {0} bytes.", {500}};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"3B", raft_rules::kServiceCompacts},
};

}  // namespace tests::kvraft_rules

#endif  // RAFTLAB_TESTS_KVRAFT_RULES_H_
