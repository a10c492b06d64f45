// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the rules of Paxos in every run. The oracle reads the servers' messages. The first message
// that breaks a rule ends the run with one sentence, which names two events that contradict each
// other. The sections are those of "Paxos Made Simple" (Lamport, 2001).
//
//   Ballots    A ballot belongs to one proposer, and has one value in a slot.
//   Promises   An acceptor refuses all ballots below its promise. Its promises name the proposal
//              that it has accepted. It saves both before it answers. It refuses forgotten slots.
//   Phase 2    A proposal needs promises of a majority, and the value that they leave to it.
//   Choice     A value is chosen if a majority has accepted it in one proposal. It stays chosen.
//
// Slow fibers make this hard, as in message_oracles.h. A reply is made between the arrival of its
// request and its own departure. So the oracle compares only events that surely came in this order.
// A proposer may ask its own acceptor without a message. Then the oracle counts each answer that
// the acceptor can have given.
//
// Correct servers may do the following, so the oracle allows it:
//
// - An acceptor refuses any request. It promises the same ballot twice. It promises a ballot that
//   its proposer has only heard of in a refusal.
// - A proposer asks only some servers, or stops at any majority of the promises.
// - A proposer skips phase 2 if a majority of the promises names the same proposal.
// - A proposer remembers the proposals that promises have named, even in its own acceptor.
// - Any server tells others what is chosen.

#ifndef RAFTLAB_TESTS_PAXOS_PAXOS_ORACLE_H_
#define RAFTLAB_TESTS_PAXOS_PAXOS_ORACLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "labrpc/network.h"
#include "paxos/decisions.h"
#include "paxos/log_messages.h"
#include "paxos/messages.h"
#include "sim/failure.h"
#include "sim/world/world.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"
#include "tests/oracles/term_oracle.h"
#include "tests/paxos/rules.h"

namespace tests {

// "2/n1" is the ballot of n1 in round 2.
std::string Shown(const paxos::Ballot& ballot);
// The value in quotes, or the beginning of a long one.
std::string ShownValue(const std::string& value);
// The same for PC, where a value may be a no-op.
std::string ShownCommand(const paxos::Command& command);

// Fails the run if the bytes are no such message.
template <class Message>
Message ReadMessage(const std::string& bytes) {
  absl::StatusOr<Message> message = labgob::Decode<Message>(bytes);
  if (message.ok()) return *std::move(message);
  sim::Fail(
      paxos_rules::kMessageFields,
      absl::StrFormat("a message cannot be read: %s", message.status().message()),
      {.advice =
           "All messages have the fields of paxos/messages.h or, in PC, of paxos/log_messages.h."});
}

class PaxosOracle {
 public:
  using Ballot = paxos::Ballot;

  PaxosOracle(sim::World& world, int servers);

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call);
  // REQUIRES: called for every save.
  void Saved(sim::NodeId node) { saves_.Saved(node, Now()); }
  // Start() is about to be called with this value.
  void Given(int64_t slot, const std::string& value) {
    slots_[slot].given.insert(value);
    last_slot_ = slot;
  }
  // Min() of the server has returned this slot.
  void Keeps(sim::NodeId node, int64_t min);
  // REQUIRES: called for every decision that a service receives.
  void Decided(sim::NodeId node, const paxos::Decision& decision);

  // For reports: the slot of the last event, and what the messages show of a server's acceptor.
  int64_t last_slot() const { return last_slot_; }
  void set_last_slot(int64_t slot) { last_slot_ = slot; }
  Ballot PromisedBy(sim::NodeId node) const;
  paxos::Proposal AcceptedBy(sim::NodeId node) const;
  // The last Accept that this acceptor has refused in the very ballot that it had promised.
  struct Refusal {
    Ballot ballot;
    uint64_t call = 0;
  };
  std::optional<Refusal> NeedlessRefusalBy(sim::NodeId node) const;

