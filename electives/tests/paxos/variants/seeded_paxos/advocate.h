// Part of Raftlab, under the MIT License (see LICENSE).
//
// The proposer of all slots.

#ifndef RAFTLAB_PAXOS_ADVOCATE_H_
#define RAFTLAB_PAXOS_ADVOCATE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "paxos/herald.h"
#include "paxos/ledger.h"

namespace paxos {

class Advocate {
 public:
  Advocate(const SlotChoices& choices, Monitor* monitor,
           const std::vector<labrpc::ClientEnd>& peers, int me, Ledger* ledger, Herald* herald)
      : choices_(choices),
        monitor_(*monitor),
        peers_(peers),
        me_(me),
        ledger_(*ledger),
        herald_(*herald) {}

  // Tries ballots until the slot is decided, and at least one. A slot has one such task at a time.
  void Begin(int64_t slot, const std::string& value);

 private:
  using Promises = std::map<int, Proposal>;  // the accepted proposals, by acceptor

  // Returns the chosen value if the ballot succeeds.
  std::optional<std::string> TryBallot(int64_t slot, const std::string& own_value);
  Ballot TakeBallot(int64_t slot);
  std::optional<Promises> CollectPromises(const PrepareArgs& args);
  bool CollectAccepts(const AcceptArgs& args, const Promises& promises);
  std::vector<int> AcceptorsInOrder() const;
  bool IsLocal(int acceptor) const;
  void NoteRival(int64_t slot, const Ballot& ballot);
  int64_t& HighestRound(int64_t slot) { return rounds_[choices_.rounds_by_slot ? slot : 0]; }
  size_t majority() const { return peers_.size() / 2 + 1; }

  const SlotChoices& choices_;
  Monitor& monitor_;
  const std::vector<labrpc::ClientEnd>& peers_;
  const int me_;
  Ledger& ledger_;
  Herald& herald_;
  std::set<int64_t> busy_;
  std::map<int64_t, int64_t> rounds_;
  const int64_t booted_round_ = ledger_.pages().used_round;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_ADVOCATE_H_
