// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2 permits two designs on which no service can meet the budgets of labs 3 and 4. These checks warn of them.
// Both require all servers to be up and connected.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATER_LABS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATER_LABS_H_

#include <cstdint>

#include "tests/raft/cluster.h"

namespace tests {

// Measures the time from Start() to the leader's ApplyMsg, for one command after the other.
void WarnOfSlowCommands(Cluster& cluster);

// Looks at the saved state after two snapshots in a row. REQUIRES: the last commands had this size too.
void WarnOfKeptEntries(Cluster& cluster, int64_t command_bytes);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATER_LABS_H_
