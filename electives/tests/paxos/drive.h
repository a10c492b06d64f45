// Part of Raftlab, under the MIT License (see LICENSE).
//
// Directed tests of Paxos: a test decides which servers a proposer reaches in each phase.

#ifndef RAFTLAB_TESTS_PAXOS_DRIVE_H_
#define RAFTLAB_TESTS_PAXOS_DRIVE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "labrpc/network.h"
#include "paxos/messages.h"
#include "tests/paxos/paxos_cluster.h"
#include "tests/raft/directed.h"

namespace tests {

inline constexpr char kPrepare[] = "Paxos.Prepare";
inline constexpr char kAccept[] = "Paxos.Accept";

// All these tests are about one slot.
inline constexpr int64_t kSlot = 1;

// The ballot of a Prepare or an Accept.
paxos::Ballot BallotOf(const labrpc::Call& call);
// True for a reply that says yes to a Prepare or an Accept.
bool SaysYes(const labrpc::Call& call);

// A proposer may ask one acceptor after another, in any order, and stop once it cannot get a majority.
// So a test cannot choose who gets an Accept while it loses the others. It can rely only on this: if the
// voters and the proposer are a majority, the proposer asks some voter before it gives up.
struct Round {
  int proposer = 0;
  std::vector<int> voters;              // get its Prepare
  std::vector<int> acceptors = voters;  // may get its Accept
  size_t accepts = 1;                   // so many of them do: the first that the proposer asks
};

// Starts the slot at the proposer, if this is its first round. Lets only the messages of this round
// travel, until the acceptors have answered or the proposer has given up. Then loses all messages. The
// proposer's own acceptor needs no message.
//
// Returns the first acceptor that was asked. If the proposer never asks one, this returns any of them,
// and the schedule goes on: the oracle judges only what has happened, and Finish() checks the progress.
int Drive(PaxosCluster& cluster, Director& director, const Round& round);

// These servers, except one.
std::vector<int> Without(std::vector<int> servers, int server);

struct LateReply {
  int64_t slot = 0;              // a new one
  const char* method = kAccept;  // the phase that never reaches a majority
  int next = 1;                  // the server whose reply overtakes that of n1
};

// n0 proposes, and in one phase reaches only a single other server at a time. The first reply of n1 is
// delayed until `next` has answered: n1 any request, or another server a later ballot. So n0 is one short
// of a majority, unless it counts a server twice or mixes ballots. Then all servers must decide the slot.
// REQUIRES: four or five servers.
void DelayFirstReply(PaxosCluster& cluster, Director& director, const LateReply& schedule);

// All requests that one server has sent to another arrive again, including the lost ones.
void RepeatRequests(Cluster& cluster, const Director& director, int from, int to);

// Ends the schedule: all servers start the slot, and must decide the same value.
void Finish(PaxosCluster& cluster, Director& director);

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_DRIVE_H_
