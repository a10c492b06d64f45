// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the rules of stage 2E: pre-votes, loyalty to a leader, and leadership transfers. The
// sections are those of Ongaro's dissertation, "Consensus: Bridging Theory and Practice".
//
// A server decides at some moment between the arrival of a request and the departure of its reply.
// So each rule compares only events that surely came in this order.

#ifndef RAFTLAB_TESTS_ORACLES_STEADY_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_STEADY_ORACLE_H_

#include <cstdint>
#include <map>
#include <set>

#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/oracles/members_oracle.h"
#include "tests/oracles/promise_oracle.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests {

class SteadyOracle {
 public:
  SteadyOracle(sim::World& world, const PromiseOracle& promises, const MembersOracle& members,
               const Servers& servers)
      : world_(world),
        reader_(world),
        promises_(promises),
        members_(members),
        state_(servers),
        heard_of_(servers),
        received_(servers) {}

  // A PreVote or TimeoutNow leaves or arrives, or its reply. False for a call of another method.
  bool Moved(const labrpc::Call& call, Moment now);

  // --- The paper's RPCs. ---

  // A server accepts a message that its leader sent in `term`. The message arrived at `arrived`.
  void HeardLeader(sim::NodeId node, sim::NodeId leader, int64_t term, Moment arrived, Moment now);
  // A message reaches the server. The server adopts the term if it is new, but `may_ignore` it in a
  // RequestVote.
  void Learned(sim::NodeId node, int64_t term, bool may_ignore = false);
  // Entries or a snapshot of the leader of `term` reach the server, up to this index.
  void Received(sim::NodeId node, int64_t term, int64_t index);
  // A server asks for votes, with RequestVoteNow if `now_rpc`.
  void Campaigned(sim::NodeId candidate, int64_t term, bool now_rpc, Moment now);
  // The reply to a RequestVote leaves. The request arrived at `arrived`.
  void AnsweredVote(sim::NodeId voter, sim::NodeId candidate, int64_t asked, const SeenReply& reply,
                    Moment arrived, Moment now);

  // --- The service. ---

  // Start() has returned this term and index.
  void TookCommand(sim::NodeId leader, int64_t term, int64_t index);
  // TransferLeadership() is about to be called.
  void AskedToTransfer(sim::NodeId leader);

 private:
  struct Entry {
    int64_t term = 0;
    int64_t index = 0;
  };
  struct Arrival {
    Moment at;
    int64_t shown = 0;  // by the receiver until then
  };
  // Reset at each boot.
  struct Server {
    int life = 0;
    // When it last asked each server that said yes, by the term that would begin. A RequestVote may
    // leave after the pre-votes for the next term.
    std::map<int64_t, std::map<sim::NodeId, sim::Nanos>> pre_votes;
    int64_t campaign = 0;    // the newest term in which it asked for votes
    std::set<int64_t> told;  // terms that a TimeoutNow has asked it to begin
    int64_t newest = 0;      // of all terms that it must have adopted
    int64_t shown = 0;       // the newest term in its replies that this oracle has seen
    // The last accepted message of a leader.
    sim::NodeId leader = 0;
    int64_t leader_term = 0;
    Moment leader_arrived;
    Moment leader_answered;
    // Of a leader: the last entry of Start(), now and when the transfer was asked for.
    Entry taken;
    Entry to_transfer;
  };

  Server& Of(sim::NodeId node);
  // The servers that would vote for this one in that term, as a share of all voters.
  MembersOracle::Share PreVotesOf(sim::NodeId node, int64_t term);
  // True if the server has surely heard from its leader so shortly before that it must be loyal. Its
  // reply to a request that arrived at `arrived` leaves now.
  bool MustBeLoyal(const Server& server, Moment arrived, Moment now) const;
  // A server has got a yes for this term.
  void PreVoted(const labrpc::Call& call, int64_t term);
  void PreVoteAnswered(const labrpc::Call& call, Moment now);
  void OwnCallMoved(const labrpc::Call& call);
  void TimeoutNowLeft(const labrpc::Call& call, Moment now);

  sim::World& world_;
  MessageReader reader_;
  const PromiseOracle& promises_;
  const MembersOracle& members_;
  PerServer<Server> state_;
  // The newest term in which each server can be: a message has told it of the term, or a majority has
  // said yes. A PreVote request tells it of none.
  PerServer<int64_t> heard_of_;
  // How far each server has got the log of the leader of that term. A log survives a crash.
  PerServer<Entry> received_;
  std::map<uint64_t, Arrival> arrived_;  // PreVotes without a reply, by call id
  bool has_seen_pre_vote_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_STEADY_ORACLE_H_
