// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/drive.h"

#include <algorithm>

#include "absl/strings/str_format.h"

namespace tests {
namespace {

using labrpc::Call;

}  // namespace

paxos::Ballot BallotOf(const Call& call) {
  return call.method == kPrepare ? ReadMessage<paxos::PrepareArgs>(call.args).ballot
                                 : ReadMessage<paxos::AcceptArgs>(call.args).proposal.ballot;
}

bool SaysYes(const Call& call) {
  if (IsReply(call, kPrepare)) return ReadMessage<paxos::PrepareReply>(call.reply).ok;
  return IsReply(call, kAccept) && ReadMessage<paxos::AcceptReply>(call.reply).ok;
}

paxos::Proposal Drive(PaxosCluster& cluster, Director& director, const Round& round) {
  const size_t before = director.sent().size();
  director.SetRule([round](const Call& call) {
    const std::vector<int>& to = call.method == kPrepare ? round.voters : round.acceptors;
    const bool travels = call.from == round.proposer &&
                         (call.method == kPrepare || call.method == kAccept) &&
                         std::ranges::find(to, call.to) != to.end();
    return travels ? Fate::kDeliver : Fate::kLose;
  });
  cluster.StartOnce(round.proposer, kSlot);
  const auto has_accepted = [&](int acceptor, const paxos::Ballot& ballot) {
    return std::any_of(director.sent().begin() + static_cast<ptrdiff_t>(before),
                       director.sent().end(), [&](const Call& call) {
                         return call.from == round.proposer && call.to == acceptor &&
                                IsReply(call, kAccept) &&
                                (SaysYes(call) || acceptor == round.may_refuse) &&
                                BallotOf(call) == ballot;
                       });
  };
  paxos::Proposal proposal;
  director.Await(
      [&] {
        const Call* const last = director.LastSent([&](const Call& call) {
          return call.from == round.proposer && IsRequest(call, kAccept);
        });
        if (last == nullptr) return false;
        proposal = ReadMessage<paxos::AcceptArgs>(last->args).proposal;
        return std::ranges::all_of(round.acceptors,
                                   [&](int node) { return has_accepted(node, proposal.ballot); });
      },
      absl::StrFormat("n%d got a proposal accepted by the chosen servers", round.proposer));
  director.LoseAll();
  return proposal;
}

void Finish(PaxosCluster& cluster, Director& director) {
  director.Heal();
  for (const int server : cluster.All()) cluster.StartOnce(server, kSlot);
  cluster.AwaitDecision(kSlot, cluster.All());
}

}  // namespace tests
