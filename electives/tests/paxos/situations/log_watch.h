// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of PC. MultiPaxosOracle decodes the messages, and passes them on.

#ifndef RAFTLAB_TESTS_PAXOS_SITUATIONS_LOG_WATCH_H_
#define RAFTLAB_TESTS_PAXOS_SITUATIONS_LOG_WATCH_H_

#include <cstdint>
#include <map>
#include <set>

#include "labrpc/network.h"
#include "paxos/log_messages.h"
#include "sim/border.h"

namespace tests::paxos_situations {

class LogWatch {
 public:
  using Ballot = paxos::Ballot;
  using Commands = std::map<int64_t, paxos::Command>;

  // `promised` is the highest ballot to which the sender has said yes.
  void PrepareLeft(const labrpc::Call& call, const paxos::PrepareLogArgs& args,
                   const Ballot& promised);
  // `proposed` are the proposals of the ballot so far, and `earlier` its other promises.
  void PromiseArrived(const labrpc::Call& call, const paxos::PrepareLogArgs& args,
                      const paxos::PrepareLogReply& promise, const Commands& proposed,
                      const std::map<sim::NodeId, paxos::PrepareLogReply>& earlier);
  void AcceptLeft(const labrpc::Call& call, const paxos::AcceptLogArgs& args);
  // `promised` is that of the receiver.
  void AcceptArrived(const labrpc::Call& call, const paxos::AcceptLogArgs& args,
                     const Ballot& promised);
  void YesArrived(const labrpc::Call& call);
  void Applied(sim::NodeId node, int64_t slot) { servers_[node].applied = slot; }

 private:
  struct Server {
    Ballot prepared;
    Ballot leads;
    int life = 0;             // in which it led
    uint64_t first_call = 0;  // with this ballot, if the server had led before in this life
    // The last slot of all Accepts that have arrived, and the last ballot that had this slot.
    int64_t last_slot = 0;
    Ballot last_ballot;
    int64_t applied = 0;
  };

  std::map<sim::NodeId, Server> servers_;
  std::set<Ballot> leading_ = {Ballot{}};  // the ballots of all Accepts
  int64_t called_chosen_ = 0;
};

}  // namespace tests::paxos_situations

#endif  // RAFTLAB_TESTS_PAXOS_SITUATIONS_LOG_WATCH_H_
