// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of requests to a service on one Raft cluster. Labs 3 and 4 have such
// services. The watch reads no message: the sender of AppendEntries leads, until it asks for votes,
// restarts, or hears from a later leader.

#ifndef RAFTLAB_TESTS_KVRAFT_SITUATIONS_REQUEST_WATCH_H_
#define RAFTLAB_TESTS_KVRAFT_SITUATIONS_REQUEST_WATCH_H_

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "labrpc/network.h"
#include "sim/border.h"
#include "sim/world/situation.h"

namespace tests {

class RequestWatch {
 public:
  // The rows of a lab's table, if it has them. tests/kvraft/situations.h has all sentences.
  struct Rows {
    const sim::Situation* single_server = nullptr;
    const sim::Situation* follower_asked = nullptr;
    const sim::Situation* deposed_leader = nullptr;
    const sim::Situation* replaced_entry = nullptr;
    const sim::Situation* second_leader = nullptr;
    const sim::Situation* same_leader_again = nullptr;
    const sim::Situation* unheard_answer = nullptr;
    const sim::Situation* long_wait = nullptr;
    const sim::Situation* late_copy = nullptr;
    const sim::Situation* copy_after_many = nullptr;
    const sim::Situation* copy_after_restart = nullptr;
  };
  RequestWatch(const Rows& rows, sim::NodeId first_server, int servers);

  void Booted(sim::NodeId server, sim::Nanos now);
  // An operation of the clerk on this machine begins or returns.
  void Begins(sim::NodeId client, sim::Nanos now) { operations_[client] = {.began_at = now}; }
  void Returns(sim::NodeId client, sim::Nanos now);
  // Takes any message. Ignores clerks without a Begins, and calls to other clusters.
  void Observe(const labrpc::Call& call, sim::Nanos now);

  bool Has(sim::NodeId node) const {
    return node >= first_ && node - first_ < std::ssize(servers_);
  }
  // Leaders are numbered from 1 on. A server that does not lead has 0.
  int64_t ReignOf(sim::NodeId server) const { return servers_[Index(server)].reign; }
  bool IsDeposed(sim::NodeId server) const {
    return ReignOf(server) > 0 && ReignOf(server) < reigns_;
  }
  sim::Nanos BootOf(sim::NodeId server) const { return servers_[Index(server)].booted_at; }

 private:
  struct Server {
    int64_t reign = 0;
    sim::Nanos booted_at = 0;
  };
  struct Operation {
    sim::Nanos began_at = 0;
    int64_t reign = 0;             // of the last leader that got it
    bool has_open_answer = false;  // a leader's answer has left, and has not arrived
  };

  size_t Index(sim::NodeId server) const { return static_cast<size_t>(server - first_); }
  void ObserveRaft(const labrpc::Call& call);
  void ObserveCopy(const labrpc::Call& call);
  void ObserveArrival(const labrpc::Call& call, Operation& operation);

  const Rows rows_;
  const sim::NodeId first_;
  std::vector<Server> servers_;
  int64_t reigns_ = 0;
  std::map<sim::NodeId, Operation> operations_;  // open ones, by client
  std::map<sim::NodeId, sim::Nanos> last_begins_;
  std::set<std::pair<sim::NodeId, int>> clerks_;  // machine and life
  std::vector<sim::Nanos> first_calls_;           // of each clerk, in order
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_SITUATIONS_REQUEST_WATCH_H_
