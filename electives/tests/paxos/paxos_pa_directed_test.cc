// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PA: schedules in which a single wrong rule leads to a wrong proposal. The oracle
// (paxos_oracle.h) makes the checks.

#include <algorithm>
#include <span>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "tests/harness/registry.h"
#include "tests/paxos/drive.h"
#include "tests/paxos/rules.h"

namespace tests {
namespace {

using labrpc::Call;

LAB_TEST(PaxosPA, HighestBallotWins, 6, "The highest ballot wins, not the most votes") {
  sim::Enforce(paxos_rules::kHighestBallot);
  PaxosCluster cluster(world, {.servers = 7});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers());
  const int first = Drive(cluster, director, {.proposer = 0, .voters = {1, 2, 3}});
  const std::vector<int> others = Without({1, 2, 3, 4}, first);
  const int second = Drive(cluster, director, {.proposer = 6, .voters = others});
  // Two of these promises name the first value, and one names the second value.
  const int last = Without(others, second).front();
  Drive(cluster, director, {.proposer = last, .voters = {0, first, second}});
  Finish(cluster, director);
}

LAB_TEST(PaxosPA, LatePromise, 5, "A promise counts only for its own ballot") {
  sim::Enforce(paxos_rules::kPromisesFirst);
  PaxosCluster cluster(world, {});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers(), "a promise arrives during a later ballot");
  director.SetCheckup([&] { Finish(cluster, director); });
  const auto is_promise = [](const Call& call) {
    return call.from == 0 && call.to == 1 && IsReply(call, kPrepare);
  };
  director.SetRule([&](const Call& call) {
    if (call.from != 0 || call.to != 1) return Fate::kLose;
    return is_promise(call) ? Fate::kHold : Fate::kDeliver;
  });
  cluster.StartOnce(0, kSlot);
  const Call late = director.AwaitHeld(is_promise, "n1 answered n0's Prepare");
  Drive(cluster, director, {.proposer = 2, .voters = {1}});
  // A proposer may wait for each reply before it goes on. Then no promise can meet a later ballot,
  // and the promise arrives for a ballot that n2 has overtaken.
  director.TryAwait([&] {
    const Call* const last = director.LastSent(
        [](const Call& call) { return call.from == 0 && IsRequest(call, kPrepare); });
    return BallotOf(*last) > BallotOf(late);
  });
  director.Deliver(late);
  SleepMillis(20);
  Finish(cluster, director);
}

LAB_TEST(PaxosPA, AcceptIsAPromise, 5, "An acceptor rejects ballots below an accepted one") {
  sim::Enforce(paxos_rules::kKeepPromise);
  PaxosCluster cluster(world, {.servers = 5});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers(), "an Accept arrives after one with a higher ballot");
  director.SetCheckup([&] { Finish(cluster, director); });
  const auto is_late = [](const Call& call) {
    return call.from == 0 && (call.to == 1 || call.to == 2) && IsRequest(call, kAccept);
  };
  director.SetRule([&](const Call& call) {
    if (is_late(call)) return Fate::kHold;
    const bool travels =
        call.from == 0 && call.method == kPrepare && (call.to == 1 || call.to == 2);
    return travels ? Fate::kDeliver : Fate::kLose;
  });
  cluster.StartOnce(0, kSlot);
  const Call late = director.AwaitHeld(is_late, "n0 asked n1 or n2 to accept its proposal");
  const int acceptor = late.to;
  const int other = 3 - acceptor;
  // The acceptor has never promised the ballot of this proposal, so it may accept or refuse it.
  Drive(cluster, director,
        {.proposer = 4, .voters = {other, 3}, .acceptors = {acceptor, 3}, .accepts = 2});
  director.DeliverAndAwaitReply(late);
  Drive(cluster, director, {.proposer = other, .voters = {0, acceptor}});
  Finish(cluster, director);
}

LAB_TEST(PaxosPA, AcksOfOneBallot, 5, "Acceptances of different ballots do not add up") {
  PaxosCluster cluster(world, {.servers = 5});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers());
  const int early = Drive(cluster, director, {.proposer = 0, .voters = {1, 2}});
  const std::vector<int> others = Without({1, 2, 3}, early);
  const int rival = Drive(cluster, director, {.proposer = 4, .voters = others});
  const int late = Without(others, rival).front();
  // n0, `early` and `late` then have accepted the same value, but `early` with another ballot.
  Drive(cluster, director, {.proposer = 0, .voters = {early, late}, .acceptors = {late}});
  RepeatRequests(cluster.servers(), director, 0, late);  // n0's earlier ballots are late, too
  // The next promises of these three name equal values, but not the same proposal.
  director.SetRule([=](const Call& call) {
    const bool travels =
        call.from == 0 && (call.to == early || call.to == late) && call.method == kPrepare;
    return travels ? Fate::kDeliver : Fate::kLose;
  });
  SleepMillis(700);
  Drive(cluster, director, {.proposer = 4, .voters = {early, rival}, .accepts = 2});
  Finish(cluster, director);
  DelayFirstReply(cluster, director, {.slot = kSlot + 2, .method = kAccept, .next = 2});
}

