// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the ballots and slots of each server into the picture of a run (viewer/facts.h). It shows
// only what messages and services have told the judge. A proposer may ask its own acceptor without
// a message, so that acceptor may be ahead of its panel. Does nothing if the run is not recorded.

#ifndef RAFTLAB_TESTS_PAXOS_PAXOS_PICTURE_H_
#define RAFTLAB_TESTS_PAXOS_PAXOS_PICTURE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "labrpc/network.h"
#include "paxos/log_messages.h"
#include "paxos/messages.h"
#include "sim/world/world.h"

namespace tests {

class PaxosPicture {
 public:
  explicit PaxosPicture(sim::World& world);

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call);
  // The server's service has received the value of this slot.
  void Decided(sim::NodeId node, int64_t slot, const paxos::Command& value);
  // The server's service has called Done().
  void Done(sim::NodeId node, int64_t slot);
  // The server's Min() has returned this slot.
  void Keeps(sim::NodeId node, int64_t slot);
  // Notices boots and silent leaders. All other functions do this, too.
  void Refresh();

 private:
  // The highest ballot that an acceptor has shown. After a boot, its next reply counts even if the
  // ballot is lower: the server may have lost its promise.
  struct Promise {
    paxos::Ballot ballot;
    int life = 0;
  };
  struct Slot {
    Promise promised;  // PA and PB
    paxos::Entry accepted;
    paxos::Ballot prepared;  // as proposer
    paxos::Entry proposed;
    std::optional<paxos::Command> decided;  // since the last boot
    std::string shown;
  };
  struct Reign {
    paxos::Ballot ballot;
    int64_t last_line = 0;  // of its last Accept
  };
  struct Server {
    int life = 0;
    std::map<int64_t, Slot> slots;
    int64_t first_kept = 0;  // PB
    Promise promised;        // PC
    std::optional<Reign> reign;
  };

  void SlotRequestLeft(const labrpc::Call& call);
  void SlotReplyLeft(const labrpc::Call& call);
  void LogRequestLeft(const labrpc::Call& call);
  void LogReplyLeft(const labrpc::Call& call);
  // True if this changes the promise.
  bool Raise(sim::NodeId node, Promise& promise, const paxos::Ballot& ballot) const;
  void PromiseAll(sim::NodeId node, const paxos::Ballot& ballot);
  void EndReign(sim::NodeId node, int64_t line);
  void Show(sim::NodeId node, int64_t number);

  sim::World& world_;
  std::map<sim::NodeId, Server> servers_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_PAXOS_PICTURE_H_
