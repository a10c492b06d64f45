// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/drive.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"

namespace tests {
namespace {

using labrpc::Call;

// True if the acceptor has accepted the proposal. For `may_refuse`, any answer is enough, and so is
// a later ballot of the proposer: it may send Accept only to the servers that have promised.
bool HasPlayedItsPart(std::span<const Call> calls, const Round& round, int acceptor,
                      const paxos::Ballot& ballot) {
  const bool may_refuse = acceptor == round.may_refuse;
  return std::ranges::any_of(calls, [&](const Call& call) {
    if (call.from != round.proposer) return false;
    if (may_refuse && IsRequest(call, kPrepare)) return BallotOf(call) > ballot;
    return call.to == acceptor && IsReply(call, kAccept) && (may_refuse || SaysYes(call)) &&
           BallotOf(call) == ballot;
  });
}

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
  paxos::Proposal proposal;
  size_t seen = 0;
  director.Await(
      [&] {
        const std::span calls = std::span(director.sent()).subspan(before);
        if (std::exchange(seen, calls.size()) == calls.size()) return false;
        return std::ranges::any_of(calls.rbegin(), calls.rend(), [&](const Call& call) {
          if (call.from != round.proposer || !IsReply(call, kAccept)) return false;
          proposal = ReadMessage<paxos::AcceptArgs>(call.args).proposal;
          return std::ranges::all_of(round.acceptors, [&](int acceptor) {
            return HasPlayedItsPart(calls, round, acceptor, proposal.ballot);
          });
        });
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
