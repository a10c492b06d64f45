// Part of Raftlab, under the MIT License (see LICENSE).
//
// Servers of any protocol, as a test sees them. A test connects, cuts off, crashes and restarts the
// servers, and asks them questions. All of this crosses the border of sim/border.h; a test never
// touches a server's memory.
//
// A lab derives its cluster from this class, and adds its own queries and checks.

#ifndef RAFTLAB_TESTS_CLUSTER_BASIC_CLUSTER_H_
#define RAFTLAB_TESTS_CLUSTER_BASIC_CLUSTER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "labgob/labgob.h"
#include "labrpc/network.h"
#include "report/viewer/recording.h"
#include "sim/failure.h"
#include "sim/sim.h"
#include "sim/world/excuses.h"
#include "sim/world/world.h"
#include "tests/harness/machines.h"

namespace tests {

// The timeout of operations that begin while no server can answer, and wait until the test heals
// the servers.
inline constexpr absl::Duration kLongerThanAnyRun = absl::Seconds(1000);
// Bytes that a C string or a format with separators cannot carry. The first one is zero.
inline constexpr std::string_view kUnusualBytes("\0 \n\xff", 4);

// Calls sim::SleepFor with milliseconds.
inline void SleepMillis(int64_t millis) { sim::SleepFor(absl::Milliseconds(millis)); }

class BasicCluster {
 public:
  BasicCluster(const BasicCluster&) = delete;
  BasicCluster& operator=(const BasicCluster&) = delete;
  virtual ~BasicCluster();

  // Functions number the cluster's servers from 0.
  int size() const { return setup_.servers; }
  // Such as "group 100". Empty if the test has only this cluster.
  const std::string& name() const { return setup_.name; }
  // The machine of a server. Log lines and failures name a server by this number: n3 to n5, say, for
  // the servers of a second cluster.
  sim::NodeId NodeOf(int server) const { return first_node_ + server; }
  sim::World& world() const { return world_; }
  labrpc::Network& network() const { return network_; }
  // The source of the test's random choices.
  sim::Choices& chance() { return chance_; }
  // The server that is `steps` places after `server` in a ring, like MIT's (leader + 1) % n.
  int After(int server, int steps = 1) const { return (server + steps) % size(); }

  // --- Faults. ---

  // Cuts a server off from all others, or links it to all connected servers.
  void Disconnect(int server);
  void Connect(int server);
  bool connected(int server) const { return connected_[Index(server)]; }
  bool up(int server) const { return world_.up(NodeOf(server)); }
  // Cuts the server's power and disconnects it.
  void Crash(int server);
  // Boots a server from its disk. A running server crashes first. Call Connect afterwards.
  void Restart(int server);
  void RestartAndConnect(int server);

  // Cuts one direction between two servers, whatever else connects them, or mends it.
  void CutOneWay(int from, int to);
  void MendOneWay(int from, int to);
  // The same for both directions.
  void CutPair(int one, int other);
  void MendPair(int one, int other);
  // Stops a server and continues it later, like a long pause of its process. If the server had not
  // run yet, it receives the messages of the pause as soon as it runs.
  void Pause(int server);
  void Resume(int server);
  bool paused(int server) const { return paused_[Index(server)]; }
  // Crashes the server right after its k-th message (request or reply) or its k-th save from now
  // on. No later output leaves the server. A new plan replaces the old one.
  enum class CrashPoint { kMessage, kSave };
  void CrashAfter(int server, CrashPoint point, int k);
  void CancelCrash() { planned_crash_ = {}; }
  // Splits the servers into `side` and the rest. No message crosses the split until HealAll or the
  // next partition. Disconnected servers stay disconnected.
  void Partition(const std::vector<int>& side);
  // Puts each server on a random side of a partition.
  void PartitionAtRandom();
  // All servers, in a random order.
  std::vector<int> Shuffled();
  // From now on, this machine of a client reaches only these servers, in both directions.
  void ConnectClient(sim::NodeId client, const std::vector<int>& servers);
  void ConnectClientToAll(sim::NodeId client);
  // Gives the disks this longest time of a save. The labs' servers get theirs when they boot.
  virtual void SlowDownDisks(absl::Duration /*slowest_save*/) {}
  // Restores the beginning of the test, except for the time. All servers boot with empty disks and
  // are connected. The oracles start anew.
  void StartOver();
  // Ends all faults, then disconnects all servers except a random majority. Returns the size of
  // that majority.
  int HealMajority();
  // Ends all faults.
  void HealAll();

  // --- Queries. A server that is down or paused gives no answer. ---

