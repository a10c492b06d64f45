// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages of Paxos, with the words of "Paxos Made Simple" (Lamport, 2001). The tests read
// them. Your servers may also send messages of your own, which you define in paxos.h.

#ifndef RAFTLAB_PAXOS_MESSAGES_H_
#define RAFTLAB_PAXOS_MESSAGES_H_

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace paxos {

// The number of a proposal. The round is compared first. Two servers never have the same ballot,
// because each uses its own number for `server`.
struct Ballot {
  int64_t round = 0;  // 0: no ballot, which is lower than all others
  int server = -1;

  auto operator<=>(const Ballot&) const = default;
};
BOOST_DESCRIBE_STRUCT(Ballot, (), (round, server))

struct Proposal {
  Ballot ballot;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(Proposal, (), (ballot, value))

// Phase 1: a proposer asks for a promise to refuse all lower ballots.
struct PrepareArgs {
  int64_t slot = 0;
  Ballot ballot;
};
BOOST_DESCRIBE_STRUCT(PrepareArgs, (), (slot, ballot))

struct PrepareReply {
  bool ok = false;    // the acceptor promises it
  Ballot promised;    // the highest ballot that the acceptor has promised
  Proposal accepted;  // if ok: the accepted proposal with the highest ballot, if there is one
};
BOOST_DESCRIBE_STRUCT(PrepareReply, (), (ok, promised, accepted))

// Phase 2: a proposer asks the acceptors to accept its proposal.
struct AcceptArgs {
  int64_t slot = 0;
  Proposal proposal;
};
BOOST_DESCRIBE_STRUCT(AcceptArgs, (), (slot, proposal))

struct AcceptReply {
  bool ok = false;  // the acceptor has accepted the proposal
  Ballot promised;  // the highest ballot that the acceptor has promised
};
BOOST_DESCRIBE_STRUCT(AcceptReply, (), (ok, promised))

// A value is chosen: a majority has accepted it in the same proposal.
struct LearnArgs {
  int64_t slot = 0;
  std::string value;
  // PB: by server, the last slot for which its service has called Done(), as far as the sender has
  // heard. A missing number is 0.
  std::vector<int64_t> done;
};
BOOST_DESCRIBE_STRUCT(LearnArgs, (), (slot, value, done))

struct LearnReply {
  std::vector<int64_t> done;  // PB: the same, as far as the receiver has heard
};
BOOST_DESCRIBE_STRUCT(LearnReply, (), (done))

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_MESSAGES_H_
