// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_
#define RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_

#include "tests/kvraft/kv_clients.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/faults/restarts.h"

namespace tests {

// A sweep (tests/cluster/sweep.h) in which clients 0 and 1 use one key of these servers.
void SweepKey(KvClients& clients, Cluster& servers, int plays);

// The same for the crossings (tests/raft/support/faults/crossings.h). REQUIRES: there is one server. Each text has
// `text_size` bytes or more, and the service makes snapshots unless this is 0.
void CrossOnKey(KvClients& clients, Cluster& server, size_t text_size, int plays);

// The same for tests/raft/support/services/second_term.h, with the clients 0 to 2.
void OverwriteRequestsOnKey(KvClients& clients, Cluster& servers);

// The same for tests/raft/support/services/late_results.h. Client 1 reads, so that another request's result shows.
void DelayResultsOnKey(KvClients& clients, Cluster& servers);

// The same for tests/raft/support/services/client_links.h.
void VaryLinksOnKey(KvClients& clients, Cluster& servers);

// The work for tests/raft/support/faults/restarts.h. All clients but the first append to `key` at once, and client 0 also overwrites `filler`.
// The limit of Raft's state should be at most 1000 bytes.
BusyWork BurstsOfAppends(KvClients& clients, Cluster& servers, const std::string& key,
                         const std::string& filler);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_SWEEP_H_
