// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5D: schedules that aim at the moment of a release.

#include "tests/coord/coord_cluster.h"
#include "tests/coord/homes.h"
#include "tests/coord/lock_clients.h"
#include "tests/coord/rules.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

// In round k, the lock is released while the k-th message of the waiter is under way.
LAB_TEST(Coord5D, ReleaseSweep, 4, "The holder releases the lock at each step of an Acquire()") {
  constexpr int kRounds = 8;
  CoordCluster cluster(world, {.servers = 3, .clients = 2, .only_locks = true});
  LockClients locks(cluster, 2);
  labrpc::Network& network = cluster.servers().network();
  for (int k = 1; k <= kRounds; ++k) {
    locks.AcquireFree(0);
    network.Hold([&cluster, left = k](const labrpc::Call& call) mutable {
      return call.from == cluster.NodeOf(1) && --left == 0;
    });
    locks.BeginAcquire(1);
    for (int look = 0; look < 30 && network.Held().empty(); ++look) SleepMillis(10);
    network.Hold({});
    locks.Release(0);
    SleepMillis(150);  // all copies have the release
    for (const labrpc::Call& call : network.Held()) network.Release(call.id);
    locks.AwaitOther(0, coord_rules::kLockPasses.time(),
                     "client 0 has given it back while client 1 began to wait");
    locks.Release(1);
  }
}

LAB_TEST(Coord5D, ReleaseInDoubt, 3, "A holder releases the lock while Holds() is false") {
  constexpr absl::Duration kTimeout = absl::Seconds(2);
  CoordCluster cluster(world, {.servers = 3,
                               .clients = 2,
                               .session_timeout = kTimeout,
                               .only_locks = true,
                               .other_timeouts = {{1, kLongerThanAnyRun}}});
  LockClients locks(cluster, 2);
  locks.MayEnd();
  locks.AllowFaults();
  locks.AcquireFree(0);
  locks.BeginAcquire(1);
  SleepMillis(300);
  // The session outlasts the time without servers, but its clerk cannot know that.
  for (int server = 0; server < 3; ++server) cluster.servers().Crash(server);
  sim::SleepFor(kTimeout);
  locks.Holds(0);  // a user asks before each step
  cluster.BeginOnce(0, [&locks] { locks.Release(0); });
  sim::Yield();
  cluster.servers().HealAll();
  cluster.servers().AwaitOneLeader();
  locks.AwaitOther(0, LongestSilence(kTimeout) + coord_rules::kLockPasses.time(),
                   "client 0 has called Release() while its Holds() was false");
}

}  // namespace
}  // namespace tests