LAB_TEST(PaxosPA, OwnPromise, 5, "A proposer's own acceptor also keeps its promises") {
  sim::Enforce(paxos_rules::kKeepPromise);
  PaxosCluster cluster(world, {});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers(), "a proposer's own acceptor has promised a higher ballot");
  director.SetCheckup([&] { Finish(cluster, director); });
  const auto is_promise = [](const Call& call) {
    return call.from == 0 && call.to == 1 && IsReply(call, kPrepare);
  };
  director.SetRule([&](const Call& call) {
    if (is_promise(call)) return Fate::kHold;
    const bool travels = (call.from == 0 && call.to == 1) ||
                         (call.from == 2 && call.to == 0 && call.method == kPrepare);
    return travels ? Fate::kDeliver : Fate::kLose;
  });
  cluster.StartOnce(0, kSlot);
  const Call late = director.AwaitHeld(is_promise, "n1 answered n0's Prepare");
  cluster.StartOnce(2, kSlot);
  director.Await(
      [&] {
        return director.LastSent([&](const Call& call) {
          return call.from == 2 && SaysYes(call) && BallotOf(call) > BallotOf(late);
        }) != nullptr;
      },
      "n0 promised n2 a higher ballot");
  // n0 has promises of a majority now. n1 accepts its proposal, but n0 itself may not.
  director.Deliver(late);
  SleepMillis(20);
  Finish(cluster, director);
}

LAB_TEST(PaxosPA, LearnsBallot, 5, "A rejected proposer learns the higher ballot") {
  PaxosCluster cluster(world, {.servers = 5});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers());
  // n2 and n3 promise higher and higher ballots to n0, which never gets an answer.
  director.SetRule([](const Call& call) {
    const bool arrives =
        call.from == 0 && (call.to == 2 || call.to == 3) && IsRequest(call, kPrepare);
    return arrives ? Fate::kDeliver : Fate::kLose;
  });
  cluster.StartOnce(0, kSlot);
  SleepMillis(40'000);
  cluster.servers().Disconnect(0);
  director.Heal();
  // n1 has seen none of these ballots. Every majority without n0 has.
  const size_t before = director.sent().size();
  cluster.StartOnce(1, kSlot);
  const auto has_overtaken = [&] {
    return std::ranges::any_of(std::span(director.sent()).subspan(before), [](const Call& call) {
      return call.from == 1 && (call.to == 2 || call.to == 3) && SaysYes(call);
    });
  };
  const sim::Rule& rule = paxos_rules::kLearnBallot;
  if (!director.TryAwait(has_overtaken, rule.time()) && !cluster.HasDecided(1, kSlot)) {
    cluster.servers().Fail(
        rule, "n2 and n3 have promised a high ballot to n0, which is disconnected",
        {.advice = absl::StrFormat("n1 has proposed for %s, and neither has promised it a ballot. "
                                   "A rejection reports the ballot that a proposer must exceed.",
                                   rule.Shown())});
  }
  cluster.AwaitDecision(kSlot, {1, 2, 3, 4});
}

LAB_TEST(PaxosPA, Duel, 6, "Proposers back off longer after each rejection") {
  const absl::Duration length = paxos_rules::kDuel.time(1);
  const int64_t most_calls = paxos_rules::kDuel.count();
  PaxosCluster cluster(world, {});
  cluster.AwaitFirstDecision(kSlot + 1);
  Director director(cluster.servers());
  // An Accept waits until a rival's Prepare has arrived, so it is always refused.
  director.SetRule([&](const Call& call) {
    if (IsRequest(call, kAccept)) return Fate::kHold;
    if (!IsRequest(call, kPrepare)) return Fate::kDeliver;
    for (const Call& held : cluster.servers().network().Held()) {
      if (held.from == call.from) continue;
      world.At(world.now() + 1'000'000,
               [&cluster, id = held.id] { cluster.servers().network().Release(id); });
    }
    return Fate::kDeliver;
  });
  for (const int server : {0, 1}) cluster.StartOnce(server, kSlot);
  sim::SleepFor(length);
  const int64_t calls = cluster.servers().network().rpcs();
  if (calls > most_calls) {
    cluster.servers().Fail(
        paxos_rules::kDuel,
        absl::StrFormat("two proposers refused each other for %s and made %d calls",
                        absl::FormatDuration(length), calls),
        {.advice = absl::StrFormat("At most %d are allowed.", most_calls),
         .citation = "After a refusal, wait for a random time before the next ballot, and longer "
                     "each time (section 2.4)."});
  }
  Finish(cluster, director);
}

}  // namespace
}  // namespace tests
