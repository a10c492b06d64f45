// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: a snapshot frees the memory of the entries that it replaces. Section 7.

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/memory.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/services/later_labs.h"

namespace tests {
namespace {

constexpr int64_t kLargeCommandBytes = sim::kLargeBlockBytes + 1000;

// Commits large commands. Returns the memory of each server afterwards.
std::vector<int64_t> MemoryAfter(Cluster& cluster, int commands) {
  for (int i = 0; i < commands; ++i) {
    std::string command = cluster.NewCommand();
    command.resize(kLargeCommandBytes, 'x');
    cluster.AwaitAgreement(command, {.expected = 1, .retry = true});
  }
  SleepMillis(2000);  // followers catch up, and calls end
  std::vector<int64_t> bytes;
  for (int server = 0; server < cluster.size(); ++server) {
    bytes.push_back(cluster.Ask<int64_t>(server, "LargeBytes", false).value_or(0));
  }
  return bytes;
}

LAB_TEST(Raft2D, FreesMemory, 1, "Compaction frees memory") {
  constexpr int kCommands = 150;
  // This leaves room for buffers that grow, and for a few old entries that a Raft may keep.
  const int64_t most_growth =
      kCommands * kLargeCommandBytes * raft_rules::kFreeMemory.count() / 100;
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const std::vector<int64_t> before = MemoryAfter(cluster, 20);
  const std::vector<int64_t> after = MemoryAfter(cluster, kCommands);
  for (size_t server = 0; server < after.size(); ++server) {
    if (after[server] - before[server] <= most_growth) continue;
    cluster.Accuse(
        server, raft_rules::kFreeMemory,
        absl::StrFormat("n%d's memory use grew by more than %d KB during %d commands of "
                        "%d KB, though its service took snapshots that cover them",
                        server, most_growth / 1000, kCommands, kLargeCommandBytes / 1000),
        {.citation = "A snapshot must free its entries (section 7). No log, queue or "
                     "waiting fiber may keep them."});
  }
  WarnOfKeptEntries(cluster, kLargeCommandBytes);
}

}  // namespace
}  // namespace tests
