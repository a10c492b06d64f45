// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: schedules with a hole, a lost proposer, an old proposal, and forgotten slots.

#include <optional>
#include <set>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "tests/harness/registry.h"
#include "tests/paxos/drive_log.h"
#include "tests/paxos/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

LAB_TEST(PaxosPC, Hole, 8, "A new leader fills the holes in its log") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  Director director(cluster, "a leader leaves a hole in the log");
  std::optional<Director::Taken> lost;
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    director.LoseAll();
    lost = director.Give(leader);
    if (!lost.has_value()) return false;
    director.SetRule([&lost, leader](const Call& call) {
      return call.from == leader && !IsAbout(call, lost->index) ? Fate::kDeliver : Fate::kLose;
    });
    const std::optional<Director::Taken> later = director.Give(leader);
    if (!later.has_value()) return false;
    // No hole arises if the leader always sends both slots together, or if followers refuse gaps.
    director.TryAwait(IsAccepted(director, later->index), absl::Seconds(2));
    cluster.Crash(leader);
    return true;
  });
  director.Heal();
  const absl::Time end = sim::Now() + paxos_rules::kFillHoles.time();
  while (cluster.last_committed() < lost->index && sim::Now() < end) {
    for (int server = 0; server < cluster.size(); ++server) {
      cluster.Start(server, cluster.NewCommand());
    }
    SleepMillis(200);
  }
  if (cluster.last_committed() < lost->index) {
    cluster.Fail(
        paxos_rules::kFillHoles,
        absl::StrFormat("the proposal for slot %d was lost with the old leader, which had also "
                        "proposed a later slot",
                        lost->index),
        {.advice = absl::StrFormat("In %s with new commands, no server has applied that slot.",
                                   paxos_rules::kFillHoles.Shown())});
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  MayRestartAndAgree(cluster);
}

LAB_TEST(PaxosPC, LostProposer, 4, "A promise does not stop the timer") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  Director director(cluster);
  // Only the Prepares of the first proposer arrive. It hears no answer, so it never leads.
  int proposer = -1;
  std::set<int> answered;
  director.SetRule([&](const Call& call) {
    if (call.method != kPrepareLog) return Fate::kLose;
    if (proposer == -1) proposer = call.from;
    if (call.from != proposer) return Fate::kLose;
    if (IsReply(call)) answered.insert(call.to);
    return IsRequest(call) ? Fate::kDeliver : Fate::kLose;
  });
  director.TryAwait([&] { return answered.size() == 2; }, absl::Seconds(5));
  if (proposer != -1) cluster.Crash(proposer);
  director.Heal();
  cluster.AwaitOneLeader();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
}

LAB_TEST(PaxosPC, OldProposal, 8, "A follower does not apply an old leader's proposal") {
  Cluster cluster(world, {.servers = 5});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  Director director(cluster, "only one follower has a proposal of the old leader");
  int follower = -1;
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    // A leader may stop asking once it cannot get a majority, so the follower is the first that it asks.
    follower = -1;
    director.SetRule([&follower, leader, slot = cluster.last_committed() + 1](const Call& call) {
      if (call.from != leader) return Fate::kLose;
      if (follower == -1 && IsAbout(call, slot)) follower = call.to;
      return follower == -1 || call.to == follower ? Fate::kDeliver : Fate::kLose;
    });
    const std::optional<Director::Taken> old = director.Give(leader);
    if (!old.has_value()) return false;
    director.Await(IsAccepted(director, old->index), "a single follower accepted a command");
    if (follower == -1) return director.TryAgain("the command got the next slot");
    cluster.Disconnect(leader);
    return true;
  });
  // Three servers choose another command for that slot.
  cluster.Crash(follower);
  director.Heal();
  for (int i = 0; i < 2; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }
  SleepMillis(500);  // all three know that it is chosen
  // The next leader needs the follower, and tells it how far all slots are chosen.
  cluster.Disconnect(cluster.AwaitOneLeader());
  SleepMillis(1000);
  cluster.RestartAndConnect(follower);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  MayRestartAndAgree(cluster);
}

LAB_TEST(PaxosPC, ForgottenIsNoHole, 8, "A new leader never fills a forgotten slot with a no-op") {
  sim::Enforce(paxos_rules::kPromiseNames);
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int away = cluster.After(cluster.AwaitOneLeader());
  cluster.Disconnect(away);
  for (int i = 0; i < 15; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  }
  // The others have snapshots. The server that was away must learn everything in phase 1.
  Director director(cluster, "a new leader lacks slots that the others have forgotten");
  LetOnlyCall(director, away);
  cluster.Connect(away);
  const auto leads = [&] { return Leads(cluster, away); };
  // Servers with shorter timeouts always have higher ballots, unless they are paused for a while.
  for (int tries = 0; tries < 3 && !director.TryAwait(leads, kSomeBallots); ++tries) {
    for (const int steps : {1, 2}) cluster.Pause(cluster.After(away, steps));
    sim::SleepFor(kSomeBallots);
    for (const int steps : {1, 2}) cluster.Resume(cluster.After(away, steps));
  }
  director.Await(leads, "the server that was away became the leader");
  // A voter with a higher ballot may depose it at once, so only the healed cluster must make progress.
  if (const std::optional<Director::Taken> taken = director.Give(away)) {
    director.TryAwaitApplied(taken->index, 3, absl::Seconds(1));
  }
  AgreeAgain(cluster, director);
  MayRestartAndAgree(cluster);
}

}  // namespace
}  // namespace tests
