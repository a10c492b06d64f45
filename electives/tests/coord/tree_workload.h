// Part of Raftlab, under the MIT License (see LICENSE).
//
// Clients that use a small tree at random.

#ifndef RAFTLAB_TESTS_COORD_TREE_WORKLOAD_H_
#define RAFTLAB_TESTS_COORD_TREE_WORKLOAD_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/time/time.h"
#include "coord/operation.h"
#include "sim/world/world.h"
#include "tests/coord/coord_cluster.h"

namespace tests {

// An operation on one of six nodes. Some of them fail.
coord::Operation RandomOperation(CoordCluster& cluster);

// Random calls of a kind that each seed draws anew: the number of clients, the lengths of lists, the
// share of reads, unusual texts, and requests that make no sense.
class Workload {
 public:
  struct Features {
    // Ephemeral nodes. Client 0 makes them at home, and its session may end.
    bool has_sessions = false;
    bool has_watches = false;
    // Tests with different names draw different workloads from the same seed.
    std::string name = {};
  };
  // REQUIRES: the object lives until CoordCluster::EndWork() has returned.
  Workload(CoordCluster& cluster, const Features& features);

  // One call, and a pause of less than `most_millis`.
  void Work(int client, uint64_t most_millis);
  // Closes the client's session, if the drawn time has come. Only one client does this.
  void MayClose(int client);
  // Up to this number of clients work in the background, from 0 on.
  void Begin(int clients, uint64_t most_millis);

 private:
  coord::Operation Draw(int client);
  coord::Operation DrawAtHome(int client);

  CoordCluster& cluster_;
  const Features features_;
  sim::Choices& chance_;
  // Each is a number of cases in 16.
  const uint64_t longer_lists_;
  const uint64_t more_reads_;
  const uint64_t nonsense_;
  const uint64_t unusual_texts_;
  const size_t longest_list_;
  absl::Time closes_at_;
};

// The timeout of client 0 for a Workload with sessions. On half of the seeds it is short.
std::map<int, absl::Duration> DrawTimeouts(sim::World& world);

struct TreeWorkload {
  bool unreliable = false;     // the network loses and delays messages
  bool crashes = false;        // a server loses its power every second, and at the end all do
  bool partitions = false;     // the servers are split at random, about once a second
  int64_t max_raft_state = 0;  // bytes; 0: no snapshots
};
// Up to five clients work for seven seconds.
void RunTreeWorkload(sim::World& world, const TreeWorkload& workload);

// Up to five clients work for ten seconds of weather that each seed draws anew (weather.h). Without
// snapshots, a text of the largest size follows.
void RunTreeSwarm(sim::World& world, int64_t max_raft_state);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_TREE_WORKLOAD_H_
