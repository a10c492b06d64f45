// Part of Raftlab, under the MIT License (see LICENSE).
//
// Concurrent commands while messages are delayed and the partition changes every few milliseconds, so
// that the followers' logs all have different lengths. The swarms (swarm.h) have three or five
// servers, and this covers the other sizes, which later labs also use.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_UNEVEN_LOAD_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_UNEVEN_LOAD_H_

#include <initializer_list>

#include "sim/world/world.h"

namespace tests {

struct UnevenLoad {
  std::initializer_list<int> sizes;  // the seeds take turns
  bool crashes = false;
  bool snapshots = false;
};

// The oracles judge each commit. At the end, all servers must agree.
void RunUnevenLoad(sim::World& world, const UnevenLoad& load);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_UNEVEN_LOAD_H_
