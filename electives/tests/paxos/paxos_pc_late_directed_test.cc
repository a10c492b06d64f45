// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: schedules with replies for an earlier ballot, and with slots at the edge of a snapshot.
// Some correct designs never reach these situations. Then the schedule ends early.

#include <cstdint>
#include <optional>
#include <vector>

#include "paxos/log_messages.h"
#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/paxos/drive.h"
#include "tests/paxos/drive_log.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/lost_messages.h"
#include "tests/raft/scenarios.h"

namespace tests {
namespace {

using labrpc::Call;

bool IsPromise(const Call& call) {
  return IsReply(call, kPrepareLog) && ReadMessage<paxos::PrepareLogReply>(call.reply).ok;
}

// The candidate gets its only promise when it has begun the next ballot.
void DelayToNextBallot(Director& director, int leader, int candidate, int voter) {
  std::optional<Call> late;
  bool has_begun_again = false;
  director.SetRule([&](const Call& call) {
    // The voter hears the leader, so its own ballot stays low.
    if (IsBetween(call, leader, voter)) return Fate::kDeliver;
    if (!IsBetween(call, candidate, voter) || call.method != kPrepareLog) return Fate::kLose;
    if (late.has_value()) {
      has_begun_again = has_begun_again || call.args != late->args;
      return Fate::kLose;
    }
    if (IsPromise(call)) late = call;
    return late.has_value() ? Fate::kHold : Fate::kDeliver;
  });
  director.TryAwait([&] { return has_begun_again; }, kSomeBallots);
  director.LoseAll();
  if (late.has_value()) director.Deliver(*late);
  director.Give(candidate);
  SleepMillis(20);
}

// The old leader's promise names a proposal. It arrives when the new leader has used that slot.
// Returns false if the old leader has not promised the winning ballot.
bool DelayToFirstCommand(Cluster& cluster, Director& director, int old_leader, int candidate) {
  director.LoseAll();
  director.Give(old_leader);
  GiveHeadStart(cluster, director, {old_leader, 3 - old_leader - candidate});
  director.SetRule([=](const Call& call) {
    if (call.from != candidate || call.method != kPrepareLog) return Fate::kLose;
    return call.to == old_leader && IsPromise(call) ? Fate::kHold : Fate::kDeliver;
  });
  if (!director.TryAwait([&] { return Leads(cluster, candidate); }, kSomeBallots)) return true;
  director.Give(candidate);
  SleepMillis(5);
  const Call* const last = director.LastSent(
      [=](const Call& call) { return call.from == candidate && IsRequest(call, kPrepareLog); });
  if (last == nullptr) return false;
  const std::optional<Call> late = director.FindHeld(
      [&](const Call& call) { return IsPromise(call) && call.args == last->args; });
  if (!late.has_value()) return false;
  director.Deliver(*late);
  director.SetRule({});
  SleepMillis(250);
  return true;
}

LAB_TEST(PaxosPC, LatePromises, 4, "A promise counts only in its own phase 1") {
  sim::Enforce(paxos_rules::kPromisesFirst);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  AgreeAgain(cluster, director);
  int leader = cluster.AwaitOneLeader();
  bool has_arrived = false;
  for (int tries = 0; tries < 3 && !has_arrived; ++tries) {
    has_arrived = DelayToFirstCommand(cluster, director, leader, cluster.After(leader));
    AgreeAgain(cluster, director);
    leader = cluster.AwaitOneLeader();
  }
  DelayToNextBallot(director, leader, cluster.After(leader), cluster.After(leader, 2));
  AgreeAgain(cluster, director);
  // The winner's own fibers are late if a higher ballot arrives before they start.
  Scenarios scenarios(cluster, Commands(cluster), /*crashes=*/false);
  // The rival's ballot is not always the higher one, so the sweep is repeated.
  Sweep(cluster).Run(std::vector(3, scenarios.OvertakenCandidate()), 12);
}

// A leader proposes a command with two ballots. `reply` is the fate of the only yes to the first one.
void ProposeTwice(Cluster& cluster, Director& director, Fate reply) {
  const int leader = cluster.AwaitOneLeader();
  const int early = cluster.After(leader);
  const int late = cluster.After(leader, 2);
  director.LoseAll();
  const std::optional<Director::Taken> taken = director.Give(leader);
  if (!taken.has_value()) return;
  const int64_t slot = taken->index;

  // One follower accepts the command. Its reply arrives at once, or in the next ballot.
  director.SetRule([=](const Call& call) {
    if (!IsBetween(call, leader, early)) return Fate::kLose;
    return IsReply(call) && IsAbout(call, slot) ? reply : Fate::kDeliver;
  });
  director.TryAwait(IsAccepted(director, slot), absl::Seconds(1));
  const std::vector<int> voters = {late, cluster.After(leader, 3)};
  for (const int voter : voters) cluster.Pause(voter);
  director.SetRule([=](const Call& call) {
    return call.to == leader && IsRequest(call, kPrepareLog) ? Fate::kDeliver : Fate::kLose;
  });
  director.TryAwait([&] { return !Leads(cluster, leader); }, kSomeBallots);
  GiveHeadStart(cluster, director, voters);

  // Another follower accepts it with the next ballot. Three servers have it, but it is not chosen.
  bool has_accepted = false;
  director.SetRule([&](const Call& call) {
    if (call.from != leader || call.to == early) return Fate::kLose;
    if (call.method == kAcceptLog && call.to != late) return Fate::kLose;
    has_accepted = has_accepted || (IsReply(call) && IsAbout(call, slot));
    return Fate::kDeliver;
  });
  director.TryAwait([&] { return has_accepted; }, kSomeBallots);
  for (const Call& held : cluster.network().Held()) {
    if (IsReply(held) && IsBetween(held, leader, early)) director.Deliver(held);
  }
  director.LoseAll();
  // The requests of the earlier ballot are late, too, although they come from the follower's leader.
  RepeatRequests(cluster, director, leader, late);
  SleepMillis(20);
}

LAB_TEST(PaxosPC, EarlierBallot, 4, "A re-elected leader ignores earlier acceptances") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster);
  AgreeAgain(cluster, director);
  for (const Fate reply : {Fate::kHold, Fate::kDeliver}) {
    ProposeTwice(cluster, director, reply);
    AgreeAgain(cluster, director);
  }
}

