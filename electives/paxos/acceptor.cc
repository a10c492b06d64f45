// Part of Raftlab, under the MIT License (see LICENSE).
//
// The acceptor (section 2.2). It has one rule: never say yes to a ballot below the promised one
// (P1a). A refusal names the promised ballot, so that the proposer can choose a higher one.

#include "paxos/paxos.h"

namespace paxos {

PrepareReply Paxos::Prepare(const PrepareArgs& args) {
  sim::MutexLock lock(&mu_);
  // [PB] A forgotten slot is not an empty one: a promise would let a second value be chosen.
  if (args.slot < FirstKept()) return {.ok = false};
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.ballot;
  Save();  // [PB]
  return {.ok = true, .promised = acceptor.promised, .accepted = acceptor.accepted};
}

AcceptReply Paxos::Accept(const AcceptArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.slot < FirstKept()) return {.ok = false};  // [PB]
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.proposal.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.proposal.ballot;  // to accept a proposal is a promise, too
  acceptor.accepted = args.proposal;
  Save();  // [PB]
  return {.ok = true, .promised = acceptor.promised};
}

}  // namespace paxos
