// Part of Raftlab, under the MIT License (see LICENSE).
//
// Drives a cluster by hand. Between the calls of this class, all messages wait and all clocks stand.
// The steps and goals of all labs are written with it. Call it only from the judge's fiber.

#ifndef RAFTLAB_TESTS_PLAY_DRIVER_H_
#define RAFTLAB_TESTS_PLAY_DRIVER_H_

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/play/clocks.h"
#include "tests/play/grammar.h"
#include "tests/play/names.h"

namespace tests::play {

// The lab pages let a solution poll or gather its work for up to 20 ms. The rest is for the scheduler.
inline constexpr absl::Duration kReactionTime = absl::Milliseconds(30);
// Longer than any timeout that the lab pages allow.
inline constexpr absl::Duration kPatience = absl::Seconds(5);

class Driver {
 public:
  using Filter = std::function<bool(const Call&)>;
  using Predicate = std::function<bool()>;

  Driver(BasicCluster& cluster, Clocks& clocks);
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  // At a takeover: ends the faults that a test has planned. Cuts, pauses and crashes stay.
  void StopTest();

  BasicCluster& cluster() const { return cluster_; }
  labrpc::Network& network() const { return cluster_.network(); }
  const Roster& roster() const { return roster_; }

  // --- Machines and links. ---

  // Returns a misfit if the machine is down or paused.
  absl::Status CheckRuns(NodeId node) const;
  // The same for all these machines, and for the links between `node` and the others.
  absl::Status CheckReaches(NodeId node, const Nodes& others) const;
  // The partners of a goal's subject: those that the step names, or else all servers that it reaches.
  Nodes PartnersOf(const Arguments& goal) const;
  void SetLink(Link link, bool is_up);
  void Crash(NodeId server);

  // --- Messages. ---

  // The oldest call comes first. Held messages are included.
  std::vector<Call> Waiting(const Filter& filter = Any) const;
  // The same without held messages.
  std::vector<Call> Movable(const Filter& filter) const;
  // Each later call has a larger id.
  uint64_t last_call() const { return last_call_; }
  // Calls `observer` for each message that waits, and from now on for each one that leaves its sender.
  void Observe(labrpc::Network::Observer observer);

  // Returns when the receiver has reacted.
  void Deliver(const Call& message);
  void Drop(const Call& message);
  void DropAll(const Filter& filter);
  // A held message stays where it is during goals and Flow(), and survives cuts.
  void SetHeld(const Call& message, bool is_held);
  bool IsHeld(const Call& message) const { return held_.contains(message.id); }

  // --- Time. ---

  // Returns when the machines have done all that they can do without a timeout or a message.
  void Quiesce();
  // Runs only these clocks, until `is_done` or for `most`. No message moves. Returns is_done().
  bool RunClocks(const Nodes& nodes, absl::Duration most, const Predicate& is_done = Never);
  // Runs the machine's clock until it calls somebody. Returns false if it does not.
  bool Timeout(NodeId node);
  // Runs all clocks, and lets all messages travel, as in a test. Returns is_done().
  bool Flow(absl::Duration most, const Predicate& is_done = Never);
  // Calls a function that waits for the machine's answer, and so needs the machine's clock.
  void WithClock(NodeId node, const std::function<void()>& query);

  // Delivers messages, the oldest first. Runs the clocks only while there is nothing to deliver.
  struct Goal {
    Filter delivers = None;
    Filter drops = None;
    Nodes clocks;
    Predicate is_reached = Never;
  };
  // Returns false if nothing more can happen, or if the goal takes too much time or too many messages.
  bool Pursue(const Goal& goal);

 private:
  static bool Any(const Call&) { return true; }
  static bool None(const Call&) { return false; }
  static bool Never() { return false; }

  void AdoptCuts();
  void AdoptPauses();
  // Sees each message that leaves. Returns true if it must wait.
  bool Intercept(const Call& message);
  bool CanArrive(const Call& message) const;
  // Moves the messages about which a scenario has no choice. Returns false if there were none.
  bool MoveForcedMessages();
  // Runs these clocks until the first timer of theirs has fired, or for `most`.
  void Tick(const Nodes& nodes, absl::Duration most);
  void AwaitIdle();

  BasicCluster& cluster_;
  sim::World& world_;
  Clocks& clocks_;
  Roster roster_;
  std::set<Link> cuts_;  // unlike the network's links, these do not change with a crash
  std::set<uint64_t> held_;
  bool flows_ = false;
  uint64_t last_call_ = 0;
  uint64_t unanswered_ = 0;  // the request for whose reply Deliver() waits
  labrpc::Network::Observer observer_;
};

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_DRIVER_H_