 private:
  // A promise as its proposer knows it.
  struct Promise {
    paxos::Proposal accepted;
    Moment arrived;
  };
  // One ballot in one slot.
  struct Round {
    sim::NodeId proposer = -1;
    Moment began;
    std::optional<std::string> value;  // from phase 2 on
    Moment proposed;
    std::map<sim::NodeId, Promise> promises;
    std::optional<Moment> had_majority;         // of promises
    std::map<sim::NodeId, Moment> acceptances;  // the yes has left
  };
  using Moments = std::map<Ballot, Moment>;
  // An acceptor in one slot, as its messages show it. A crash changes nothing here.
  struct SeenAcceptor {
    Moments asked;     // when the server first heard of this ballot, in a request or a refusal
    Moments offered;   // the same for its proposal
    Moments promised;  // when the first yes to this ballot left
    Moments accepted;  // the same for its proposal
    Moments refused;   // when the first no to this proposal left
    std::optional<Refusal> needless_refusal;
    std::map<Ballot, std::string> reported;  // the proposals that promises have named to it
  };
  struct Chosen {
    std::string value;
    Ballot ballot;     // the highest in which it can have been chosen
    std::string told;  // who said so, for reports
    Moment at;
  };
  struct Slot {
    std::set<std::string> given;
    std::map<Ballot, Round> rounds;
    std::map<sim::NodeId, SeenAcceptor> acceptors;
    std::optional<Chosen> chosen;
    std::optional<Chosen> decided;  // by a service
  };
  // A request that has arrived and has no reply yet.
  struct Request {
    Moment arrived;
    // The highest ballots to which the acceptor had said yes before that; round 0 if there are
    // none.
    Ballot promised;
    Ballot accepted;
    bool is_forgotten = false;  // the slot was below the acceptor's Min()
  };
  // The highest result of Min() in one life of a server.
  struct Kept {
    int life = 0;
    int64_t min = 0;
    Moment said;
  };

  Moment Now() { return MomentNow(world_, events_++); }
  // Ends all checks of messages after the first broken rule, if the run looks only for symptoms.
  void Watch(absl::FunctionRef<void()> check);
  void Check(const labrpc::Call& call);
  // Null unless the server has said since its boot that the slot is forgotten.
  const Kept* ForgottenBy(sim::NodeId node, int64_t slot) const;
  size_t majority() const { return static_cast<size_t>(servers_) / 2 + 1; }

  // --- Proposers. ---

  // A server uses this ballot as proposer.
  Round& Use(sim::NodeId proposer, int64_t slot, const Ballot& ballot, Moment now);
  void Proposed(const labrpc::Call& call, Moment now);
  void PromiseArrived(const labrpc::Call& call, Moment now);
  // The promises of this round allow the value.
  void CheckValue(const Slot& slot, const Ballot& ballot, const Round& round,
                  const std::string& value) const;
  // True if the proposer's own acceptor, asked without a message, may have named this value. Then
  // the value may be the right one.
  bool OwnMayDecide(const Slot& slot, const Ballot& ballot, const Round& round,
                    const std::string& value) const;
  // The highest ballot below `ballot` that the proposer's acceptor has surely accepted, or round 0.
  static Ballot OwnBelow(const Slot& slot, const Ballot& ballot, const Round& round);
  // The number of promises in this round that name nothing above `ballot`.
  static size_t CountUpTo(const Round& round, const Ballot& ballot);

  // --- Acceptors. ---

  void RequestArrived(const labrpc::Call& call, int64_t slot, const Ballot& ballot, bool offers,
                      Moment now);
  void PrepareAnswered(const labrpc::Call& call, Moment now);
  void AcceptAnswered(const labrpc::Call& call, Moment now);
  // An acceptor says yes to this ballot. It was first asked for that at `asked`. `yes` tells it in
  // the past tense.
  void CheckYes(sim::NodeId node, const SeenAcceptor& acceptor, const Request& request,
                const Ballot& ballot, Moment asked, const std::string& yes) const;

  // --- Learners. ---

  // Somebody says that this value is chosen; `told` tells it in the past tense.
  void CheckChosen(int64_t number, const std::string& value, const std::string& told, Moment now);
  // The servers that can have accepted this proposal, as far as the messages show.
  size_t MayHaveAccepted(const Slot& slot, const Ballot& ballot, const Round& round) const;
  void CheckGiven(const Slot& slot, const std::string& value, const std::string& told) const;

  sim::World& world_;
  const int servers_;
  bool is_silent_ = false;
  bool has_seen_prepare_ = false;
  std::set<std::string> own_methods_;  // the servers' RPCs besides those of paxos/messages.h
  uint64_t events_ = 1;
  Saves saves_;
  std::map<int64_t, Slot> slots_;
  std::map<sim::NodeId, Kept> kept_;
  std::map<uint64_t, Request> requests_;  // by call id
  int64_t last_slot_ = 0;                 // of the last message or Start()
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_PAXOS_ORACLE_H_
