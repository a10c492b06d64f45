// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 4 (tests/shardkv/situations.h). Those of single messages are found at
// once, and all others at the end of the run (course.h).

#ifndef RAFTLAB_TESTS_SHARDKV_SITUATIONS_SHARD_WATCH_H_
#define RAFTLAB_TESTS_SHARDKV_SITUATIONS_SHARD_WATCH_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "shardkv/config.h"
#include "shardkv/transaction.h"
#include "sim/world/world.h"
#include "tests/kvraft/situations/request_watch.h"
#include "tests/shardkv/situations/course.h"
#include "tests/shardkv/situations/group_history.h"

namespace tests {

class ShardWatch {
 public:
  // `changes` has each Join, Leave and Move from its beginning on. All arguments outlive the watch.
  ShardWatch(sim::World& world, const GroupHistory& history, const std::vector<ClientWork>& changes)
      : world_(world), history_(history), changes_(changes) {}

  // Call this before the party's servers boot.
  void AddServers(Party party, sim::NodeId first, int count);
  void Boots(sim::NodeId server);

  // A call to the controller begins or returns.
  void ControlBegins(sim::NodeId client);
  void ControlReturns(sim::NodeId client);
  // Events of the groups' clients. A plain operation is one step.
  void BootsClerk(sim::NodeId client);
  void Begins(sim::NodeId client, std::vector<shardkv::Step> steps, bool is_transaction);
  void Returns(sim::NodeId client, bool is_refused);

  // Takes every message of the run.
  void Observe(const labrpc::Call& call);
  // REQUIRES: `configs` has all configurations, and the oracles have accepted them.
  void End(const std::vector<shardkv::Config>& configs) const;

 private:
  struct Client {
    std::vector<size_t> work;      // places in work_
    bool has_open_answer = false;  // a group's answer has left, and has not arrived
  };

  void ObserveClerk(const labrpc::Call& call, Client& client, Party group);
  void ObserveGroup(const labrpc::Call& call, Party from, Party to);
  void ObserveCopy(const labrpc::Call& call, bool is_between_groups);
  // True if the message arrives now, long after it has left.
  bool IsLate(const labrpc::Call& call);

  sim::World& world_;
  const GroupHistory& history_;
  const std::vector<ClientWork>& changes_;
  std::map<Party, RequestWatch> requests_;
  std::vector<Course::Work> work_;
  std::map<sim::NodeId, Client> clients_;
  bool has_transactions_ = false;
  std::map<uint64_t, sim::Nanos> replies_;  // on their way, by call
  // The first call of a group to another party since that party's last answer.
  std::map<std::pair<Party, Party>, sim::Nanos> unanswered_since_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SITUATIONS_SHARD_WATCH_H_
