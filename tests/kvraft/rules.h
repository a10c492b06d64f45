// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 3. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_KVRAFT_RULES_H_
#define RAFTLAB_TESTS_KVRAFT_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"
#include "tests/oracles/rules.h"

namespace tests::kvraft_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kLinearizable{"kv.linearizable", kLinearizability, "3A", "Raft paper, 8",
    "The history is linearizable: each operation appears to take effect once, between its call "
    "and its return."};
inline constexpr Rule kClerkCalls{"kv.clerk-calls", kContract, "3A", "this lab",
    "A clerk sends at least one RPC for each operation."};
inline constexpr Rule kWriteCommitted{"kv.write-committed", kSafety, "3A", "Raft paper, 8",
    "A write returns only after an entry that contains its value verbatim is committed."};
inline constexpr MainTask kUsesLog{"kv.write-committed.never", kSafety, "3A", "Raft paper, 8",
    "The service uses Raft's log: no write returns before the first entry is committed."};
inline constexpr Rule kNeedsMajority{"kv.needs-majority", kSafety, "3A", "Raft paper, 8",
    "No operation returns or takes effect while its servers lack a majority. The clerk retries "
    "indefinitely."};
inline constexpr Rule kProgress{"kv.progress", kLiveness, "3A", "this lab",
    "An operation returns within {0} while a majority is up and connected. The test fails early "
    "if the servers write over {1} MiB to disk without any operation returning.",
    {absl::Seconds(20), 4'000}};
inline constinit Rule kProgressSoon{"kv.progress-soon", kLiveness, "3A", "this lab",
    "In tests with at most one fault, a pending operation returns within {0} once all servers "
    "are connected.", {absl::Seconds(10)}};
inline constexpr Rule kAfterPartition{"kv.after-partition", kLiveness, "3A", "this lab",
    "After a partition heals, the test waits {1}. Operations that were pending in the minority "
    "then return within {0}.", {absl::Seconds(3), absl::Seconds(1)}};
inline constinit Conduct kSpeed{"kv.speed", kBudget, "3A", "this lab",
    "Without faults, an operation takes at most {0} on average. The limit of kv.single-server "
    "applies instead if it is higher.",
    {absl::Microseconds(33'333)}};
inline constinit Conduct kSingleServer{"kv.single-server", kBudget, "3A", "this lab",
    "An operation on a single server takes less than {0} on average, not counting up to {1} from "
    "the request's arrival until Raft delivers its entry.",
    {absl::Milliseconds(20), absl::Milliseconds(35)}};
inline constinit Conduct kClerkPauses{"kv.clerk-pauses", kBudget, "3A", "this lab",
    "During one operation, a clerk calls a server at most {0} times within {1} without pausing "
    "for at least {2}.", {150, absl::Seconds(1), absl::Milliseconds(1)}};
inline constinit Conduct kNoSnapshots{"kv.no-snapshots", kBudget, "3A", "this lab",
    "A service takes no snapshots if the size of Raft's state is unlimited."};

inline constinit Conduct kSnapshotSize{"kv.snapshot-size", kBudget, "3B", "this lab",
    "A snapshot does not grow with the number of operations. With one short key and two clients, "
    "it is at most {0} bytes.", {500}};
inline constexpr MainTask kDropsHistory{"kv.snapshot-size.history", kBudget, "3B", "Raft paper, 7",
    "A snapshot holds the state, not a copy of the log: it does not keep all overwritten "
    "values."};
inline constexpr MainTask kMakesSnapshots{
    "raft.service-compacts.on-writes", kBudget, "3B", "Raft paper, 7",
    "The service keeps taking snapshots: a log that is far over its size limit does not continue "
    "to grow."};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kProgressSoon, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kSpeed, {{absl::Milliseconds(2), absl::Milliseconds(100)}},
     Off{"Kv3A.Speed Kv3A.SpeedAfterFaults Kv3B.Speed"}},
    {kSingleServer,
     {{absl::Milliseconds(2), absl::Milliseconds(50)},
      {absl::Milliseconds(2), absl::Milliseconds(50)}}},
    {kClerkPauses, {{10, 10'000}}, Off{}},
    {kNoSnapshots, {}, Off{}},
    {kSnapshotSize, {{50, 2'000}}},
};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"3A", raft_rules::kElectsAlone},
    {"3A", raft_rules::kCommitsAlone},
    {"3B", raft_rules::kServiceCompacts},
    {"3B", raft_rules::kServiceSnapshots},
};

}  // namespace tests::kvraft_rules

#endif  // RAFTLAB_TESTS_KVRAFT_RULES_H_