  // Calls "Judge.METHOD" of a server. Fails the run if the method does not return at once.
  std::optional<std::string> AskAtOnce(int server, const std::string& method, std::string args);
  // The same with encoding and decoding.
  template <class Reply, class Args>
  std::optional<Reply> Ask(int server, const std::string& method, const Args& args) {
    const std::optional<std::string> answer = AskAtOnce(server, method, labgob::Encode(args));
    if (!answer.has_value()) return std::nullopt;
    absl::StatusOr<Reply> reply = labgob::Decode<Reply>(*answer);
    if (!reply.ok()) FailForBytes(server, "its answer to " + method + "()", reply.status());
    return *std::move(reply);
  }
  int64_t TotalReceivedRpcs() const;
  // The last time at which a link changed, or a server crashed, booted, paused or resumed.
  sim::Nanos calm_since() const { return calm_since_; }

  // Fails the run.
  [[noreturn]] void Fail(sim::Failure failure);
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {});
  [[noreturn]] void Fail(sim::Verdict verdict, std::string message);
  // For a message about one machine, whose events the story then tells.
  [[noreturn]] void Accuse(sim::NodeId node, const sim::Rule& rule, std::string message,
                           sim::Explanation explanation = {});
  // For a check that many tests share (sim/world/excuses.h).
  void FailUnlessExcused(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {});

 protected:
  struct Setup {
    std::string name;
    int servers = 3;
    bool reliable = true;
    absl::Duration slowest_save = absl::ZeroDuration();  // the longest time of a save
  };
  // Makes machines for the servers and for `clients` clients.
  BasicCluster(sim::World& world, const Setup& setup, int clients);
  // Uses the machines from `first_node` on.
  BasicCluster(Machines& machines, int first_node, const Setup& setup);
  // Boots and connects all servers. REQUIRES: the derived class calls this once, in its constructor.
  void SwitchOn();

  // From now on, Disconnect also cuts a server off from this client, and HealAll ends ConnectClient.
  void AddOwnClient(sim::NodeId client);
  Machines& machines() { return machines_; }

  // Starts the server's program with World::Boot.
  virtual void Boot(int server) = 0;
  // Called for each output of a server, and when a message between two servers leaves or arrives.
  virtual void HandleOutput(int server, sim::Output& output) = 0;
  virtual void HandleMessage(const labrpc::Call& call) = 0;
  // Called by StartOver while all servers are down.
  virtual void ResetOracles() = 0;
  // A table of all servers, for reports.
  virtual std::vector<std::string> DescribeServers() const = 0;

  static size_t Index(int server) { return static_cast<size_t>(server); }
  // The words before the cluster's failure messages (sim::FailureContext).
  std::string Context() const { return name().empty() ? "" : name() + ": "; }
  // "n3", or "n3 n4".
  std::string NameOf(int server) const;
  std::string NamesOf(const std::vector<int>& servers) const;
  // "paused", "connected", "cut off" or "partly cut". REQUIRES: the server is up.
  const char* DescribeLinks(int server) const;
  // For a partly cut server, such as "  reaches n1 n2". Empty for all others.
  std::string DescribeReach(int server) const;
  // Fails the run for unreadable bytes, which the given framework never writes.
  [[noreturn]] void FailForBytes(int server, std::string_view what, const absl::Status& why);

 private:
  BasicCluster(std::unique_ptr<Machines> own, const Setup& setup);
  // Crashes the server if this was the output that CrashAfter counts to.
  void CountTowardsCrash(int server, CrashPoint point);
  void UpdateLinks();
  // Disconnect and Crash, which no variation of the run leaves out.
  void CutOff(int server);
  void CutPower(int server);

  const Setup setup_;
  const sim::NodeId first_node_;
  std::unique_ptr<Machines> own_machines_;  // null if the machines are shared
  Machines& machines_;
  sim::World& world_;
  labrpc::Network& network_;
  sim::Choices& chance_;
  std::vector<bool> connected_;
  std::vector<bool> paused_;
  std::vector<int> pauses_;  // number of pauses, by server
  std::set<std::pair<int, int>> cut_one_way_;
  std::map<sim::NodeId, std::vector<int>> own_clients_;  // the servers that each may reach
  std::set<int> side_;                                   // one side of a partition
  struct PlannedCrash {
    int server = -1;  // none
    CrashPoint point = CrashPoint::kMessage;
    int left = 0;
  };
  PlannedCrash planned_crash_;
  sim::Nanos calm_since_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_BASIC_CLUSTER_H_
