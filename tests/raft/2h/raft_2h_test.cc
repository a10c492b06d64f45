// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2H: reads without log entries. Section 6.4 of Ongaro's dissertation. The class Reads checks
// every answer, so most tests only make a wrong answer likely.

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"
#include "tests/raft/recovery.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/administrator.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/requests.h"
#include "tests/raft/support/faults/weather.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/support/reads.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

// Returns as soon as one server has applied the command.
int64_t Write(Cluster& cluster) {
  return cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});
}

void CheckReadsNeedNoEntries(Reads& reads) {
  constexpr int kReads = raft_rules::kReadNoEntry.count(1);
  Cluster& cluster = reads.cluster();
  const int64_t before = Write(cluster);
  for (int i = 0; i < kReads; ++i) reads.AwaitRead();
  const int64_t entries = Write(cluster) - before - 1;
  const bool needs_no_entries = entries < raft_rules::kReadNoEntry.count();
  sim::CountOccasion(raft_rules::kReadNoEntry, /*is_done=*/needs_no_entries);
  if (needs_no_entries) return;
  cluster.FailUnlessExcused(
      raft_rules::kReadNoEntry,
      absl::StrFormat("%d reads added %d entries to the log", kReads, entries),
      {.advice = "Only the first read of a term may need an entry (dissertation, section 6.4)."});
}

LAB_TEST(Raft2H, ReadsSeeWrites, 3, "A read sees the preceding write") {
  sim::Enforce(raft_rules::kReadNoEntry);
  Reads reads(world, {.servers = 3});
  for (int i = 0; i < 5; ++i) {
    Write(reads.cluster());
    reads.AwaitRead();
  }
  CheckReadsNeedNoEntries(reads);
  for (int i = 0; i < 2; ++i) reads.AwaitManyReads();
}

LAB_TEST(Raft2H, Speed, 1, "A read does not wait for the next heartbeat") {
  sim::Enforce(raft_rules::kReadNoEntry);
  constexpr int kReads = 30;
  const int64_t most = absl::ToInt64Milliseconds(raft_rules::kReadSpeed.time());
  Reads reads(world, {.servers = 3});
  AwaitCalm(reads.cluster());
  const absl::Time began = sim::Now();
  for (int i = 0; i < kReads; ++i) reads.AwaitRead();
  const int64_t millis = absl::ToInt64Milliseconds(sim::Now() - began) / kReads;
  if (millis > most) {
    reads.cluster().Fail(
        raft_rules::kReadSpeed, absl::StrFormat("a read takes %d ms on average", millis),
        {.advice = absl::StrFormat("Expected at most %d. Heartbeats must be sent at once for a "
                                   "read, and their replies must wake the read.",
                                   most)});
  }
  CheckReadsNeedNoEntries(reads);
  const auto read = [&] { reads.AwaitRead(); };
  CheckRecovery(reads.cluster(),
                {.restarts = true,
                 .most_faults = 3,
                 .operate = CommitOneCommand(reads.cluster()),
                 .measure = AverageDuration(raft_rules::kReadSpeed, "a read", read)});
}

LAB_TEST(Raft2H, OneServer, 1, "A single server serves reads, even after a restart") {
  Reads reads(world, {.servers = SupportedSize(1)});
  Write(reads.cluster());
  reads.cluster().RestartAndConnect(0);
  reads.AwaitRead();
  CheckReadsNeedNoEntries(reads);
}

// The new leader does not know that the last entry is committed. Its only follower lacks that entry.
// So the first reply is a refusal, which confirms the leader but commits nothing.
LAB_TEST(Raft2H, FirstRead, 3, "A new leader serves reads before any write") {
  sim::Enforce(raft_rules::kReadNoEntry);
  Reads reads(world, {.servers = 3});
  Cluster& cluster = reads.cluster();
  Director director(cluster);
  const int leader = AwaitCalm(cluster).leader;
  cluster.Crash(cluster.After(leader));
  Write(cluster);
  cluster.Crash(leader);
  director.SetRule([](const labrpc::Call& call) {
    return call.method == kAppendEntries ? Fate::kLose : Fate::kDeliver;
  });
  cluster.RestartAndConnect(cluster.After(leader));
  const auto from_new_leader = [&](const labrpc::Call& call) {
    return call.from != leader && call.method == kAppendEntries;
  };
  director.TryAwait([&] { return director.LastSent(from_new_leader) != nullptr; },
                    absl::Seconds(10));
  director.Heal();
  reads.AwaitRead();
  CheckReadsNeedNoEntries(reads);
}

