// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/drive.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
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

void DelayFirstReply(PaxosCluster& cluster, Director& director, const LateReply& schedule) {
  // Enough for a proposer that waits for each silent server in turn, and repeats its requests.
  constexpr absl::Duration kLongestAttempt = absl::Seconds(5);
  std::optional<Call> late;
  bool is_overtaken = false;
  director.SetRule([&](const Call& call) {
    if (call.from != 0) return Fate::kLose;
    if (call.method != schedule.method)
      return call.method == kPrepare ? Fate::kDeliver : Fate::kLose;
    if (!late.has_value()) {
      if (call.to != 1) return Fate::kLose;
      if (SaysYes(call)) late = call;
      return late.has_value() ? Fate::kHold : Fate::kDeliver;
    }
    const bool completes_majority = call.to != late->to && BallotOf(call) <= BallotOf(*late);
    if (call.to != schedule.next || completes_majority) return Fate::kLose;
    is_overtaken = is_overtaken || IsReply(call);
    return Fate::kDeliver;
  });
  cluster.Start(0, schedule.slot);
  // A proposer may wait for each reply. Then nothing overtakes the late one.
  director.TryAwait([&] { return is_overtaken; }, kLongestAttempt);
  if (late.has_value()) director.Deliver(*late);
  SleepMillis(600);  // a proposer may count only when its wait for the other replies has ended
  director.Heal();
  cluster.AwaitDecision(schedule.slot, cluster.All());
}

void RepeatRequests(Cluster& cluster, const Director& director, int from, int to) {
  std::set<std::string> repeated;  // many heartbeats are equal
  for (const Call& call : director.sent()) {
    if (!IsRequest(call) || !IsBetween(call, from, to)) continue;
    if (repeated.insert(call.args).second) cluster.network().Repeat(call);
  }
  SleepMillis(5);
}

void Finish(PaxosCluster& cluster, Director& director) {
  director.Heal();
  for (const int server : cluster.All()) cluster.StartOnce(server, kSlot);
  cluster.AwaitDecision(kSlot, cluster.All());
}

}  // namespace tests
