// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdint>

#include "absl/strings/str_format.h"
#include "tests/batch/batch_cluster.h"
#include "tests/batch/rules.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

LAB_TEST(Batch6A, OneCommand, 10, "A single command does not wait for a full batch") {
  BatchCluster cluster(world);
  cluster.AwaitCommands(1);
}

LAB_TEST(Batch6A, Burst, 20, "The commands of a burst share entries") {
  BatchCluster cluster(world);
  cluster.AwaitCommands(1);  // a new leader may add an entry of its own
  const int64_t commands = batch_rules::kEntries.count(1);
  const int64_t entries = cluster.AwaitCommands(commands);
  if (entries > batch_rules::kEntries.count()) {
    cluster.raft().Fail(batch_rules::kEntries,
                        absl::StrFormat("%d commands took %d entries", commands, entries));
  }
}

}  // namespace
}  // namespace tests