// All servers apply the slots before the next one with a snapshot. Returns that slot.
int64_t ApproachSnapshot(Cluster& cluster, Director& director) {
  constexpr int64_t kInterval = 10;  // of the service's snapshots, which begin with slot 9
  for (int i = 0; i < 3 * kInterval && cluster.last_committed() % kInterval != kInterval - 2; ++i) {
    AgreeAgain(cluster, director);
  }
  return cluster.last_committed() + 1;
}

// Only the leader and one follower apply the slot. Returns false if they do not.
bool ChooseWithout(Cluster& cluster, Director& director, int leader, int away, int64_t slot) {
  director.SetRule([=](const Call& call) {
    return call.from == leader && call.to != away ? Fate::kDeliver : Fate::kLose;
  });
  director.Give(leader);
  const bool is_applied =
      director.TryAwait([&] { return cluster.CountApplied(slot) >= 2; }, absl::Seconds(1));
  SleepMillis(5);  // the services make their snapshots
  return is_applied;
}

LAB_TEST(PaxosPC, SnapshotEdges, 4, "A server misses a snapshot's last slot, or any one message") {
  enum class Next : uint8_t { kLeaderStays, kAwayLeads, kFollowerLeads };
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  for (const Next next : {Next::kLeaderStays, Next::kAwayLeads, Next::kFollowerLeads}) {
    AgreeAgain(cluster, director);
    const int64_t slot = ApproachSnapshot(cluster, director);
    const int leader = cluster.AwaitOneLeader();
    const int away = cluster.After(leader);
    const int follower = cluster.After(leader, 2);
    if (!ChooseWithout(cluster, director, leader, away, slot)) continue;
    // The follower gets a forgotten slot again.
    const Call* const old = director.LastSent([&](const Call& call) {
      return IsRequest(call) && call.to == follower && IsAbout(call, slot - 1);
    });
    if (old != nullptr) cluster.network().Repeat(*old);
    if (next == Next::kLeaderStays) {
      const int64_t term = cluster.GetState(leader).value_or(raft::GetStateReply{}).term;
      director.Heal();
      cluster.AwaitApplied(slot, 3, term);
    } else {
      const int candidate = next == Next::kAwayLeads ? away : follower;
      LetOnlyCall(director, candidate);
      director.TryAwait([&] { return Leads(cluster, candidate); }, kSomeBallots);
    }
  }
  AgreeAgain(cluster, director);
  MayRestartAndAgree(cluster);
  LoseEachKindOfMessage(cluster, /*snapshots=*/true, ReadPaxosContent);
}

}  // namespace
}  // namespace tests
