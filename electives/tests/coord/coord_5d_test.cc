// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5D: a lock and an election. Whenever a client gets the lock, no other client may hold it
// (lock_clients.h).

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/weather.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/lock_clients.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

using coord::Get;
using coord::Sync;

constexpr absl::Duration kLockTimeout = absl::Seconds(2);
constexpr absl::Duration kLongestGap = coord_rules::kLockPasses.time();

// A session must end before the next client can get the lock.
absl::Duration GapAfterLoss() { return LongestSilence(kLockTimeout) + kLongestGap; }

// The client gets the lock, keeps it for a while, and gives it back.
void TakeTurn(CoordCluster& cluster, LockClients& locks, int client, uint64_t most_millis) {
  if (locks.Acquire(client)) {
    SleepMillis(RandomMillis(cluster, most_millis));
    locks.Release(client);
  } else {
    locks.Restart(client);
  }
  SleepMillis(1 + RandomMillis(cluster, most_millis));
}

void TakeTurns(CoordCluster& cluster, LockClients& locks, int clients, uint64_t most_millis) {
  for (int client = 0; client < clients; ++client) {
    cluster.BeginWork(client, [&cluster, &locks, client, most_millis] {
      TakeTurn(cluster, locks, client, most_millis);
    });
  }
}

// Clients that wait for the lock, in the order of their numbers.
void QueueUp(LockClients& locks, int first, int end) {
  for (int client = first; client < end; ++client) {
    locks.BeginAcquire(client);
    SleepMillis(150);
  }
}