// The second read makes the leader ask again, so each reachable server replies twice after the first.
void StartTwoReads(Reads& reads, int leader) {
  for (int i = 0; i < 2; ++i) {
    reads.Start(leader);
    SleepMillis(15);
  }
}

LAB_TEST(Raft2H, Minority, 2, "A leader without a majority serves no reads") {
  sim::Enforce(raft_rules::kReadNoEntry);
  Reads reads(world, {.servers = 4});
  Cluster& cluster = reads.cluster();
  Director director(cluster);
  const Reign reign = AwaitCalm(cluster);
  reads.AwaitRead();
  ShortQuorum quorum(cluster, director, reign, AllServers(cluster));
  StartTwoReads(reads, reign.leader);
  SleepMillis(3000);
  quorum.LeaveBareMajority();
  CheckReadsNeedNoEntries(reads);
}

// Begins a read, and holds its request to one follower, and the reply of the other.
void HoldRound(Reads& reads, Director& director, int leader) {
  const int one = reads.cluster().After(leader);
  director.SetRule([=](const labrpc::Call& call) {
    if (call.from != leader) return Fate::kLose;
    return call.to == one || IsReply(call) ? Fate::kHold : Fate::kDeliver;
  });
  reads.Start(leader);
  SleepMillis(50);
}

// Begins a read whose own requests are lost, and delivers the held messages of the earlier read.
void DeliverOldRound(Reads& reads, Director& director, int leader) {
  director.SetRule(
      [](const labrpc::Call& call) { return IsReply(call) ? Fate::kDeliver : Fate::kLose; });
  reads.Start(leader);
  SleepMillis(20);
  while (const auto held = director.FindHeld([](const labrpc::Call&) { return true; })) {
    director.Deliver(*held);
  }
  SleepMillis(100);
  director.Heal();
}

LAB_TEST(Raft2H, OldReplies, 2, "Replies to earlier requests do not confirm a read") {
  sim::Enforce(raft_rules::kReadNoEntry);
  Reads reads(world, {.servers = 3});
  Cluster& cluster = reads.cluster();
  Director director(cluster, "a leader gets the replies to its requests of an earlier term");
  int leader = AwaitCalm(cluster).leader;
  HoldRound(reads, director, leader);
  DeliverOldRound(reads, director, leader);
  CheckReadsNeedNoEntries(reads);

  // The same when the leader leads again. After the reads above, the old round has a higher number
  // than the first round of the new term. The late request gets a reply with the new term.
  leader = cluster.AwaitOneLeader();
  HoldRound(reads, director, leader);
  director.LoseAll();
  if (!TryAwaitStepDown(cluster, director, leader)) return;  // a mistake of 2E
  director.Elect(leader, {cluster.After(leader), cluster.After(leader, 2)});
  Write(cluster);
  DeliverOldRound(reads, director, leader);
  reads.AwaitRead();
}

// A read begins at a deposed leader, after its successor has applied an entry. A moment later the
// first server leads again. It has that entry, but does not know that it is committed.
void ReadBetweenTwoTerms(Reads& reads, Director& director) {
  using labrpc::Call;
  Cluster& cluster = reads.cluster();
  const int first = AwaitCalm(cluster).leader;
  const int second = cluster.After(first);
  const auto soon = [&](const std::function<bool()>& happened) {
    return director.TryAwait(happened, absl::Milliseconds(300));
  };
  // The TimeoutNow comes only after the first leader has given up the transfer.
  const auto is_timeout_now = [](const Call& call) { return IsRequest(call, kTimeoutNow); };
  director.SetRule(
      [=](const Call& call) { return is_timeout_now(call) ? Fate::kHold : Fate::kDeliver; });
  ElectiveCalls(cluster).Transfer(first, second);
  if (!soon([&] { return director.FindHeld(is_timeout_now).has_value(); })) return;
  const Call timeout_now = *director.FindHeld(is_timeout_now);
  Write(cluster);
  SleepMillis(250);  // all servers get the entry
  director.SetRule([=](const Call& call) {
    if (call.to == first && IsRequest(call, kAppendEntries)) return Fate::kHold;
    const bool is_apart = call.from == first || (call.to == first && IsRequest(call));
    return is_apart ? Fate::kLose : Fate::kDeliver;
  });
  director.Deliver(timeout_now);
  const auto entry = director.Give(second);
  if (!entry.has_value() || !soon([&] { return cluster.HasApplied(second, entry->index); })) return;
  const auto tells_commit = [=](const Call& call) {
    return call.from == second && IsRequest(call, kAppendEntries) &&
           ReadAppendRequest(call).leader_commit >= entry->index;
  };
  director.SetRule([=](const Call& call) {
    const bool is_old = call.from == first && IsRequest(call, kAppendEntries) &&
                        ReadAppendRequest(call).term < entry->term;
    return is_old || tells_commit(call) ? Fate::kLose : Fate::kDeliver;
  });
  reads.Start(first);
  sim::Go("reader", [&reads, first] {  // these reads meet the save of the newer term
    for (int i = 0; i < 4; ++i) {
      sim::SleepFor(absl::Microseconds(500));
      reads.Start(first);
    }
  });
  for (const Call& held : cluster.network().Held()) {
    if (held.from == second && IsRequest(held, kAppendEntries) && !tells_commit(held))
      director.Deliver(held);
  }
  ElectiveCalls(cluster).Transfer(second, first);
  SleepMillis(300);
}

