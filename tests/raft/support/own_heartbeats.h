// Part of Raftlab, under the MIT License (see LICENSE).
//
// A leader may send some heartbeats by an RPC of its own. A directed test cannot read them, so they
// would keep each follower from standing. This class reports such an RPC. If the run goes on, the RPC
// then shares the fate of the leader's AppendEntries, and the test can judge its own subject.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_OWN_HEARTBEATS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_OWN_HEARTBEATS_H_

#include <map>
#include <set>
#include <string>
#include <utility>

#include "labrpc/network.h"
#include "tests/raft/cluster.h"

namespace tests {

class OwnHeartbeats {
 public:
  explicit OwnHeartbeats(Cluster& cluster) : cluster_(cluster) {}

  // A request or reply leaves that the test's rule has judged.
  void Decided(const labrpc::Call& call, bool travels);
  // A request or reply of the Raft's own leaves. Returns true if it must be lost.
  bool Stops(const labrpc::Call& call);
  // The test has set a new rule.
  void ForgetFates() { open_.clear(); }

 private:
  Cluster& cluster_;
  std::string method_;                  // empty until such an RPC is found
  std::map<int, sim::Nanos> stirred_;   // each server's last request, or its last readable reply
  std::map<int, sim::Nanos> led_;       // each server's last AppendEntries
  std::set<std::pair<int, int>> open_;  // sender and receiver, if the last AppendEntries travelled
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_OWN_HEARTBEATS_H_
