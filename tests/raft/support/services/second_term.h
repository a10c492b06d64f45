// Part of Raftlab, under the MIT License (see LICENSE).
//
// A request waits at a leader, and another leader's entry takes its index. The first server then leads
// again, and commits that entry while the request still waits. A service must not take the entry for the
// request's own, although its server leads and the index is right. LoseProposal() in crossings.h is the slow
// form of this: there the request gives up first.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_SECOND_TERM_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_SECOND_TERM_H_

#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"

namespace tests {

// Plays this several times. It demands nothing of its own: the history of the clients is the judge.
// REQUIRES: three servers, which are up and connected; `work` has the clients 0 to 2.
void OverwriteWaitingRequests(Cluster& servers, const Work& work);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_SECOND_TERM_H_
