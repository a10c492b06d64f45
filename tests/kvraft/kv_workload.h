// Part of Raftlab, under the MIT License (see LICENSE).
//
// Clients that work during faults: MIT's GenericTest, the basis of most tests in labs 3A and 3B.

#ifndef RAFTLAB_TESTS_KVRAFT_KV_WORKLOAD_H_
#define RAFTLAB_TESTS_KVRAFT_KV_WORKLOAD_H_

#include <cstdint>

#include "absl/time/time.h"
#include "sim/world/world.h"
#include "tests/kvraft/kv_clients.h"

namespace tests {

struct KvWorkload {
  int clients = 1;  // about; the seed draws the number, and their operations (kv_mix.h)
  int servers = 5;
  bool unreliable = false;     // the network loses and delays messages
  bool crashes = false;        // all servers crash at the end of each round
  bool partitions = false;     // the servers are split at random, about once a second
  bool shared_keys = false;    // clients work on each other's keys
  int64_t max_raft_state = 0;  // bytes; 0: no snapshots
};

// Runs three rounds of five seconds. In each round, new clerks read and write. Then the faults
// end, and every operation must return.
void RunKvWorkload(sim::World& world, const KvWorkload& workload);

// Clients with shared keys, for fifteen seconds of weather that each seed draws anew (weather.h).
void RunKvSwarm(sim::World& world, int64_t max_raft_state);

// Each server in turn is stale for as long as the clients work (lasting_faults.h). With snapshots, the
// other servers must also keep their logs small under each kind of load (log_load.h).
void RunKvStaleServers(sim::World& world, bool has_snapshots);

// Runs a thousand Appends of one client, one after the other. On average, each may take a third of
// a heartbeat.
void RunKvSpeed(sim::World& world, int64_t max_raft_state);

// A single server restarts. It leads again, so it takes copies of all its old requests.
void RunRepeatedAfterRestart(sim::World& world, int64_t max_raft_state);

// Restarts all servers, and connects them a second later. Meanwhile each server refuses each request
// at once, so a clerk without pauses breaks its budget.
void EndOutage(Cluster& servers);

// The network copies a write of each of the first clients. The other clients get new clerks in
// waves, and each clerk writes once. So hundreds of clerks write before the copies arrive.
inline constexpr int kManyClients = 40;
inline constexpr int kCopiedClients = 10;
inline constexpr int kWavesOfClerks = 10;
// The keys are in one shard.
void RunManyClients(KvClients& clients, labrpc::Network& network);

// Writes values that are empty or repeat. They and their key have kUnusualBytes. REQUIRES: two clients.
void RunAnyValues(KvClients& clients);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_WORKLOAD_H_
