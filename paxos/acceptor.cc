// Part of Raftlab, under the MIT License (see LICENSE).
//
// The acceptor.

#include "paxos/paxos.h"

namespace paxos {

PrepareReply Paxos::Prepare(const PrepareArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.slot < FirstKept()) return {.ok = false};  // a forgotten slot is not an empty one
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.ballot;
  Save();
  return {.ok = true, .promised = acceptor.promised, .accepted = acceptor.accepted};
}

AcceptReply Paxos::Accept(const AcceptArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.slot < FirstKept()) return {.ok = false};
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.proposal.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.proposal.ballot;  // to accept a proposal is a promise, too
  acceptor.accepted = args.proposal;
  Save();
  return {.ok = true, .promised = acceptor.promised};
}

}  // namespace paxos
