// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scenarios for a sweep (tests/cluster/sweep.h), for all servers that keep a log with a leader. In most
// of them, the messages of one server are held. They arrive when one of its fibers has stopped.

#ifndef RAFTLAB_TESTS_RAFT_SCENARIOS_H_
#define RAFTLAB_TESTS_RAFT_SCENARIOS_H_

#include <functional>
#include <string>

#include "labrpc/network.h"
#include "tests/cluster/sweep.h"
#include "tests/raft/cluster.h"

namespace tests {

// The operations of the clients.
struct Work {
  // Client 0 or 1 begins an operation, and reaches only this server. It does not wait for the end.
  std::function<void(int client, int server)> begin;
  // Connects the clients to all servers, and waits until their operations have returned.
  std::function<void()> finish;
};

// Lab 2: the judge asks for the state, or gives commands.
Work Questions(Cluster& cluster);
Work Commands(Cluster& cluster);

// Waits for some seconds at most. A scenario goes on even if its situation has not come.
void WaitForStep(const std::function<bool()>& has_happened, int64_t pause_millis = 5);

class Scenarios {
 public:
  // With `crashes`, a crash is among the deviations.
  Scenarios(Cluster& cluster, Work work, bool crashes);
  Scenarios(const Scenarios&) = delete;
  Scenarios& operator=(const Scenarios&) = delete;

  // New servers elect their first leader. A stopped server gets an operation. Only for lab 2.
  Scenario Election();
  // The same for a server that has led before. A majority had its entries then, and they were overwritten
  // all the same (Figure 8). Only for lab 2, with three servers.
  Scenario ReturningLeader();
  // A candidate gets the deciding vote, and then hears of a newer term. Only for lab 2, with three servers.
  Scenario OvertakenCandidate();
  // A leader gets an operation, and then hears of its successor.
  Scenario DeposedLeader();
  // A leader gets an operation, and hears no reply until it gives up.
  Scenario StalledLeader();
  // A follower misses this many commands, and then hears everything. With none, it begins an election.
  Scenario LateFollower(int commands);
  // A scenario with the test's own steps, which begins with a leader.
  Scenario AtLeader(std::string about, const std::function<void(int leader)>& play);

  // Fails the run if no server leads.
  int AwaitLeader();

 private:
  // Has the common parts of the scenarios with a server in focus.
  Scenario Around(std::string about, std::function<void()> before, std::function<void()> play);
  // Looks more often than Cluster::AwaitOneLeader. Returns -1 after some seconds.
  int FindLeader();
  // Holds the matching messages between the server in focus and the others.
  void Hold(labrpc::Network::Filter filter);
  // Delivers the held messages of the server in focus: the first ones one by one, and then all.
  void Release(int one_by_one);
  // Begins the operation of client 0, and waits until the server in focus has it.
  void BeginWork();

  Cluster& cluster_;
  const Work work_;
  const bool crashes_;
  int focus_ = 0;
  bool is_holding_ = false;
  // Since Hold(), of the server in focus:
  bool has_called_ = false;
  bool was_asked_ = false;  // by a client
  bool has_answered_ = false;
};

// The sweep of a service on a log.
void SweepService(Cluster& servers, Work work, int plays = 16);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SCENARIOS_H_
