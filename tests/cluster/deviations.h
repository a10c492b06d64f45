// Part of Raftlab, under the MIT License (see LICENSE).
//
// A deviation is one named change to a short run. It happens at a point, which is known by its machine,
// its name and its count. So the name stays valid if the run has one message more or less.
//
//   point                    deviations
//   request@Raft.PreVote     lose, hold, repeat   a held message or a copy arrives when the scenario ends
//   reply@Raft.PreVote       lose, hold
//   message, save            crash                right after this output
//   lock@server.cc:71        stop                 until the server has handled an input (sim/windows.h)
//
// Nothing here knows a protocol. sweep.h chooses the deviations.

#ifndef RAFTLAB_TESTS_CLUSTER_DEVIATIONS_H_
#define RAFTLAB_TESTS_CLUSTER_DEVIATIONS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "sim/fiber.h"
#include "sim/world/world.h"
#include "tests/cluster/basic_cluster.h"

namespace tests {

struct Deviation {
  enum class Kind : uint8_t { kStop, kLose, kHold, kRepeat, kCrash };

  // Reads the text of Text().
  static std::optional<Deviation> Read(const std::string& text);
  // Such as "lose,n1,request@Raft.RequestVote,2". It needs no quotes in a shell.
  std::string Text() const;
  // Such as "the 2nd request of n1 for Raft.RequestVote is lost".
  std::string Sentence() const;
  bool operator==(const Deviation&) const = default;

  Kind kind = Kind::kStop;
  sim::NodeId node = 0;  // of a message: its sender
  std::string point;
  uint64_t count = 1;
};

// The servers at which a run may deviate.
struct Ground {
  labrpc::Network* network = nullptr;
  sim::NodeId first = 0;
  int count = 0;
  BasicCluster* cluster = nullptr;  // null if they cannot crash

  bool Has(sim::NodeId node) const { return node >= first && node < first + count; }
};

// Applies deviations as long as it lives, and adds those that happen to World::notes. Create it in a fiber of the test.
class Deviator {
 public:
  // Gives a stopped fiber's server an input. It runs in a fiber of its own, and may wait.
  using Supply = std::function<void(int server)>;

  // Without `sees_windows`, no fiber can stop, and the run is cheaper.
  Deviator(sim::World& world, const Ground& ground, std::vector<Deviation> deviations,
           Supply supply, bool sees_windows);
  Deviator(const Deviator&) = delete;
  Deviator& operator=(const Deviator&) = delete;
  // Delivers held messages and copies, and waits for the last supply.
  ~Deviator();

  // The deviations that have not happened.
  const std::vector<Deviation>& unused() const { return unused_; }
  // All deviations that were possible after the last one that has happened.
  const std::vector<Deviation>& possible() const { return possible_; }

 private:
  // Returns true if the message does not travel now.
  bool SeeMessage(const labrpc::Call& call);
  void SeeOutput(sim::NodeId node, const sim::Output& output);
  void MayCrash(sim::NodeId node, BasicCluster::CrashPoint point);
  // Returns the kind that happens at this point, if any.
  std::optional<Deviation::Kind> Pass(Deviation at, const std::vector<Deviation::Kind>& kinds);
  void TellServers(bool reports_windows);
  void RunSupply();

  sim::World& world_;
  const Ground ground_;
  const Supply supply_;
  const bool sees_windows_;
  std::vector<Deviation> unused_;
  std::vector<Deviation> possible_;
  std::map<std::pair<sim::NodeId, std::string>, uint64_t> counts_;
  std::vector<uint64_t> held_;
  std::vector<labrpc::Call> copies_;
  std::deque<int> stopped_;  // servers that wait for their supply
  bool is_supplying_ = false;
  bool is_ending_ = false;
  sim::WaitQueue changed_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_DEVIATIONS_H_
