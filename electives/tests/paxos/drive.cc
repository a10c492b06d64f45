// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/drive.h"

#include <algorithm>
#include <set>
#include <string>

namespace tests {
namespace {

using labrpc::Call;

// Decides the fates of the messages in one round.
class RoundRule {
 public:
  explicit RoundRule(const Round& round) : round_(round) {}

  Fate Decide(const Call& call) {
    if (call.from != round_.proposer) return Fate::kLose;
    const bool travels = (call.method == kPrepare && PrepareTravels(call)) ||
                         (call.method == kAccept && AcceptTravels(call));
    return travels ? Fate::kDeliver : Fate::kLose;
  }

  bool IsOver() const {
    constexpr size_t kMostBallots = 4;  // a proposer with a random order gets several chances
    if (!ballot_.has_value()) return promised_.size() > kMostBallots && has_proposed_;
    return answered_.size() == round_.accepts || has_given_up_;
  }

  int first_acceptor() const { return asked_.empty() ? round_.acceptors.front() : asked_.front(); }

 private:
  bool PrepareTravels(const Call& call) {
    if (ballot_.has_value()) {
      has_given_up_ = has_given_up_ || BallotOf(call) > *ballot_;
      return false;
    }
    if (SaysYes(call)) promised_.insert(BallotOf(call));
    return std::ranges::count(round_.voters, call.to) > 0;
  }

  bool AcceptTravels(const Call& call) {
    const paxos::Ballot ballot = BallotOf(call);
    // The proposer may still be busy with the ballot of an earlier round.
    if (!promised_.contains(ballot) || ballot != ballot_.value_or(ballot)) return false;
    has_proposed_ = true;
    if (std::ranges::count(asked_, call.to) == 0) {
      const bool is_acceptor = std::ranges::count(round_.acceptors, call.to) > 0;
      if (!is_acceptor || asked_.size() == round_.accepts) return false;
      asked_.push_back(call.to);
      ballot_ = ballot;
    }
    if (IsReply(call)) answered_.insert(call.to);
    return true;
  }

  const Round& round_;
  std::set<paxos::Ballot> promised_;  // by a voter, in this round
  bool has_proposed_ = false;
  std::optional<paxos::Ballot> ballot_;  // of the Accepts that travel
  std::vector<int> asked_;
  std::set<int> answered_;
  bool has_given_up_ = false;  // on `ballot_`
};

}  // namespace

paxos::Ballot BallotOf(const Call& call) {
  return call.method == kPrepare ? ReadMessage<paxos::PrepareArgs>(call.args).ballot
                                 : ReadMessage<paxos::AcceptArgs>(call.args).proposal.ballot;
}

bool SaysYes(const Call& call) {
  if (IsReply(call, kPrepare)) return ReadMessage<paxos::PrepareReply>(call.reply).ok;
  return IsReply(call, kAccept) && ReadMessage<paxos::AcceptReply>(call.reply).ok;
}

int Drive(PaxosCluster& cluster, Director& director, const Round& round) {
  // Enough for several slow ballots, and four rounds still fit into a run.
  constexpr absl::Duration kLongestRound = absl::Seconds(15);
  RoundRule rule(round);
  director.SetRule([&rule](const Call& call) { return rule.Decide(call); });
  cluster.StartOnce(round.proposer, kSlot);
  director.TryAwait([&rule] { return rule.IsOver(); }, kLongestRound);
  director.LoseAll();
  return rule.first_acceptor();
}

std::vector<int> Without(std::vector<int> servers, int server) {
  std::erase(servers, server);
  return servers;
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
