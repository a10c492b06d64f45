// Part of Raftlab, under the MIT License (see LICENSE).
//
// Steps that several tests of lab 5 share.

#ifndef RAFTLAB_TESTS_COORD_STEPS_H_
#define RAFTLAB_TESTS_COORD_STEPS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "labrpc/network.h"
#include "sim/failure.h"
#include "tests/coord/coord_cluster.h"
#include "tests/raft/wire.h"

namespace tests {

// A limit for Raft's state. A few writes reach it.
inline constexpr int64_t kSmallRaftState = 1000;

int64_t RandomMillis(CoordCluster& cluster, uint64_t most);
// The client writes until servers with kSmallRaftState have made a snapshot.
void FillLog(CoordCluster& cluster, int client);

// Keeps the requests of the service from now on. It takes the place of a filter of Network::Hold.
class OldRequests {
 public:
  explicit OldRequests(CoordCluster& cluster);
  OldRequests(const OldRequests&) = delete;
  OldRequests& operator=(const OldRequests&) = delete;
  ~OldRequests() { Stop(); }

  void Stop() { network_.Hold({}); }
  // All these requests arrive again, even at servers that have restarted.
  void Repeat();

 private:
  labrpc::Network& network_;
  std::vector<labrpc::Call> requests_;
};

// A sweep (tests/cluster/sweep.h) in which clients 0 and 1 do this work. REQUIRES: three servers.
void SweepWork(CoordCluster& cluster, const std::function<void(int client)>& work);

// Fails the run if the client's session has ended. `why` completes "..., though ...".
void CheckLives(CoordCluster& cluster, int client, const sim::Rule& rule, std::string_view why);
// Waits for a second, in which the clerk must make few calls. REQUIRES: it has no open call, and at most
// one watch.
void CheckQuiet(CoordCluster& cluster, int client);
// Waits until the client hears an event of `path`, though it calls nobody. Its watch has just ended.
void AwaitEvent(CoordCluster& cluster, int client, const std::string& path, std::string_view why,
                sim::Explanation explanation = {});

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_STEPS_H_