LAB_TEST(Raft2H, PausedLeader, 2, "A paused leader resumes after another is elected") {
  sim::Enforce(raft_rules::kReadNoEntry);
  Reads reads(world,
              {.servers = 3, .slowest_save = absl::Milliseconds(VariantOfSeed(world, 2) * 4)});
  Cluster& cluster = reads.cluster();
  const int leader = AwaitCalm(cluster).leader;
  reads.AwaitRead();
  cluster.Disconnect(leader);
  cluster.Pause(leader);
  Write(cluster);
  cluster.Connect(leader);
  cluster.Resume(leader);
  reads.Start(leader);
  SleepMillis(1000);
  Director director(cluster);
  ReadBetweenTwoTerms(reads, director);
  director.Heal();
  CheckReadsNeedNoEntries(reads);
}

// The leader reaches the learner and one other voter. That is one short of a majority of the four
// voters, and also of the three that remain when the leader has removed itself.
LAB_TEST(Raft2H, Learners, 1, "Only voters confirm a read") {
  sim::Enforce(raft_rules::kReadNoEntry);
  std::set<int> voters = {0, 1, 2, 3};
  Reads reads(world, {.servers = 5, .founders = voters});
  Cluster& cluster = reads.cluster();
  reads.AwaitRead();
  Administrator administrator(cluster);
  Director director(cluster);
  administrator.Await(raft::Change::kAddLearner, 4);
  const Reign reign = AwaitCalm(cluster);
  ShortQuorum quorum(cluster, director, reign, voters);
  StartTwoReads(reads, reign.leader);

  administrator.BeginAt(reign.leader, raft::Change::kRemove, reign.leader);
  voters.erase(reign.leader);
  reads.SetVoters(voters);
  StartTwoReads(reads, reign.leader);
  SleepMillis(1000);
  quorum.LeaveBareMajority();
  administrator.Remove(reign.leader);
  CheckReadsNeedNoEntries(reads);
}

LAB_TEST(Raft2H, Swarm, 4, "Reads and writes under changing faults") {
  const Forecast forecast = DrawForecast(
      world, {.crashes = true, .slow_disks = true, .pairs_apart = true, .stream = "2H"});
  const bool changes = world.choices("test").Chance(1, 2, "changes");
  Reads reads(world, {.servers = changes || world.choices("test").Chance(1, 2, "five") ? 5 : 3,
                      .snapshots = true,
                      .slowest_save = forecast.slowest_save,
                      .founders = changes ? std::optional(std::set{0, 1, 2}) : std::nullopt});
  if (changes) reads.AllowOtherVoters();
  Cluster& cluster = reads.cluster();
  Weather weather(cluster, forecast);
  const auto read = [&reads](int server) { return reads.Start(server).has_value(); };
  Requests(cluster, weather, {.transfers = true, .changes = changes, .read = read})
      .MakeFor(absl::Seconds(15));
  weather.End();
  changes ? cluster.HealAll() : void(cluster.HealMajority());
  SleepMillis(3000);  // calls from the time of the faults end
  reads.AwaitRead();
  CheckReadsNeedNoEntries(reads);
}

LAB_TEST(Raft2H, Windows, 3, "A message arrives while a lock is released") {
  Reads reads(world, {.servers = 3, .steady = true});
  Cluster& cluster = reads.cluster();
  const auto read = [&](int /*client*/, int server) { reads.Start(server); };
  const auto write_and_read = [&] {
    Write(cluster);
    reads.AwaitRead();
  };
  Scenarios scenarios(cluster, {read, write_and_read}, /*crashes=*/true);
  Sweep(cluster).Run({scenarios.StalledLeader(), scenarios.Election()}, 12);
  CheckReadsNeedNoEntries(reads);
}

}  // namespace
}  // namespace tests