LAB_TEST(Coord5D, Lock, 6, "Clients take turns") {
  constexpr int kClients = 6;
  CoordCluster cluster(world,
                       {.clients = kClients, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, kClients);
  TakeTurns(cluster, locks, kClients, 50);
  SleepMillis(2000);
}

void CheckQuietWaiter(CoordCluster& cluster, int client) {
  const sim::Rule& rule = coord_rules::kQuietWaiter;
  const labrpc::Network& network = cluster.servers().network();
  const int64_t before = network.sent(cluster.NodeOf(client));
  sim::SleepFor(rule.time(1));
  const int64_t calls = network.sent(cluster.NodeOf(client)) - before;
  if (calls <= rule.count()) return;
  cluster.Fail(rule,
               absl::StrFormat("client %d waits for the lock, and has made %d calls in %s", client,
                               calls, absl::FormatDuration(rule.time(1))),
               {.advice = "Acquire() must wait for an event, or pause."});
}

LAB_TEST(Coord5D, Keeps, 6, "A client keeps the lock until it releases it") {
  CoordCluster cluster(
      world, {.servers = 3, .clients = 3, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, 3);
  locks.AcquireFree(0);
  QueueUp(locks, 1, 3);
  CheckQuietWaiter(cluster, 1);
  // The first election may have taken long.
  sim::SleepFor(kLockTimeout - coord_rules::kQuietWaiter.time(1));
  for (int i = 0; i < 15; ++i) {
    locks.CheckKeeps(0);
    SleepMillis(200);
  }
  locks.Release(0);
  const int next = locks.AwaitOther(0, kLongestGap, "client 0 has given it back, and others wait");
  sim::SleepFor(kLockTimeout / 2);
  locks.CheckKeeps(next);
  for (const int client : {0, next}) locks.CheckHolder(client);
}

struct Traffic {
  absl::Duration length;
  std::vector<int64_t> calls;  // by client
};

// Counts the calls that each client makes during `phase`.
Traffic CountCalls(CoordCluster& cluster, int clients, const std::function<void()>& phase) {
  const labrpc::Network& network = cluster.servers().network();
  const absl::Time start = sim::Now();
  std::vector<int64_t> calls;
  for (int client = 0; client < clients; ++client) {
    calls.push_back(-network.sent(cluster.NodeOf(client)));
  }
  phase();
  for (int client = 0; client < clients; ++client) {
    calls[static_cast<size_t>(client)] += network.sent(cluster.NodeOf(client));
  }
  return {.length = sim::Now() - start, .calls = std::move(calls)};
}

LAB_TEST(Coord5D, NoHerd, 8, "A release wakes one client") {
  constexpr int kClients = 16;
  constexpr int kReleases = 6;
  static constexpr absl::Duration kPeriod = absl::Milliseconds(500);
  CoordCluster cluster(world, {.servers = 3, .clients = kClients, .only_locks = true});
  LockClients locks(cluster, kClients);
  locks.AcquireFree(0);
  QueueUp(locks, 1, kClients);

  SleepMillis(500);  // the last client takes its place

  // Clients that poll make fewer or more calls as the queue shrinks, so the releases lie between two
  // quiet periods. The busier one is the baseline.
  const Traffic before = CountCalls(cluster, kClients, [] { sim::SleepFor(kReleases * kPeriod); });
  const Traffic busy = CountCalls(cluster, kClients, [&locks] {
    for (int holder = 0, i = 0; i < kReleases; ++i) {
      const absl::Time next = sim::Now() + kPeriod;
      locks.Release(holder);
      holder = locks.AwaitOther(holder, kLongestGap, "it is free, and many wait");
      if (sim::Now() < next) sim::SleepUntil(next);
    }
  });
  const Traffic after = CountCalls(cluster, kClients, [&busy] { sim::SleepFor(busy.length); });
  int64_t waiting = 0, more_than_before = 0, more_than_after = 0, variance = 0;
  for (size_t client = 0; client < kClients; ++client) {
    if (!locks.IsWaiting(static_cast<int>(client))) continue;
    ++waiting;
    const int64_t calls_before = before.calls[client] * busy.length / before.length;
    more_than_before += busy.calls[client] - calls_before;
    more_than_after += busy.calls[client] - after.calls[client];
    const int64_t difference = after.calls[client] - calls_before;
    variance += difference * difference;
  }
  // Random pauses make any two periods differ. The two quiet ones show by how much, and a herd must
  // exceed the allowance by several standard deviations.
  constexpr int64_t kDeviations = 5;
  const int64_t more = std::min(more_than_before, more_than_after);
  const int64_t excess = more - kReleases * waiting / coord_rules::kNoHerd.count();
  if (excess > 0 && excess * excess > kDeviations * kDeviations * variance) {
    cluster.FailWithDiagnosis(
        coord_rules::kNoHerd,
        absl::StrFormat("%d clients waited while the lock was released %d times", waiting,
                        kReleases),
        coord_diagnosis::OfMessageAlone(),
        {.advice = absl::StrFormat(
             "They made %d calls more than in the same time without a release.", more)});
  }
}

// Three times, the holder loses the lock in this way, and the next client gets it.
void LoseHolders(sim::World& world,
                 const std::function<void(CoordCluster&, LockClients&, int holder)>& lose) {
  constexpr int kClients = 4;
  CoordCluster cluster(world,
                       {.clients = kClients, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, kClients);
  locks.MayEnd();
  locks.AcquireFree(0);
  QueueUp(locks, 1, kClients);
  for (int holder = 0, i = 1; i < kClients; ++i) {
    SleepMillis(RandomMillis(cluster, 500));
    lose(cluster, locks, holder);
    holder = locks.AwaitOther(holder, GapAfterLoss(),
                              "the session of the client that had it must have ended");
  }
}

LAB_TEST(Coord5D, Crash, 6, "A crashed client's lock passes to the next client") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients& locks, int holder) {
    locks.Restart(holder);
    // Its next session must not take the lock for its own.
    cluster.BeginOnce(holder, [&locks, holder] {
      if (!locks.Acquire(holder)) return;
      sim::SleepFor(kLockTimeout + absl::Milliseconds(500));
      locks.Release(holder);
    });
  });
}

LAB_TEST(Coord5D, CutOff, 8, "A disconnected client gives up the lock in time") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients&, int holder) {
    cluster.ConnectClient(holder, {});
  });
}

LAB_TEST(Coord5D, StandsStill, 8, "A paused client notices that its lock has expired") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients& locks, int holder) {
    locks.Pause(holder);
    SleepMillis(1000 + RandomMillis(cluster, 4000));
    locks.Resume(holder);
    cluster.ConnectClient(holder, {});
  });
}

LAB_TEST(Coord5D, OldLeader, 8, "A deposed leader cannot keep a session alive") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients& locks, int holder) {
    cluster.servers().HealAll();
    std::vector<int> majority;
    const std::vector<int> minority = cluster.servers().CutOffLeader(&majority);
    for (int client = 0; client < 4; ++client) {
      cluster.ConnectClient(client, client == holder ? minority : majority);
    }
    // The holder still gets answers, but only from old copies.
    cluster.BeginOnce(holder, [&cluster, &locks, holder] {
      while (locks.Holds(holder)) {
        cluster.DoSometime(holder, {Get("/")});
        SleepMillis(50);
      }
    });
    locks.AwaitOther(holder, GapAfterLoss(), "its holder reaches only a minority of the servers");
  });
}

