// Part of Raftlab, under the MIT License (see LICENSE).
//
// One Paxos server. It decides a value for each slot, and each slot is independent. The sections
// are those of "Paxos Made Simple" (Lamport, 2001).
//
// Every server plays all three roles of the paper. As a proposer, it tries to get its value chosen.
// As an acceptor, it makes promises and accepts proposals. As a learner, it hears which value is
// chosen.

#ifndef RAFTLAB_PAXOS_PAXOS_H_
#define RAFTLAB_PAXOS_PAXOS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "labrpc/labrpc.h"
#include "paxos/decisions.h"
#include "paxos/messages.h"
#include "raft/persister.h"
#include "sim/mutex.h"

namespace paxos {

class Paxos {
 public:
  // Creates server `me` of `peers.size()`. `peers[i]` is the connection to server i, and
  // `peers[me]` is not needed. The server resumes from the persister's state. The constructor must
  // return at once. Both pointers outlive the server.
  Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
        DecisionChannel* decisions);
  Paxos(const Paxos&) = delete;
  Paxos& operator=(const Paxos&) = delete;

  // ---- For the service above. Each method may be called at any time and returns at once. ----

  // Proposes a value for a slot. The first slot is 1. The server goes on until a value is chosen,
  // which may be the value of another server. Each server that is up learns the chosen value and
  // sends it to its service through the channel. After a restart, a server must send a decision
  // again only when its service calls Start() for the slot.
  void Start(int64_t slot, std::string value) ABSL_LOCKS_EXCLUDED(mu_);

  // PB: this server's service needs no slot up to this one any more.
  void Done(int64_t slot) ABSL_LOCKS_EXCLUDED(mu_);

  // PB: the first slot that is not forgotten. A slot is forgotten when no service needs it, as far
  // as this server has heard. The server then keeps nothing about it, and proposes nothing for it.
  int64_t Min() ABSL_LOCKS_EXCLUDED(mu_);

  // ---- The messages of the paper, on the side of the receiver. ----

  PrepareReply Prepare(const PrepareArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  AcceptReply Accept(const AcceptArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  LearnReply Learn(const LearnArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // LAB_GUIDE begin
  // ---- The proposer. ----

  // Proposes `value` for the slot, in round after round, until a value is chosen. Runs on its own
  // fiber.
  void Propose(int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns a ballot that is higher than all that this server has used or seen for the slot.
  // Returns nothing if the server need not propose any more, because the slot is decided.
  std::optional<Ballot> NewBallot(int64_t slot) ABSL_LOCKS_EXCLUDED(mu_);
  // Section 2.2, phase 2(a): the value that a proposer with these promises must propose. If it is
  // free to choose, this is its own value.
  static std::string ValueToPropose(const std::vector<PrepareReply>& promises,
                                    const std::string& own);
  // Sends a request to all servers, and returns the replies that say yes. This server's own
  // acceptor is asked like the others, but without a message. Returns as soon as a majority says
  // yes, or when the rest has not answered for a while.
  template <class Reply, class Args>
  std::vector<Reply> AskAcceptors(std::string_view method, Reply (Paxos::*own)(const Args&),
                                  const Args& args) ABSL_LOCKS_EXCLUDED(mu_);
  // Remembers that there is such a ballot. Called for each reply of an acceptor.
  void HearOf(const Ballot& ballot) ABSL_LOCKS_EXCLUDED(mu_);
  bool IsMajority(size_t servers) const { return 2 * servers > peers_.size(); }

  // ---- The learner. ----

  // Tells all servers that the value is chosen.
  void Announce(int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);
  // Sends the chosen value to the service, unless the service has it.
  void Decide(int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);
  // Tells another server the chosen value, again and again until it answers. Runs on its own fiber.
  void Teach(int peer, int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);

  // ---- [PB] Saving and forgetting. ----

  // Saves the persistent state. Call it after each change, and keep the mutex until it returns.
  void Save() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Restores the state that this server saved before a crash, if any.
  void Restore() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Merges news about calls of Done(), and forgets the slots that no service needs any more.
  void HearDone(const std::vector<int64_t>& done) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Min(), for callers that hold the mutex.
  int64_t FirstKept() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // LAB_GUIDE end

  // ---- The state. ----

  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  raft::Persister* const persister_;
  DecisionChannel* const decisions_;

  sim::Mutex mu_;
  // Your fields here (PA), each with ABSL_GUARDED_BY(mu_).
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PAXOS_H_
