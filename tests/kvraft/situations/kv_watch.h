// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 3 (tests/kvraft/situations.h).

#ifndef RAFTLAB_TESTS_KVRAFT_SITUATIONS_KV_WATCH_H_
#define RAFTLAB_TESTS_KVRAFT_SITUATIONS_KV_WATCH_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "linearizability/kv_model.h"
#include "raft/apply.h"
#include "sim/world/world.h"
#include "tests/kvraft/situations/request_watch.h"

namespace tests {

class KvWatch {
 public:
  // The servers are on the first machines.
  KvWatch(sim::World& world, int servers);

  // --- Events of the servers. ---

  void Boots(sim::NodeId server);
  void Saves(sim::NodeId server);
  void Applies(sim::NodeId server, const raft::ApplyMsg& step);

  // --- Events of the clients. ---

  void BootsClerk(sim::NodeId client);
  void Begins(sim::NodeId client, const linearizability::KvInput& input);
  void Returns(sim::NodeId client);

  // Takes every message of the run.
  void Observe(const labrpc::Call& call);

 private:
  struct Server {
    int64_t applied = 0;  // the largest index in all its lives
    size_t state_size = 0;
    int64_t writes_at_snapshot = -1;
    // The rest belongs to its present life.
    std::set<sim::NodeId> waiting = {};  // clients with a request that has no answer yet
    sim::Nanos loaded_at = 0;            // its last snapshot from the disk or from Raft
    bool has_install = false;
  };
  struct Client {
    linearizability::KvInput last;
    bool is_open = false;
    sim::Nanos committed_at = sim::kNever;  // of `last`, if that is a write with a unique text
  };

  void SeeValues(const linearizability::KvInput& input, const linearizability::KvInput& before);
  void SeeNewEntry(const std::string& command);
  void SeeArrival(const labrpc::Call& call);
  Server& ServerOf(sim::NodeId node) { return servers_[static_cast<size_t>(node)]; }

  sim::World& world_;
  RequestWatch requests_;
  std::vector<Server> servers_;
  std::map<sim::NodeId, Client> clients_;
  std::set<std::string> written_keys_;
  int64_t writes_ = 0;
  int64_t committed_ = 0;
  int64_t asked_reign_ = 0;  // the latest leader that has got a request
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_SITUATIONS_KV_WATCH_H_
