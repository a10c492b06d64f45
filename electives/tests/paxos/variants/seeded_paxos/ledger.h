// Part of Raftlab, under the MIT License (see LICENSE).
//
// The slots of one server, with the rules of the acceptor and of forgetting.

#ifndef RAFTLAB_PAXOS_LEDGER_H_
#define RAFTLAB_PAXOS_LEDGER_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "paxos/choices.h"
#include "paxos/disk.h"
#include "paxos/messages.h"
#include "raft/persister.h"

namespace paxos {

struct Vote {
  Ballot promised;
  Proposal accepted;
};
BOOST_DESCRIBE_STRUCT(Vote, (), (promised, accepted))

struct Pages {
  std::map<int64_t, Vote> votes;
  std::map<int64_t, std::string> decided;
  std::vector<int64_t> done;
  int64_t first_kept = 1;
  int64_t used_round = 0;
};
BOOST_DESCRIBE_STRUCT(Pages, (), (votes, decided, done, first_kept, used_round))

// No method but AwaitSaved() waits. Call it before a message leaves that depends on a change.
class Ledger {
 public:
  Ledger(const SlotChoices& choices, Monitor* monitor, size_t servers, raft::Persister* persister);

  PrepareReply Promise(const PrepareArgs& args);
  AcceptReply Accept(const AcceptArgs& args);
  // Stores a proposal that another acceptor has reported, if it is higher than this acceptor's own.
  void Store(int64_t slot, const Proposal& reported);
  void NoteDecision(int64_t slot, const std::string& value);
  void NoteRound(int64_t round);
  void MergeDone(const std::vector<int64_t>& done);
  void AwaitSaved() { disk_.AwaitSaved(); }

  const Pages& pages() const { return pages_; }
  Vote VoteOf(int64_t slot) const;
  bool IsForgotten(int64_t slot) const { return slot < pages_.first_kept; }
  bool IsDecided(int64_t slot) const { return pages_.decided.contains(slot); }

 private:
  void Forget();
  void Save();

  const SlotChoices& choices_;
  Monitor& monitor_;
  raft::Persister* const persister_;
  Disk disk_;
  Pages pages_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_LEDGER_H_
