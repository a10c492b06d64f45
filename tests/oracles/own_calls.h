// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft may have RPCs of its own, but they cannot replace AppendEntries: the oracles cannot read them,
// and directed tests cannot steer them. This class notices such a design, so that the report names it
// and accuses no rule of the paper.

#ifndef RAFTLAB_TESTS_ORACLES_OWN_CALLS_H_
#define RAFTLAB_TESTS_ORACLES_OWN_CALLS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "labrpc/network.h"
#include "tests/oracles/servers.h"

namespace tests {

class OwnCalls {
 public:
  explicit OwnCalls(const Servers& servers) : sent_(servers), received_(servers) {}

  // An own call leaves or arrives. Its sender has won `term`, and has shown no newer term.
  void Left(const labrpc::Call& call, int64_t term);
  void Arrived(const labrpc::Call& call, int64_t term);
  // AppendEntries or InstallSnapshot leaves the leader.
  void Led(sim::NodeId leader) { sent_[leader].reset(); }

  // The server says that it leads `term`. Fails the run if it has made only its own calls for long.
  void CheckHeartbeats(sim::NodeId leader, int64_t term) const;
  // The follower applies an index that no AppendEntries has committed. Fails the run if an own call
  // of its leader in `term` may have done so. Returns true if this is excused.
  bool CheckCommit(sim::NodeId follower, int64_t term, int64_t index) const;

 private:
  // Own calls of a leader in one term.
  struct Calls {
    sim::NodeId leader = 0;
    int64_t term = 0;
    std::string method;  // of the last one
    sim::Nanos first = 0;
    sim::Nanos last = 0;
  };

  PerServer<std::optional<Calls>> sent_;      // since the leader's last RPC of the paper
  PerServer<std::optional<Calls>> received_;  // only the last call
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_OWN_CALLS_H_
