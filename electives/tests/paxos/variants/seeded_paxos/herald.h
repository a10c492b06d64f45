// Part of Raftlab, under the MIT License (see LICENSE).
//
// The learner: brings decisions to the service, and spreads them and the news of Done().

#ifndef RAFTLAB_PAXOS_HERALD_H_
#define RAFTLAB_PAXOS_HERALD_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "paxos/decisions.h"
#include "paxos/ledger.h"

namespace paxos {

// "Paxos.Accepted": an acceptor tells a learner what it has accepted.
struct AcceptedArgs {
  int acceptor = 0;
  AcceptArgs accepted;
};
BOOST_DESCRIBE_STRUCT(AcceptedArgs, (), (acceptor, accepted))

// "Paxos.News": a server asks for the decisions that it lacks, and for the calls of Done().
struct NewsArgs {
  std::set<int64_t> known;
  int64_t first_kept = 0;
};
BOOST_DESCRIBE_STRUCT(NewsArgs, (), (known, first_kept))

struct NewsReply {
  std::map<int64_t, std::string> decided;
  std::vector<int64_t> done;
};
BOOST_DESCRIBE_STRUCT(NewsReply, (), (decided, done))

class Herald {
 public:
  Herald(const SlotChoices& choices, Monitor* monitor, const std::vector<labrpc::ClientEnd>& peers,
         int me, Ledger* ledger, DecisionChannel* decisions);

  // This server's proposer has found the chosen value.
  void Proclaim(int64_t slot, const std::string& value);
  // This server's acceptor has saved a proposal.
  void ReportAccepted(const AcceptArgs& args);
  // Both need a decided slot.
  void Deliver(int64_t slot);
  void Teach(int peer, int64_t slot);

  // The handlers take the mutex.
  LearnReply Learn(const LearnArgs& args);
  bool Accepted(const AcceptedArgs& args);
  NewsReply News(const NewsArgs& args);

 private:
  // Returns true if the decision is new.
  bool Note(int64_t slot, const std::string& value);
  void Count(const AcceptedArgs& args);
  void TeachAll(int64_t slot);
  void AskForNews(int peer);
  std::vector<int64_t> DoneForLearn() const;

  const SlotChoices& choices_;
  Monitor& monitor_;
  const std::vector<labrpc::ClientEnd>& peers_;
  const int me_;
  Ledger& ledger_;
  DecisionChannel& decisions_;
  std::vector<int> others_;
  std::map<int64_t, std::map<Ballot, std::set<int>>> acceptors_;  // of undecided slots
  std::set<std::pair<int, int64_t>> lessons_;                     // Learns on their way
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_HERALD_H_
