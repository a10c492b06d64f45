// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3 as a test sees it: a cluster of servers (cluster.h) and their clients (kv_clients.h).

#ifndef RAFTLAB_TESTS_KVRAFT_KV_CLUSTER_H_
#define RAFTLAB_TESTS_KVRAFT_KV_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "sim/failure.h"
#include "tests/cluster/pause_budget.h"
#include "tests/harness/machines.h"
#include "tests/kvraft/kv_clients.h"
#include "tests/kvraft/raft_timer.h"
#include "tests/kvraft/rules.h"
#include "tests/kvraft/situations/kv_watch.h"
#include "tests/raft/cluster.h"

namespace tests {

// In bytes, as page 3B states.
inline constexpr int64_t kLongestWriteWithSnapshots = 500;

class KvCluster : public KvClients {
 public:
  struct Options {
    int servers = 5;
    int clients = 1;
    bool reliable = true;
    int64_t max_raft_state = 0;  // bytes; 0: the service makes no snapshots
    absl::Duration slowest_save = absl::ZeroDuration();
  };

  // Boots all servers and a clerk for each client. All can reach each other.
  KvCluster(sim::World& world, const Options& options);
  KvCluster(const KvCluster&) = delete;
  KvCluster& operator=(const KvCluster&) = delete;
  // Checks the history.
  ~KvCluster();

  Cluster& servers() { return servers_; }
  labrpc::Network& network() override { return servers_.network(); }
  sim::Choices& chance() { return servers_.chance(); }
  // Clients run on the machines after those of the servers.
  sim::NodeId NodeOf(int client) const override { return servers_.size() + client; }

  // From now on, the client's clerk reaches only these servers.
  void ConnectClient(int client, const std::vector<int>& servers) {
    servers_.ConnectClient(NodeOf(client), servers);
  }
  void ConnectClientToAll(int client) { servers_.ConnectClientToAll(NodeOf(client)); }
  // The same as servers().CutOffLeader.
  std::vector<int> CutOffLeader(std::vector<int>* majority) {
    return servers_.CutOffLeader(majority);
  }

  // Sets a function to call right after each save of a server.
  void SetSaved(std::function<void(int server)> saved) { saved_ = std::move(saved); }

  // --- Checks. ---

  // Ends a test. On some seeds, all servers restart, and a new clerk of client 0 reads all keys.
  void RestartAndReadOnSomeSeeds();
  // It covers the operations from the second one on.
  const RaftTimer& raft_timer() const { return raft_timer_; }
  // Fails the run because the operations from the second one on were too slow.
  [[noreturn]] void FailForSpeed(const sim::Rule& rule, std::string message,
                                 sim::Explanation explanation = {});
  // Checks that no saved Raft state exceeds eight times `max_raft_state`. If that is 0, checks that
  // there are no snapshots.
  void CheckLogSizes();
  // Waits for a service that makes its snapshots some time after the entries. For a test that needs them.
  void AwaitSnapshots();
  // Ends a test of snapshots. If no server has one yet, client 0 writes until the limit demands one.
  // REQUIRES: client 0 reaches a connected majority, and has no open operation.
  void CheckMakesSnapshots();
  // Checks that no server has a snapshot of more than `most` bytes.
  void CheckSnapshotSizes(int64_t most);

 private:
  void AddSharesOfTime(sim::Diagnosis* diagnosis) const;
  sim::World& world() override { return machines_.world(); }
  void BootClerk(int client) override;
  std::vector<const Cluster*> CarriedOutBy(int /*client*/) override { return {&servers_}; }

  void Begins(int client) override;
  void Returns(int client, const std::string& /*key*/) override;
  sim::Diagnosis DiagnoseLateness(const ClientWork& late, const std::string& key) override;
  sim::Diagnosis DiagnoseResults(const std::vector<ClientWork>& work) override;
  void HandleMessage(const labrpc::Call& call);
  Cluster::Options OptionsOfServers();
  void HandleEvent(int server, const std::string& event, const std::string& bytes);

  const Options options_;
  std::function<void(int)> saved_;
  CallJournal calls_;
  PauseBudget pauses_{kvraft_rules::kClerkPauses};
  RaftTimer raft_timer_;
  KvWatch situations_;
  CompactionWatch compactions_{kvraft_rules::kMakesSnapshots,
                               raft_rules::kServiceCompacts.count() * options_.max_raft_state};
  Machines machines_;
  Cluster servers_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_CLUSTER_H_
