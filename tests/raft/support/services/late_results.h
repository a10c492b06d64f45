// Part of Raftlab, under the MIT License (see LICENSE).
//
// The result of a request arrives just as the request times out. The test cannot know the service's
// timeout. So it stalls a fiber at each preemption point (sim/windows.h) between the delivery of the entry
// and the reply, until the server gives up on the request. The result then meets a request that has gone.
// Scenarios::StalledLeader() has the opposite order, in which the timeout comes first.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATE_RESULTS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATE_RESULTS_H_

#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"

namespace tests {

// Demands nothing during a stall. Afterwards, `work.finish` checks progress and the clients' history.
// REQUIRES: three servers, which are up and connected; `work` has the clients 0 and 1.
void DelayResultsUntilTimeout(Cluster& servers, const Work& work);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_LATE_RESULTS_H_
