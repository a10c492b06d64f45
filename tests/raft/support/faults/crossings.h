// Part of Raftlab, under the MIT License (see LICENSE).
//
// Many bugs need two rare things at once. These sweeps cross them on purpose, for all servers that keep a
// log with a leader. They demand nothing of their own: the oracles and the clients' history judge.
//
//   each window (sim/windows.h)   with each kind of input that waits for its server, and then a restart
//   each kind of old request      after a snapshot, a restart and an election
//   a lost proposal of a service  with a second term of office of the same server
//
// The situations "pair.*" count the pairs that a run reaches.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CROSSINGS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CROSSINGS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "tests/cluster/sweep.h"
#include "tests/raft/cluster.h"
#include "tests/raft/scenarios.h"

namespace tests {

class Crossings {
 public:
  // The events that the stage allows.
  struct Options {
    bool crashes = false;
    bool snapshots = false;
    int lag = 0;  // as in snapshot_lag.h
  };

  // REQUIRES: the cluster has three servers, or it has one and a service.
  Crossings(Cluster& cluster, Work work, const Options& options);
  Crossings(const Crossings&) = delete;
  Crossings& operator=(const Crossings&) = delete;
  ~Crossings() { cluster_.network().Hold({}); }

  // Crosses both kinds of pairs. Each scenario is played up to `plays` times with a stopped fiber.
  void Run(int plays);

 private:
  // Held messages of one method, in one direction. Without any, it is an operation of a client.
  using Kind = std::vector<labrpc::Call>;

  // Each of these lets inputs of several kinds wait for the server in focus.
  void BackUpAtVoter();
  void BackUpAtLeader();
  void BackUpAtLaggard();

  Scenario ScenarioOf(std::string about, std::function<void()> back_up);
  void SortBacklog(bool with_operation);
  // Delivers the next kind of input. `is_in_window` says that a fiber of the server has stopped.
  void DeliverNextKind(bool is_in_window);
  void EndPlay();
  bool HasHeldRequest(int from) const;

  void CrossOldRequests();
  void Remember(const labrpc::Call& request);
  void RepeatOldRequests(int event);
  void Operate(int times);

  Cluster& cluster_;
  const Work work_;
  const Options options_;
  Scenarios scenarios_;
  labrpc::Network::Filter holds_;
  int focus_ = 0;
  int clients_ = 0;  // that have begun an operation in this play
  std::deque<Kind> backlog_;
  std::vector<labrpc::Call> old_requests_;  // in the order of sending
};

// Ends a test of 2D with new servers. A copy of the first AppendEntries, whose prevLogIndex is 0,
// reaches a follower whose log is empty after a snapshot. Then the next entries arrive.
// REQUIRES: three servers, whose service makes snapshots.
void CrossFirstEntries(Cluster& cluster);

// Lets a client that reaches only these servers commit an entry, and waits for it.
using WriteAt = std::function<void(const std::vector<int>& servers)>;

// Leaves `server` with one other server, whose log is shorter. So a Raft must elect `server`. The
// third server stays down, and its number is returned. REQUIRES: three servers, which are up.
int ForceLeader(Cluster& servers, int server, const WriteAt& write);

// The leader loses its followers, and `propose` lets its service propose an entry. Another leader
// overwrites that entry. Then the first server leads again, with all its memory, so its service must
// not take the lost proposal for done. Ends like ForceLeader(), and has the same requirement.
int LoseProposal(Cluster& servers, const std::function<void(int leader)>& propose,
                 const WriteAt& write);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CROSSINGS_H_
