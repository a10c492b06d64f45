// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: restarts in the middle of schedules in which the test controls every message.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, RemovedEntriesStayRemoved, 4, "Removed entries stay removed after restart") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower restarts after it has removed entries");
  director.Retry([&] {
    const auto overwritten = director.OverwriteTail();
    if (!overwritten.has_value()) return false;
    director.LoseAll();  // the leader must not repair the log
    cluster.RestartAndConnect(overwritten->follower);
    director.CheckOverwritten(*overwritten,
                              "Then it restarted. The log is persistent state: save it before "
                              "replying, even if it gets shorter.");
    AgreeAgain(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
}

}  // namespace
}  // namespace tests
