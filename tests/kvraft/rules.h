// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 3. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_KVRAFT_RULES_H_
#define RAFTLAB_TESTS_KVRAFT_RULES_H_

#include "sim/rule.h"
#include "tests/oracles/rules.h"

namespace tests::kvraft_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kLinearizable{"kv.linearizable", kLinearizability, "3A", "Raft paper, 8",
    "All answers fit one table that executes each operation once, between its call and its "
    "return.", {}, {},
    "The execution of a command, with its check for duplicates. Then the way from an applied entry "
    "to the waiting request, and the clerk's numbers. After a restart or a snapshot, also the "
    "code that saves and restores the data and the duplicate table."};
inline constexpr Rule kClerkCalls{"kv.clerk-calls", kContract, "3A", "this lab",
    "A clerk calls a server for each operation.", {}, {},
    "The clerk's function for this operation, before its first call."};
inline constexpr Rule kWriteCommitted{"kv.write-committed", kSafety, "3A", "Raft paper, 8",
    "A write returns only after an entry with its unchanged text is committed.", {}, {},
    "The server's wait for its entry: another command may be at that index. Then the command that "
    "it builds, and the clerk's check of a reply."};
inline constexpr MainTask kUsesLog{"kv.write-committed.never", kSafety, "3A", "Raft paper, 8",
    "The service uses Raft's log: no write returns before any entry at all is committed.", {}, {},
    "The server's handler of a write: it must give a command to Raft::Start(), and wait until that "
    "entry is applied."};
inline constexpr Rule kNeedsMajority{"kv.needs-majority", kSafety, "3A", "Raft paper, 8",
    "No operation returns or takes effect while its servers lack a majority. The clerk retries "
    "without a limit.", {}, {},
    "The server's wait for its entry, and its answer if that wait fails. Then the clerk's check of "
    "a reply."};
inline constexpr Rule kProgress{"kv.progress", kLiveness, "3A", "this lab",
    "An operation returns within {0} while a majority is up and connected. The tests stop waiting "
    "if the servers save {1} MiB meanwhile, and no operation returns.", {absl::Seconds(20), 4'000}, {},
    "The way from an applied entry to the waiting request, and the handler's check of "
    "Raft::Start(). Then the clerk's check of a reply."};
inline constexpr Rule kProgressSoon{"kv.progress-soon", kLiveness, "3A", "this lab",
    "In tests with a single fault or none, a waiting operation returns within {0} after all "
    "servers are connected.", {absl::Seconds(10)}, {},
    "The server's wait for an entry: it must also end if the entry is lost. Then the clerk's loop."};
inline constexpr Rule kAfterPartition{"kv.after-partition", kLiveness, "3A", "this lab",
    "When a partition ends, the test waits {1}. Then the waiting operations of the minority "
    "return within {0}.", {absl::Seconds(3), absl::Seconds(1)}, {},
    "The server's wait for an entry: it must also end if the entry is lost. Then the clerk's loop."};
inline constexpr Conduct kSpeed{"kv.speed", kBudget, "3A", "this lab",
    "An operation takes at most {0} on average while nothing fails. The limit of kv.single-server "
    "applies instead if it is higher.",
    {absl::Microseconds(33'333)}, {},
    "The clerk's pauses, and the server that it tries first. Then the wake-up of the waiting "
    "request."};
inline constexpr Conduct kSingleServer{"kv.single-server", kBudget, "3A", "this lab",
    "An operation on a single server takes less than {0} on average, not counting up to {1} from "
    "the request's arrival until Raft delivers its entry.",
    {absl::Milliseconds(20), absl::Milliseconds(35)}, {},
    "The wake-up of the waiting request: its entry may be applied before the handler waits."};
inline constexpr Conduct kClerkPauses{"kv.clerk-pauses", kBudget, "3A", "this lab",
    "In one operation, a clerk calls a server at most {0} times within {1} if it makes no pause "
    "of {2} or more.", {150, absl::Seconds(1), absl::Milliseconds(1)}, {},
    "The clerk's loop over the servers: it needs a pause after each round."};
inline constexpr Conduct kNoSnapshots{"kv.no-snapshots", kBudget, "3A", "this lab",
    "A service makes no snapshot if it has no limit for Raft's state.", {}, {},
    "The service's condition for Raft::Snapshot(): a limit of 0 means never."};

inline constexpr Conduct kSnapshotSize{"kv.snapshot-size", kBudget, "3B", "this lab",
    "A snapshot does not grow with the number of operations. With one short key and two clients, "
    "it has at most {0} bytes.", {500}, {},
    "The state that the service gives to Raft::Snapshot(), and the data that each command adds to "
    "it."};
inline constexpr MainTask kDropsHistory{"kv.snapshot-size.history", kBudget, "3B", "Raft paper, 7",
    "A snapshot holds the state, not a copy of the log: it does not keep all overwritten "
    "values.", {}, {},
    "The state that the service gives to Raft::Snapshot(): the current values and the data to "
    "detect duplicates, but no list of commands."};
inline constexpr MainTask kMakesSnapshots{
    "raft.service-compacts.on-writes", kBudget, "3B", "Raft paper, 7",
    "The service makes snapshots again and again: a log that is far beyond its limit does not just "
    "keep growing.", {}, {},
    "The service's step that applies an entry: it must call Snapshot() when state_size() nears the "
    "limit."};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"3A", raft_rules::kElectsAlone},
    {"3A", raft_rules::kCommitsAlone},
    {"3B", raft_rules::kServiceCompacts},
    {"3B", raft_rules::kServiceSnapshots},
};

}  // namespace tests::kvraft_rules

#endif  // RAFTLAB_TESTS_KVRAFT_RULES_H_
