// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of PA and PB, from the messages and from the calls of the services.

#ifndef RAFTLAB_TESTS_PAXOS_SITUATIONS_SLOT_WATCH_H_
#define RAFTLAB_TESTS_PAXOS_SITUATIONS_SLOT_WATCH_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "labrpc/network.h"
#include "paxos/messages.h"
#include "sim/world/world.h"

namespace tests::paxos_situations {

class SlotWatch {
 public:
  SlotWatch(sim::World& world, int servers) : world_(world), servers_(servers) {}

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call);
  void Started(sim::NodeId node, int64_t number, const std::string& value);
  void Decided(sim::NodeId node, int64_t number);
  void Done(sim::NodeId node, int64_t slot);
  // Min() has returned this slot.
  void Keeps(sim::NodeId node, int64_t min);

 private:
  using Ballot = paxos::Ballot;

  // A life is a World::incarnation.
  struct Yes {
    Ballot ballot = {};
    int life = 0;
  };
  // One server in one slot.
  struct Member {
    Yes promised;  // to a Prepare
    Yes accepted;
    Yes proposed;
    std::optional<int> decided;            // in this life
    std::optional<sim::Nanos> asked = {};  // the arrival of an unanswered request
  };
  struct Slot {
    std::map<sim::NodeId, Member> members;
    std::map<size_t, sim::NodeId> starters;              // by the hash of a value
    std::map<Ballot, size_t> named;                      // the value in a promise for the ballot
    std::map<Ballot, std::set<sim::NodeId>> acceptors;   // with the proposer
    std::map<size_t, std::set<sim::NodeId>> supporters;  // the same for a value
    std::optional<sim::Nanos> started;
    std::optional<sim::Nanos> decided;
    bool is_chosen = false;
  };
  struct Kept {
    int64_t min = 0;
    int life = 0;  // the first one with this result
  };

  void RequestLeft(const labrpc::Call& call, Slot& slot, const Ballot& ballot);
  void RequestArrived(const labrpc::Call& call, int64_t number, const Ballot& ballot);
  void PromiseArrived(const labrpc::Call& call, Slot& slot, const Ballot& ballot);
  void Accepted(const labrpc::Call& call, Slot& slot, const paxos::Proposal& proposal);

  sim::World& world_;
  const int servers_;
  std::map<int64_t, Slot> slots_;
  std::map<sim::NodeId, int64_t> done_;
  std::map<sim::NodeId, Kept> kept_;
};

}  // namespace tests::paxos_situations

#endif  // RAFTLAB_TESTS_PAXOS_SITUATIONS_SLOT_WATCH_H_
