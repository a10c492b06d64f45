// Part of Raftlab, under the MIT License (see LICENSE).
//
// The server of PA and PB: connects the service and the network to the three roles.

#ifndef RAFTLAB_PAXOS_PAXOS_H_
#define RAFTLAB_PAXOS_PAXOS_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "paxos/advocate.h"
#include "paxos/decisions.h"
#include "paxos/herald.h"
#include "paxos/ledger.h"
#include "raft/persister.h"

namespace paxos {

class Paxos {
 public:
  Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
        DecisionChannel* decisions);

  void Start(int64_t slot, const std::string& value);
  void Done(int64_t slot);
  int64_t Min() const;

  PrepareReply Prepare(const PrepareArgs& args);
  AcceptReply Accept(const AcceptArgs& args);

 private:
  // Sends the decision to the owner of the ballot, if this server answers proposers in this way.
  bool AnswersWithLearn(int64_t slot, const Ballot& ballot);
  // Proposes the accepted value if the slot stays undecided.
  void Watch(int64_t slot);

  const SlotChoices choices_;
  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  mutable Monitor monitor_;
  Ledger ledger_;
  Herald herald_;
  Advocate advocate_;
  std::set<int64_t> watched_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PAXOS_H_
