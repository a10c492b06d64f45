// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5D: a lock, an election, and observers. Whenever a client gets the lock, no other client may hold it
// (lock_clients.h). The answers of observers must be right, as in 5A.

#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/weather.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/lock_clients.h"
#include "tests/coord/rules.h"
#include "tests/coord/tree_workload.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

using coord::Create;
using coord::Get;
using coord::Set;
using coord::Sync;

constexpr absl::Duration kLockTimeout = absl::Seconds(2);
constexpr absl::Duration kLongestGap = coord_rules::kLockPasses.time();

// A session must end before the next client can get the lock.
absl::Duration GapAfterLoss() { return LongestSilence(kLockTimeout) + kLongestGap; }

int64_t RandomMillis(CoordCluster& cluster, uint64_t most) {
  return static_cast<int64_t>(cluster.chance().Choose(most, "pause"));
}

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
  SleepMillis(3000);
}

LAB_TEST(Coord5D, Keeps, 6, "A client keeps the lock until it gives it back") {
  CoordCluster cluster(
      world, {.servers = 3, .clients = 3, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, 3);
  locks.AcquireFree(0);
  QueueUp(locks, 1, 3);
  sim::SleepFor(kLockTimeout);  // the first election may have taken long
  for (int i = 0; i < 15; ++i) {
    locks.CheckKeeps(0);
    SleepMillis(200);
  }
  locks.Release(0);
  locks.AwaitOther(0, kLongestGap, "client 0 has given it back, and others wait");
}

LAB_TEST(Coord5D, NoHerd, 8, "A release wakes one client") {
  constexpr int kClients = 16;
  constexpr int kReleases = 6;
  static constexpr absl::Duration kPeriod = absl::Milliseconds(500);
  CoordCluster cluster(world, {.servers = 3, .clients = kClients, .only_locks = true});
  LockClients locks(cluster, kClients);
  locks.AcquireFree(0);
  QueueUp(locks, 1, kClients);

  // Returns the calls that each client makes during `phase`.
  const auto count = [&cluster](const std::function<void()>& phase) {
    const labrpc::Network& network = cluster.servers().network();
    std::vector<int64_t> calls(kClients);
    for (int client = 0; client < kClients; ++client) {
      calls[static_cast<size_t>(client)] -= network.sent(cluster.NodeOf(client));
    }
    phase();
    for (int client = 0; client < kClients; ++client) {
      calls[static_cast<size_t>(client)] += network.sent(cluster.NodeOf(client));
    }
    return calls;
  };
  SleepMillis(500);  // the last client takes its place
  const absl::Time start = sim::Now();
  const std::vector<int64_t> busy = count([&locks] {
    for (int holder = 0, i = 0; i < kReleases; ++i) {
      const absl::Time next = sim::Now() + kPeriod;
      locks.Release(holder);
      holder = locks.AwaitOther(holder, kLongestGap, "it is free, and many wait");
      if (sim::Now() < next) sim::SleepUntil(next);
    }
  });
  const absl::Duration length = sim::Now() - start;
  const std::vector<int64_t> quiet = count([length] { sim::SleepFor(length); });
  int64_t waiting = 0, more = 0;
  for (size_t client = 0; client < kClients; ++client) {
    if (!locks.IsWaiting(static_cast<int>(client))) continue;
    ++waiting;
    more += busy[client] - quiet[client];
  }
  if (more > kReleases * waiting / coord_rules::kNoHerd.count()) {
    cluster.Fail(
        coord_rules::kNoHerd,
        absl::StrFormat("%d clients waited while the lock was released %d times. They made "
                        "%d calls more than in the same time without a release",
                        waiting, kReleases, more),
        [](const auto&) {
          return sim::Diagnosis{.step = "Acquire(): the choice of the node that a waiter watches"};
        });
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

LAB_TEST(Coord5D, Crash, 6, "The lock of a crashed client goes to the next one") {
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

LAB_TEST(Coord5D, CutOff, 8, "A client that is cut off stops in time") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients&, int holder) {
    cluster.ConnectClient(holder, {});
  });
}

LAB_TEST(Coord5D, StandsStill, 8, "A client that stood still knows that its time is over") {
  LoseHolders(world, [](CoordCluster& cluster, LockClients& locks, int holder) {
    locks.Pause(holder);
    SleepMillis(1000 + RandomMillis(cluster, 4000));
    locks.Resume(holder);
    cluster.ConnectClient(holder, {});
  });
}

LAB_TEST(Coord5D, OldLeader, 8, "An old leader cannot keep a session") {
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

LAB_TEST(Coord5D, LastMoment, 4, "A client comes back when its session is about to end") {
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

LAB_TEST(Coord5D, Election, 6, "All clients can ask who leads") {
  constexpr int kClients = 4;
  CoordCluster cluster(
      world, {.clients = kClients + 1, .session_timeout = kLockTimeout, .only_locks = true});
  LockClients locks(cluster, kClients + 1);
  TakeTurns(cluster, locks, kClients, 500);
  cluster.BeginWork(kClients, [&] {
    locks.CheckHolder(kClients);
    SleepMillis(1 + RandomMillis(cluster, 50));
  });
  SleepMillis(4000);
}

LAB_TEST(Coord5D, LockSwarm, 6, "The lock under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast = DrawForecast(world, {.crashes = true, .slow_disks = true});
  CoordCluster cluster(world, {.clients = kClients,
                               .max_raft_state = 1000,
                               .slowest_save = forecast.slowest_save,
                               .session_timeout = kLockTimeout,
                               .only_locks = true});
  LockClients locks(cluster, kClients);
  locks.MayEnd();
  locks.AllowFaults();
  Weather weather(cluster.servers(), forecast);
  TakeTurns(cluster, locks, kClients, 300);
  for (int i = 0; i < 8; ++i) {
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
    if (fault >= 2) cluster.ConnectClient(client, {0, 1, 2, 3, 4});
  }
  weather.End();
}

// ---- Servers without a vote. ----

LAB_TEST(Coord5D, Observers, 8, "Observers answer reads, and pass on writes") {
  constexpr int kClients = 4;
  constexpr int kReads = 300;
  CoordCluster cluster(world, {.servers = 3, .observers = 2, .clients = kClients});
  for (int client = 0; client < kClients; ++client) {
    cluster.ConnectClient(client, {3 + client % 2});
    cluster.BeginWork(client, [&cluster, client] { WorkAtRandom(cluster, client); });
  }
  SleepMillis(3000);
  cluster.EndWork();
  cluster.ConnectClient(0, {3});
  cluster.Do(0, Create("/read", cluster.NewText()));
  const auto calls_of_servers = [&cluster] {
    int64_t calls = 0;
    for (int server = 0; server < 5; ++server) calls += cluster.servers().network().sent(server);
    return calls;
  };
  const int64_t before = calls_of_servers();
  for (int i = 0; i < kReads; ++i) cluster.Do(0, Get("/read"));
  const int64_t calls = calls_of_servers() - before;
  if (calls < kReads / coord_rules::kLocalReads.count()) return;
  cluster.Fail(coord_rules::kLocalReads,
               absl::StrFormat("during %d reads at an observer, it and the servers called each "
                               "other %d times. An observer answers reads from its own copy",
                               kReads, calls));
}

LAB_TEST(Coord5D, NoVotes, 6, "Observers do not count for a majority") {
  CoordCluster cluster(world, {.servers = 3, .observers = 3, .clients = 3});
  cluster.Do(0, Create("/a", cluster.NewText()));
  for (int client = 0; client < 3; ++client) cluster.ConnectClient(client, {3, 4, 5});
  cluster.servers().Crash(cluster.servers().AwaitOneLeader());
  const int second = static_cast<int>(cluster.chance().Choose(3, "second"));
  cluster.servers().Crash(cluster.servers().up(second) ? second : cluster.servers().After(second));
  cluster.Begin(0, {Set("/a", cluster.NewText())});
  cluster.Begin(1, {Sync()});
  cluster.Begin(2, {Get("/a")});
  SleepMillis(2000);
}

LAB_TEST(Coord5D, CatchesUp, 8, "An observer that was away misses nothing") {
  CoordCluster cluster(world, {.servers = 3, .observers = 1, .clients = 2, .max_raft_state = 1000});
  cluster.ConnectClient(0, {3});
  for (int round = 0; round < 4; ++round) {
    cluster.ConnectObserver(3, {});
    if (cluster.chance().Chance(1, 3, "restart")) cluster.RestartObserver(3);
    cluster.ConnectClient(1, {cluster.servers().AwaitOneLeader()});
    const uint64_t writes = cluster.chance().Chance(1, 2, "many") ? 150 : 10;
    for (uint64_t i = 0; i < writes; ++i) cluster.Do(1, RandomOperation(cluster));
    // It must find another server than before.
    const int down = static_cast<int>(cluster.chance().Choose(3, "down"));
    cluster.servers().Crash(down);
    cluster.ConnectObserver(3, {0, 1, 2});
    cluster.Do(0, {Sync(), Get("/a"), Get("/b"), coord::Children("/")});
    cluster.servers().RestartAndConnect(down);
  }
}

LAB_TEST(Coord5D, ObserverSwarm, 6, "Observers under changing faults") {
  constexpr int kClients = 5;
  const Forecast forecast = DrawForecast(world, {.crashes = true, .slow_disks = true});
  CoordCluster cluster(world, {.servers = 3,
                               .observers = 2,
                               .clients = kClients,
                               .max_raft_state = 1000,
                               .slowest_save = forecast.slowest_save});
  Weather weather(cluster.servers(), forecast);
  Workload workload(cluster, {.has_sessions = true, .has_watches = true});
  workload.Begin(kClients, 200);
  for (int i = 0; i < 8; ++i) {
    const int observer = 3 + i % 2;
    // It may keep one server that is cut off from the others.
    cluster.ConnectObserver(observer, {static_cast<int>(cluster.chance().Choose(3, "server"))});
    SleepMillis(RandomMillis(cluster, 1500));
    if (cluster.chance().Chance(1, 3, "restart")) cluster.RestartObserver(observer);
    cluster.ConnectObserver(observer, {0, 1, 2});
  }
  weather.End();
  cluster.EndWork();
}

}  // namespace
}  // namespace tests
