// Part of Raftlab, under the MIT License (see LICENSE).
//
// Many tests use a cluster of one server, because it is fast and always has the same leader. A Raft that
// needs a second server would fail them all. Instead, they charge it one rule of the stage that teaches
// this case, and check their own subject on a larger cluster (tests/harness/prerequisite.h).

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_ONE_SERVER_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_ONE_SERVER_H_

#include <functional>

#include "sim/rule.h"
#include "sim/world/world.h"
#include "tests/raft/cluster.h"

namespace tests {

// True if the solution supports a cluster of one, or if the test's own stage teaches what it lacks.
// Otherwise reports the violated rule, and returns false if the run may go on.
bool MayUseOneServer();

// The size to use for a cluster that should have `wanted` servers.
inline int SupportedSize(int wanted) { return wanted == 1 && !MayUseOneServer() ? 3 : wanted; }

// --- The trial. ---

// Boots a cluster of this size, and calls EndOneServerTrial().
using OneServerTrial = std::function<void(sim::World& world, int servers)>;

// Waits for a leader, calls `submit`, and waits for an applied command. `submit` must not wait for that.
[[noreturn]] void EndOneServerTrial(Cluster& cluster,
                                    const std::function<void(int leader)>& submit);

// Returns the rule that the solution violates with one server, but not with three; or else null.
const sim::Rule* TryOneServer(const OneServerTrial& trial);
// The same for a Raft without a service.
const sim::Rule* TryOneRaft(bool steady);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_ONE_SERVER_H_
