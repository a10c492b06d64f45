// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PA: checks of the page's steps. They give no points, and need none of the later steps. Until the last
// step, a proposer insists on its own value, so no two proposers of a slot reach phase 2 here.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/paxos/drive.h"
#include "tests/paxos/rules.h"
#include "tests/raft/support/step_failure.h"

namespace tests {
namespace {

using labrpc::Call;

// A proposer may ask one server after another, and wait for each of them.
constexpr absl::Duration kTimeForAllRequests = absl::Seconds(5);

Director::Filter RequestFrom(int proposer, const char* method) {
  return [=](const Call& call) { return call.from == proposer && IsRequest(call, method); };
}

// Fails the run unless a matching message leaves. `what` says that none did.
void AwaitMessage(PaxosCluster& cluster, Director& director, const Director::Filter& filter,
                  const std::string& what) {
  const sim::Rule& rule = paxos_rules::kDecisionAlone;
  if (LeavesWithin(director, rule.time(), filter)) return;
  sim::Failure failure = sim::FailureOf(
      rule,
      absl::StrFormat("the service of n0 called Start(), but %s within %s", what, rule.Shown()));
  failure.diagnosis = cluster.FindStrictAcceptor().value_or(sim::Diagnosis{.is_complete = true});
  cluster.servers().Fail(std::move(failure));
}

void AwaitYes(PaxosCluster& cluster, Director& director, const char* method) {
  const auto is_yes = [method](const Call& call) { return IsReply(call, method) && SaysYes(call); };
  AwaitMessage(cluster, director, is_yes, absl::StrFormat("no reply to %s said ok", method));
}

LAB_TEST(StepPA, SendsPrepare, 0, "Two proposers ask for promises, each with a ballot of its own") {
  sim::Enforce(paxos_rules::kOwnBallot);
  PaxosCluster cluster(world, {});
  Director director(cluster.servers());
  director.LoseAll();
  for (const int proposer : {0, 1}) cluster.Start(proposer, kSlot);
  AwaitMessage(cluster, director, RequestFrom(0, kPrepare), "n0 sent no Prepare");
  SleepMillis(100);
}

LAB_TEST(StepPA, Promises, 0, "An acceptor promises a ballot, and then rejects a lower one") {
  sim::Enforce(paxos_rules::kKeepPromise);
  PaxosCluster cluster(world, {});
  Director director(cluster.servers());
  cluster.Start(0, kSlot + 1);
  AwaitYes(cluster, director, kPrepare);

  director.SetRule([](const Call& call) {
    return IsRequest(call, kPrepare) && call.to == 1 ? Fate::kHold : Fate::kLose;
  });
  for (const int proposer : {0, 2}) cluster.Start(proposer, kSlot);
  std::optional<Call> higher;
  std::optional<Call> lower;
  const auto are_held = [&] {
    higher = director.FindHeld(RequestFrom(0, kPrepare));
    lower = director.FindHeld(RequestFrom(2, kPrepare));
    return higher.has_value() && lower.has_value();
  };
  if (!director.TryAwait(are_held, kTimeForAllRequests)) return;
  if (BallotOf(*higher) < BallotOf(*lower)) std::swap(higher, lower);
  director.Deliver(*higher);
  director.Deliver(*lower);
}

LAB_TEST(StepPA, Accepts, 0, "A proposer with a majority of promises gets its value accepted") {
  sim::Enforce(paxos_rules::kPromisesFirst);
  PaxosCluster cluster(world, {.servers = 5});
  Director director(cluster.servers());
  cluster.Start(0, kSlot);
  AwaitMessage(cluster, director, RequestFrom(0, kAccept), "n0 sent no Accept");
  AwaitYes(cluster, director, kAccept);

  cluster.servers().Partition({0, 1});
  cluster.Start(0, kSlot + 1);  // the oracle sees any Accept for this slot
  SleepMillis(1000);
}

// Either proposer may have the higher ballot, so each is the late one for one slot.
LAB_TEST(StepPA, LateAccept, 0, "An acceptor rejects a proposal below its promise") {
  sim::Overlook(paxos_rules::kPromiseNames);
  sim::Enforce(paxos_rules::kKeepPromise);
  PaxosCluster cluster(world, {});
  Director director(cluster.servers());
  for (const int late : {0, 2}) {
    director.SetRule([late](const Call& call) {
      if (call.to != 1) return Fate::kLose;
      if (call.from != late) return IsRequest(call, kPrepare) ? Fate::kDeliver : Fate::kLose;
      return IsRequest(call, kAccept) ? Fate::kHold : Fate::kDeliver;
    });
    const int64_t slot = kSlot + late;
    cluster.Start(late, slot);
    const auto is_held = [&] { return director.FindHeld(RequestFrom(late, kAccept)).has_value(); };
    if (!director.TryAwait(is_held, kTimeForAllRequests)) return;
    cluster.Start(2 - late, slot);
    SleepMillis(100);
    if (const auto accept = director.FindHeld(RequestFrom(late, kAccept)))
      director.Deliver(*accept);
  }
}

LAB_TEST(StepPA, NeedsMajority, 0, "Two of five acceptors choose no value") {
  sim::Overlook(paxos_rules::kPromiseNames);
  PaxosCluster cluster(world, {.servers = 5});
  Director director(cluster.servers());
  director.SetRule([](const Call& call) {
    return call.method == kAccept && call.to > 1 ? Fate::kLose : Fate::kDeliver;
  });
  cluster.Start(0, kSlot);
  SleepMillis(1000);
  cluster.CheckOpen(kSlot, "only two of five servers have received an Accept");
}

LAB_TEST(StepPA, LostNews, 0, "A server learns a value that was chosen in its absence") {
  PaxosCluster cluster(world, {});
  cluster.servers().Disconnect(2);
  cluster.Start(0, kSlot);
  cluster.AwaitDecision(kSlot, {0, 1});
  SleepMillis(10'000);  // all calls to n2 fail in this time
  cluster.servers().Connect(2);
  cluster.AwaitDecision(kSlot, {2});
}

LAB_TEST(StepPA, TriesAgain, 0, "A proposer tries again after an attempt without a majority") {
  PaxosCluster cluster(world, {});
  cluster.servers().Disconnect(0);
  cluster.Start(0, kSlot);
  SleepMillis(2000);
  cluster.servers().Connect(0);
  cluster.AwaitDecision(kSlot, cluster.All());
}

}  // namespace
}  // namespace tests
