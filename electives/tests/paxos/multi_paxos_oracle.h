// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the rules of Multi-Paxos in every run of PC. They are those of paxos_oracle.h, for a log:
// a ballot, and a promise, are for all slots at once. The oracle demands no more than
// paxos_oracle.h, and relies on the same facts. A correct server may also do the following:
//
// - It answers yes to proposals for slots that it knows to be chosen, and does not save them again.
// - It never leaves a hole, or fills a hole with a command.
// - It answers yes to a heartbeat without promising its ballot. The reply shows that in `promised`.
// - It stores the proposals of other servers' promises in its own log, and reports them later.

#ifndef RAFTLAB_TESTS_PAXOS_MULTI_PAXOS_ORACLE_H_
#define RAFTLAB_TESTS_PAXOS_MULTI_PAXOS_ORACLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "paxos/log_messages.h"
#include "raft/apply.h"
#include "sim/world/world.h"
#include "tests/oracles/message_oracles.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"
#include "tests/oracles/term_oracle.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/paxos_picture.h"
#include "tests/paxos/situations/log_watch.h"

namespace tests {

inline constexpr char kPrepareLog[] = "PaxosLog.Prepare";
inline constexpr char kAcceptLog[] = "PaxosLog.Accept";

class MultiPaxosOracle : public OtherRules {
 public:
  MultiPaxosOracle(sim::World& world, const Servers& servers)
      : world_(world), servers_(servers), saves_(servers), acceptors_(servers) {}

  void Moved(const labrpc::Call& call) override;
  void Saved(sim::NodeId node) override;
  void Applied(sim::NodeId node, const raft::ApplyMsg& msg) override;
  void CheckElected(int64_t term, sim::NodeId node) override;
  void SaysItFollows(sim::NodeId node) override { denied_[node] = world_.now(); }
  Standing StandingOf(sim::NodeId node, int64_t seen) const override;

 private:
  using Ballot = paxos::Ballot;

  // Decodes a row of equal messages once. A leader sends equal requests, and gets equal replies.
  template <class Message>
  class Reader {
   public:
    const std::shared_ptr<const Message>& Read(const std::string& bytes) {
      if (last_ == nullptr || bytes != bytes_) {
        last_ = std::make_shared<const Message>(ReadMessage<Message>(bytes));
        bytes_ = bytes;
      }
      return last_;
    }

   private:
    std::string bytes_;
    std::shared_ptr<const Message> last_;
  };
  // A server that leads with a ballot, or wants to.
  struct Campaign {
    sim::NodeId proposer = -1;
    Moment began;
    sim::Nanos won_at = 0;             // it had promises of a majority from then on
    std::optional<sim::Nanos> led_at;  // its last Accept has left
    int life = 0;                      // of the proposer at that time
    int64_t first = 0;                 // phase 1 is for the slots from here on
    std::map<sim::NodeId, paxos::PrepareLogReply> promises;  // of others, which have arrived
    std::map<int64_t, paxos::Command> commands;              // proposed, by slot
    std::map<int64_t, std::set<sim::NodeId>> acceptors;      // that may have accepted
  };
  struct Accepted {
    Ballot ballot;
    Moment at;
  };
  // An acceptor, as its messages show it. A crash changes nothing here.
  struct SeenAcceptor {
    std::map<Ballot, Moment> asked;        // when the server first heard of this ballot
    std::map<int64_t, Accepted> offered;   // by slot: the highest proposal that has arrived
    Ballot promised;                       // the highest ballot to which a yes has left
    Moment promised_at;                    // when it left
    std::map<int64_t, Accepted> accepted;  // by slot: the same for proposals
    // By slot and ballot: the proposals that other servers have reported to it in promises.
    std::map<int64_t, std::map<Ballot, paxos::Command>> reported;
  };
  // A request that has arrived and has no reply yet.
  struct Request {
    Moment arrived;
    Ballot promised;  // SeenAcceptor::promised at that moment
    std::shared_ptr<const paxos::AcceptLogArgs> accept = {};  // the request, if it is an Accept
  };
  struct Chosen {
    paxos::Command command;
    Ballot ballot;          // the highest with which it can have been chosen
    sim::NodeId node = -1;  // the first server that has applied it
    Moment at;
  };

  Moment Now() { return MomentNow(world_, events_++); }
  size_t majority() const { return static_cast<size_t>(servers_.count) / 2 + 1; }
  Campaign& Use(sim::NodeId proposer, const Ballot& ballot, Moment now);
  void RequestLeft(const labrpc::Call& call, Moment now);
  void RequestArrived(const labrpc::Call& call, Moment now);
  void PrepareAnswered(const labrpc::Call& call, const Request& request, Moment now);
  void AcceptAnswered(const labrpc::Call& call, const Request& request, Moment now);
  void ReplyArrived(const labrpc::Call& call, Moment now);
  // The promises allow the leader to propose this command for the slot.
  void CheckCommand(const Ballot& ballot, const Campaign& campaign, int64_t slot,
                    const paxos::Command& command) const;
  // Returns the highest ballot with which a promise has reported this command to the server, or round 0.
  Ballot HighestReport(sim::NodeId node, int64_t slot, const paxos::Command& command) const;
  // The promise names only proposals that have been made.
  void CheckNamed(const labrpc::Call& call, const Ballot& ballot,
                  const paxos::PrepareLogReply& promise) const;
  // The acceptor has not promised a higher ballot than the one to which it says yes.
  void CheckKeepsPromise(const labrpc::Call& call, const Request& request, const Ballot& ballot);
  // The acceptor's yes binds it to this ballot, so it must have saved something since `asked`.
  void NotePromise(const labrpc::Call& call, const Ballot& ballot, Moment asked, Moment now);
  // The earliest moment at which the server can have heard of the ballot of a request that it has received.
  Moment FirstHeard(sim::NodeId node, const Ballot& ballot) const;

  // The servers that may have accepted the campaign's proposal for this slot. The proposer's own
  // acceptor needs no message.
  static size_t CountAcceptors(const Campaign& campaign, int64_t slot);

  // The role of the campaign's proposer, for the table of a report.
  const char* RoleIn(const Campaign& campaign) const;
  // A leader or a snapshot has told it, or the server has led and counted itself.
  bool MayKnowAsChosen(sim::NodeId node, int64_t slot) const;

  sim::World& world_;
  PaxosPicture picture_{world_};
  const Servers servers_;
  uint64_t events_ = 1;
  Saves saves_;
  Reader<paxos::AcceptLogArgs> accepts_;
  Reader<paxos::AcceptLogReply> replies_;
  std::map<Ballot, Campaign> campaigns_;
  PerServer<SeenAcceptor> acceptors_;
  std::map<uint64_t, Request> requests_;        // by call id
  std::map<sim::NodeId, sim::Nanos> saved_at_;  // the last save
  std::map<int64_t, Chosen> chosen_;            // by slot: what services have applied
  int64_t told_through_ = 0;                    // some server has said that these slots are chosen
  bool has_own_calls_ = false;  // the servers use RPCs besides those of paxos/log_messages.h
  paxos_situations::LogWatch situations_;

  // For reports.
  std::map<sim::NodeId, int64_t> taken_;      // the last slot to which a server has said yes
  std::map<sim::NodeId, sim::Nanos> denied_;  // when a server last said that it does not lead
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_MULTI_PAXOS_ORACLE_H_