LAB_TEST(Coord5D, LastMoment, 4, "A client reconnects just before its session expires") {
  CoordCluster cluster(world, {.servers = 3,
                               .clients = 2,
                               .slowest_save = absl::Milliseconds(20),
                               .session_timeout = kLockTimeout,
                               .only_locks = true});
  LockClients locks(cluster, 2);
  locks.MayEnd();
  for (int round = 0; round < 6; ++round) {
    if (!locks.AcquireFree(0)) {
      locks.Restart(0);
      locks.AcquireFree(0);
    }
    cluster.ConnectClient(0, {});
    locks.BeginAcquire(1);
    SleepMillis(1900 + RandomMillis(cluster, 250));
    cluster.ConnectClient(0, {0, 1, 2});
    SleepMillis(500);
    locks.Release(0);
    locks.AwaitOther(0, GapAfterLoss(), "client 0 has lost it, or has given it back");
    locks.Release(1);
  }
}

LAB_TEST(Coord5D, WaiterDies, 6, "Two clients in the queue lose their sessions") {
  CoordCluster cluster(
      world, {.servers = 3, .clients = 4, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, 4);
  locks.MayEnd();
  locks.AcquireFree(0);
  // One of the first two waiters crashes. The other one is cut off, and comes back.
  const int crashed = 1 + static_cast<int>(cluster.chance().Choose(2, "waiter"));
  const int cut_off = 3 - crashed;
  cluster.Do(cut_off, Sync());  // its session has begun
  QueueUp(locks, 1, 4);
  SleepMillis(500);
  locks.Restart(crashed);
  cluster.ConnectClient(cut_off, {});
  sim::SleepFor(LongestSilence(kLockTimeout));
  cluster.ConnectClient(cut_off, {0, 1, 2});
  locks.NoteEnd(cut_off);
  SleepMillis(500);
  locks.CheckKeeps(0);
  locks.Close(0);
  locks.Close(
      locks.AwaitOther(0, kLongestGap, "client 0 has closed its session, and another one waits"));
  locks.AwaitRefusal(cut_off);
}

LAB_TEST(Coord5D, Election, 6, "Any client can ask who the leader is") {
  constexpr int kClients = 4;
  CoordCluster cluster(
      world, {.clients = kClients + 1, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, kClients + 1);
  TakeTurns(cluster, locks, kClients, 500);
  cluster.BeginWork(kClients, [&] {
    locks.CheckHolder(kClients);
    SleepMillis(1 + RandomMillis(cluster, 50));
  });
  SleepMillis(3000);
}

LAB_TEST(Coord5D, LockSwarm, 6, "The lock under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast =
      DrawForecast(world, {.crashes = true, .slow_disks = true, .stream = "locks"});
  const bool has_observer = world.choices("workload").Chance(1, 2, "observer");
  const std::vector<int> servers = {0, 1, 2, 3, 4};  // the last two may be observers
  CoordCluster cluster(world, {.servers = has_observer ? 3 : 5,
                               .observers = has_observer ? 2 : 0,
                               .clients = kClients,
                               .max_raft_state = kSmallRaftState,
                               .slowest_save = forecast.slowest_save,
                               .session_timeout = kLockTimeout,
                               .only_locks = true});
  LockClients locks(cluster, kClients);
  locks.MayEnd();
  locks.AllowFaults();
  Weather weather(cluster.servers(), forecast);
  TakeTurns(cluster, locks, kClients, 300);
  for (int i = 0; i < 6; ++i) {
    SleepMillis(RandomMillis(cluster, 500));
    const int client = static_cast<int>(cluster.chance().Choose(kClients, "client"));
    const uint64_t fault = cluster.chance().Choose(4, "fault");
    if (fault == 0) locks.Restart(client);
    if (fault == 1) locks.Pause(client);
    if (fault == 2) cluster.ConnectClient(client, {});
    if (fault == 3)
      cluster.ConnectClient(client, {static_cast<int>(cluster.chance().Choose(5, "server"))});
    SleepMillis(RandomMillis(cluster, 4000));
    if (fault == 1) locks.Resume(client);
    if (fault >= 2) cluster.ConnectClient(client, servers);
  }
  weather.End();
}

LAB_TEST(Coord5D, Windows, 3, "A message arrives while a lock is released") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2, .only_locks = true});
  LockClients locks(cluster, 2);
  locks.AllowFaults();
  SweepWork(cluster, [&](int client) {
    if (locks.Acquire(client)) locks.Release(client);
  });
}

}  // namespace
}  // namespace tests
