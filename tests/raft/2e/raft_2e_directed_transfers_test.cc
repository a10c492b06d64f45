// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2E: the messages of a leadership transfer arrive late. Section 3.10 of Ongaro's dissertation.

#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using labrpc::Call;

bool IsTimeoutNow(const Call& call) { return IsRequest(call, kTimeoutNow); }

Fate HoldTimeoutNow(const Call& call) { return IsTimeoutNow(call) ? Fate::kHold : Fate::kDeliver; }

// Checks that the leader rejects commands for 50 ms, which is shorter than any transfer may last.
// REQUIRES: it has just begun a transfer, and its TimeoutNow is held.
void CheckRejectsCommands(Cluster& cluster, int leader, int successor) {
  for (int i = 0; i < 10; ++i) {
    const auto started = cluster.Start(leader, cluster.NewCommand());
    if (started.has_value() && started->is_leader) {
      cluster.Accuse(
          leader, raft_rules::kTransferNoCommand,
          absl::StrFormat("n%d is handing over to n%d, but Start() accepted a command", leader,
                          successor),
          {.citation =
               "The successor would lack it, and lose the election. Once TransferLeadership() is "
               "called, a leader must reject commands (section 3.10 of the dissertation)."});
    }
    SleepMillis(5);
  }
}

// Returns false if the leader takes no command within the time in which it must give up a transfer.
bool TryAwaitTransferEnd(Director& director, int leader) {
  const auto takes_command = [&] {
    SleepMillis(50);
    return director.Give(leader).has_value();
  };
  return director.TryAwait(takes_command, raft_rules::kTransferEnds.time());
}

// The leader gives up a transfer, and commits a command without the successor. Only then does its
// TimeoutNow arrive. The oracles check that the successor gets no vote with its short log.
void DelayTimeoutNow(Cluster& cluster, Director& director) {
  const int leader = AwaitCalm(cluster).leader;
  const int successor = cluster.After(leader);
  director.SetRule(HoldTimeoutNow);
  ElectiveCalls(cluster).Transfer(leader, successor);
  SleepMillis(250);
  const std::optional<Call> late = director.FindHeld(IsTimeoutNow);
  if (!late.has_value()) return;
  director.SetRule(
      [=](const Call& call) { return call.to == successor ? Fate::kLose : Fate::kDeliver; });
  if (!TryAwaitTransferEnd(director, leader)) return;
  SleepMillis(250);
  director.Deliver(*late);
  SleepMillis(100);
}

LAB_TEST(Raft2E, NothingBehindTimeoutNow, 4, "A leader rejects commands during a transfer") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster);
  const Reign reign = AwaitCalm(cluster);
  const int successor = cluster.After(reign.leader);
  director.SetRule(HoldTimeoutNow);
  ElectiveCalls(cluster).Transfer(reign.leader, successor);
  CheckRejectsCommands(cluster, reign.leader, successor);
  director.Heal();
  DelayTimeoutNow(cluster, director);
  AgreeAgain(cluster, director);
  director.MaybeRestartAll();
}

// Delivers a copy of each earlier request of the RPCs of 2E, and checks that the leader stays.
void RepeatOldRequests(Cluster& cluster, const Director& director, const Reign& reign) {
  SleepMillis(250);  // all servers hear from the new leader
  const std::vector<Call> sent = director.sent();
  for (const Call& call : sent) {
    const bool is_of_stage =
        IsTimeoutNow(call) || IsRequest(call, kRequestVoteNow) || IsRequest(call, kPreVote);
    if (is_of_stage && !call.duplicate) cluster.network().Repeat(call);
  }
  CheckStays(
      cluster, reign, absl::Seconds(2), 3,
      {.advice = "The servers received each earlier TimeoutNow, RequestVoteNow and PreVote again.",
       .citation = "A request from an older term must change nothing (section 5.1)."});
}

// The held messages of earlier transfers arrive during a transfer that fails.
void DeliverInLaterTransfer(Cluster& cluster, Director& director, const Reign& reign) {
  const std::vector<Call> late = cluster.network().Held();
  const int successor = cluster.After(reign.leader);
  director.SetRule(HoldTimeoutNow);
  if (!ElectiveCalls(cluster).Transfer(reign.leader, successor)) return;
  for (const Call& call : late) cluster.network().Release(call.id);
  CheckRejectsCommands(cluster, reign.leader, successor);
  // TransferToNobody is about a leader that stays, but never gives up a transfer.
  if (!TryAwaitTransferEnd(director, reign.leader) && cluster.Leads(reign.leader)) return;
  CheckStays(
      cluster, reign, absl::Seconds(2), 3,
      {.advice = "It received the replies to TimeoutNows that it had sent in an earlier term.",
       .citation = "Such a reply must change nothing, unless its term is newer (section 5.1)."});
}

// The leadership goes once around the ring. The request of a transfer that failed, and the replies in
// the others, are held until their first sender leads again.
LAB_TEST(Raft2E, OldTimeoutNow, 3, "The messages of earlier transfers change nothing") {
  sim::Enforce(raft_rules::kVoteNow);
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster);
  const int first = AwaitCalm(cluster).leader;
  director.SetRule(HoldTimeoutNow);
  ElectiveCalls(cluster).Transfer(first, cluster.After(first));
  Reign reign = AwaitCalm(cluster);
  director.SetRule(
      [](const Call& call) { return IsReply(call, kTimeoutNow) ? Fate::kHold : Fate::kDeliver; });
  for (int transfer = 0; transfer < 3; ++transfer) {
    reign = AwaitTransfer(cluster, reign, cluster.After(reign.leader));
    RepeatOldRequests(cluster, director, reign);
  }
  DeliverInLaterTransfer(cluster, director, reign);
  director.MaybeRestartAll();
}

}  // namespace
}  // namespace tests
