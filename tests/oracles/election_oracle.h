// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks elections: votes and leaders (section 5.2 and Figure 3).

#ifndef RAFTLAB_TESTS_ORACLES_ELECTION_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_ELECTION_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/oracles/members_oracle.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/term_oracle.h"

namespace tests {

class ElectionOracle {
 public:
  ElectionOracle(sim::World& world, const Saves& saves, const MembersOracle& members,
                 const Servers& servers)
      : world_(world), saves_(saves), members_(members), servers_(servers), news_(servers) {}

  // A RequestVote leaves. The candidate has voted for itself.
  void Campaigned(sim::NodeId candidate, int64_t term, Moment now);
  // A request of the candidate arrives. A server may also vote for a leader when it hears the leader.
  void Asked(sim::NodeId voter, sim::NodeId candidate, int64_t term, Moment now);
  // A vote leaves. Returns the moment when the candidate's first request for it arrived. The voter
  // may have decided since then, and may repeat its vote for every later copy of the request.
  // `is_old_term` says that the voter is in a later term by now.
  Moment Granted(sim::NodeId voter, sim::NodeId candidate, int64_t term, Moment now,
                 bool is_old_term = false);
  // An AppendEntries or InstallSnapshot leaves. True if it is the leader's first in this term.
  bool Led(const labrpc::Call& call, int64_t term, Moment now);

  // Checks that a majority has voted for a leader in its term (Figure 2, Rules for Candidates).
  // `what` tells in the failure how the server shows that it leads.
  void CheckElected(int64_t term, sim::NodeId node, const char* what, Moment now) const;

  // The server that was seen to lead that term, or nothing.
  std::optional<sim::NodeId> LeaderOf(int64_t term) const;
  // The newest term in which the server has voted, for itself or another; 0 if there is none.
  int64_t VotedIn(sim::NodeId node) const;
  // The candidate that got the server's vote in that term, or nothing.
  std::optional<sim::NodeId> VoteOf(int64_t term, sim::NodeId node) const;
  // True if the server was seen to lead that term, or if a majority has voted for it.
  bool MayHaveWon(int64_t term, sim::NodeId node) const;
  // The same for a term in which the server has stood. A leader may create entries and send none.
  bool MayHaveLed(int64_t term, sim::NodeId node) const;
  // True if the server has asked for votes in that term, in its current life.
  bool IsCandidateOf(int64_t term, sim::NodeId node) const;

  // A request of that term arrives. `what` names the RPC.
  void Heard(const labrpc::Call& call, int64_t term, const char* what, Moment now);

 private:
  struct Ballot {
    sim::NodeId candidate;
    int life;
    Moment at;
  };
  // Checks that a server votes for at most one candidate in a term, even after a crash.
  void CheckVotesOnce(int64_t term, sim::NodeId voter, sim::NodeId candidate, Moment now,
                      bool is_old_term = false);
  bool HasVoted(sim::NodeId voter, int64_t term, sim::NodeId candidate) const;

  sim::World& world_;
  const Saves& saves_;
  const MembersOracle& members_;
  const Servers servers_;
  std::map<int64_t, std::pair<sim::NodeId, Moment>> leaders_;  // by term
  std::map<std::pair<sim::NodeId, int64_t>, Ballot> ballots_;  // by voter and term
  std::map<std::tuple<sim::NodeId, int64_t, sim::NodeId>, Moment>
      asked_at_;  // voter, term, candidate
  // Votes after the first one in a term, with the same key. They break a rule, but they count.
  std::set<std::tuple<sim::NodeId, int64_t, sim::NodeId>> further_votes_;
  // The newest term that a server has heard of, and the first message that told it.
  struct News {
    int64_t term = 0;
    sim::NodeId from = 0;
    const char* what = "";
    uint64_t call = 0;
    Moment at;
  };
  // Tells how the server heard of the term, as the end of a sentence; empty if unknown.
  std::string HeardOf(sim::NodeId node, int64_t term) const;
  PerServer<News> news_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_ELECTION_ORACLE_H_
