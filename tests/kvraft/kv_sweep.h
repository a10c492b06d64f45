// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_
#define RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_

#include "tests/kvraft/kv_clients.h"
#include "tests/raft/cluster.h"

namespace tests {

// A sweep (tests/cluster/sweep.h) in which clients 0 and 1 use one key of these servers.
void SweepKey(KvClients& clients, Cluster& servers, int plays);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_
