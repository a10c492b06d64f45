// Part of Raftlab, under the MIT License (see LICENSE).
//
// Phase 2 of the log: the work of a leader under one ballot.

#ifndef RAFTLAB_PAXOS_REIGN_H_
#define RAFTLAB_PAXOS_REIGN_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "labrpc/labrpc.h"
#include "paxos/replica.h"

namespace paxos {

// The parts of a server that a Campaign and a Reign work with. They outlive both.
struct Seat {
  const LogChoices& choices;
  Monitor& monitor;
  const std::vector<labrpc::ClientEnd>& peers;
  int me;
  Replica& replica;
  std::function<void(const Ballot&)> on_higher_ballot;
};

class Reign : public std::enable_shared_from_this<Reign> {
 public:
  explicit Reign(const Seat& seat)
      : seat_(seat), replica_(seat.replica), followers_(seat.peers.size()) {}

  // `named` has the proposal with the highest ballot that the promises name, for each slot.
  void Begin(const std::map<int64_t, Entry>& named);
  // Proposes the command for the first free slot, and returns the slot.
  int64_t Append(const Command& command);
  void End() { ended_ = true; }
  bool lasts() const { return !ended_ && replica_.promised() == ballot_; }

 private:
  struct Follower {
    std::optional<int64_t> complete;  // its highest `accepted_through`
    std::set<int64_t> accepted;       // later slots that it has accepted
    std::set<int64_t> unsent;
    int64_t due = 0;  // the last slot at the previous heartbeat
    int64_t told_chosen = 0;
    int open_calls = 0;
    bool answers = true;  // it has answered since the previous heartbeat
    absl::Time heard = sim::Now();
  };

  void Propose(int64_t slot, const Command& command);
  void Beat();
  bool HearsMajority() const;
  // Queues the slots that the follower lacks.
  void Rewind(Follower& follower, int64_t through) const;
  // Sends queued slots, as far as the window allows.
  void Pump(int peer);
  void SendBatch(int peer, size_t most);
  void TakeReply(int peer, const AcceptLogArgs& args, const AcceptLogReply& reply);
  void Count();
  bool IsChosen(int64_t slot) const;

  const Seat& seat_;
  Replica& replica_;
  const Ballot ballot_ = replica_.promised();
  const int64_t inherited_ = replica_.chosen();
  const absl::Time first_beat_ = sim::Now() + seat_.choices.first_silence;
  bool ended_ = false;
  int64_t last_ = inherited_;
  std::set<int64_t> holes_;
  std::vector<Follower> followers_;  // with an element for the leader's own acceptor
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_REIGN_H_
