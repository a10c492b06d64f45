// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab P as a test sees it: a cluster of Paxos servers. The servers and their faults are those of
// cluster.h. PaxosOracle checks every message, and every decision that a service receives.

#ifndef RAFTLAB_TESTS_PAXOS_PAXOS_CLUSTER_H_
#define RAFTLAB_TESTS_PAXOS_PAXOS_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/paxos_picture.h"
#include "tests/paxos/rules.h"
#include "tests/paxos/situations/slot_watch.h"
#include "tests/raft/cluster.h"

namespace tests {

class PaxosCluster {
 public:
  struct Options {
    int servers = 3;
    bool reliable = true;
    absl::Duration slowest_save = absl::ZeroDuration();  // the longest time of a save
    bool unusual_values = false;  // some values are empty, long, equal, or have any bytes
  };

  // Boots and connects all servers.
  PaxosCluster(sim::World& world, const Options& options);
  PaxosCluster(const PaxosCluster&) = delete;
  PaxosCluster& operator=(const PaxosCluster&) = delete;
  ~PaxosCluster();

  Cluster& servers() { return servers_; }
  sim::Choices& chance() { return servers_.chance(); }
  int size() const { return servers_.size(); }
  // All servers, for the functions below.
  std::vector<int> All() const;

  // --- Calls of the service. A server that is down or paused does not get them. ---

  // Returns a new value at each call. With Options::unusual_values, some are not new.
  std::string NewValue();
  // Starts the slot with a new value, and returns this value.
  std::string Start(int server, int64_t slot);
  void Start(int server, int64_t slot, const std::string& value);
  // The same with a new value, unless the server has started the slot since its last boot.
  void StartOnce(int server, int64_t slot);
  // The service needs no slot up to this one any more.
  void Done(int server, int64_t slot);
  // Returns 0 if the server gives no answer.
  int64_t Min(int server);
  // Checks that Min() of a server that is up returns at most this slot.
  void CheckKept(int server, int64_t slot, std::string_view why);
  // The same for the first slot that a service still needs.
  void CheckMin(int server);
  // Waits until Min() returns this slot on all servers. Meanwhile each server starts new slots,
  // from `next` on, because its messages tell the others what it has heard. Returns the first slot
  // that is still new.
  int64_t AwaitForgotten(int64_t slot, int64_t next);

  // --- Decisions. ---

  // The value that the server's service has received since the last boot, or null.
  const std::string* DecisionOf(int server, int64_t slot) const;
  bool HasDecided(int server, int64_t slot) const { return DecisionOf(server, slot) != nullptr; }
  // Waits until all these servers have decided the slot. Servers whose service is done with it do
  // not count. Fails the run after the rule's time.
  void AwaitDecision(int64_t slot, const std::vector<int>& servers,
                     const sim::Rule& rule = paxos_rules::kDecision) {
    AwaitDecision(slot, servers, rule.time(), rule);
  }
  // The same with a limit of the test's own.
  void AwaitDecision(int64_t slot, const std::vector<int>& servers, absl::Duration limit,
                     const sim::Rule& rule = paxos_rules::kDecision);
  // Waits until the last server gets a value chosen for this slot. Servers that do nothing fail
  // here.
  void AwaitFirstDecision(int64_t slot);
  // Checks that no server has decided the slot. `why` completes "nobody may, because ...".
  void CheckOpen(int64_t slot, std::string_view why);
  // Checks that the decision of the slot is this value. REQUIRES: the server has decided it.
  void CheckDecision(int server, int64_t slot, const std::string& value, std::string_view why);

  // An acceptor that has rejected the ballot that it had promised, in the last slot.
  std::optional<sim::Diagnosis> FindStrictAcceptor() const;

 private:
  struct SentLearn {
    int64_t traced = sim::TracedOutputs::kNone;
    sim::EventMark end;  // its reply or its failure
  };

  void HandleEvent(int server, const std::string& event, const std::string& bytes);
  void HandleMessage(const labrpc::Call& call);
  void NoteLearn(const labrpc::Call& call);
  [[noreturn]] void FailForSilence(const sim::Rule& rule, int server, int64_t slot,
                                   absl::Duration waited);
  std::vector<std::string> DescribeServers() const;

  std::map<std::pair<int, int64_t>, SentLearn> last_learns_;  // by receiver and slot
  PaxosOracle oracle_;
  PaxosPicture picture_;
  paxos_situations::SlotWatch situations_;
  std::vector<std::map<int64_t, std::string>> decisions_;  // by server, since its last boot
  std::vector<int64_t> done_;                              // by server
  std::set<std::pair<int, int64_t>> started_;              // servers and slots, since the last boot
  const bool has_unusual_values_;
  int64_t values_ = 0;
  Cluster servers_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_PAXOS_CLUSTER_H_
