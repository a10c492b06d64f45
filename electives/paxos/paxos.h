// Part of Raftlab, under the MIT License (see LICENSE).
//
// One Paxos server. It decides a value for each slot, and each slot is independent. The sections
// are those of "Paxos Made Simple" (Lamport, 2001).
//
// Every server plays all three roles of the paper:
//
//   proposer.cc   tries to get a value chosen
//   acceptor.cc   makes promises and accepts proposals
//   learner.cc    tells all servers and their services the chosen value
//
// Fibers: each call of Start() and each message has its own fiber. `mu_` guards the shared state.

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
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "paxos/decisions.h"
#include "paxos/messages.h"
#include "raft/persister.h"
#include "sim/mutex.h"

namespace paxos {

// The memory of an acceptor for one slot.
struct Acceptor {
  Ballot promised;    // it refuses all lower ballots
  Proposal accepted;  // the accepted proposal with the highest ballot
};
BOOST_DESCRIBE_STRUCT(Acceptor, (), (promised, accepted))

// Other servers rely on this state, because this server has told them about it.
// [PB] So it must survive a crash. Call Save() after each change.
struct PersistentState {
  std::map<int64_t, Acceptor> acceptors;  // by slot
  std::vector<int64_t> done;              // [PB] by server, as in LearnArgs
};
BOOST_DESCRIBE_STRUCT(PersistentState, (), (acceptors, done))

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
  // The pause before a retry doubles with each failure, between these limits.
  static constexpr absl::Duration kFirstPause = absl::Milliseconds(5);
  static constexpr absl::Duration kLongestPause = absl::Milliseconds(500);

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
  // Remembers the ballot, so that the next ballot of this server is higher.
  void HearOf(const Ballot& ballot) ABSL_LOCKS_EXCLUDED(mu_);
  bool IsMajority(size_t servers) const { return 2 * servers > peers_.size(); }

  // ---- The learner. ----

  // Tells all servers that the value is chosen.
  void Announce(int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);
  // Sends the chosen value to the service, unless the service has it.
  void Decide(int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);
  // Tells another server the chosen value, again and again until it answers. Runs on its own fiber.
  void Teach(int peer, int64_t slot, const std::string& value) ABSL_LOCKS_EXCLUDED(mu_);

  // ---- [PB] Saving and forgetting: persistence.cc. ----

  // Saves the persistent state. Call it after each change, and keep the mutex until it returns.
  void Save() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Restores the state that this server saved before a crash, if any.
  void Restore() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Merges news about calls of Done(), and forgets the slots that no service needs any more.
  void HearDone(const std::vector<int64_t>& done) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Min(), for callers that hold the mutex.
  int64_t FirstKept() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- The state. ----

  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  raft::Persister* const persister_;
  DecisionChannel* const decisions_;

  sim::Mutex mu_;
  PersistentState state_ ABSL_GUARDED_BY(mu_);
  int64_t highest_round_ ABSL_GUARDED_BY(mu_) = 0;  // of all ballots that this server has heard of
  std::set<int64_t> decided_ ABSL_GUARDED_BY(mu_);  // the slots that the service knows
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PAXOS_H_
