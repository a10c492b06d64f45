// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: restarts under the conditions that the services of labs 3 and 4 put a Raft in. Section 7.

#include <array>

#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/raft/cluster.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/faults/restarts.h"
#include "tests/raft/support/faults/workload.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

LAB_TEST(Raft2D, EachSavedState, 2,
         "A server in each role restarts from each state that it saves") {
  Cluster cluster(world, {.servers = 3, .snapshots = true, .slowest_save = absl::Milliseconds(2)});
  RestartAfterEachSave(cluster, BurstsOfCommands(cluster, MeasureLag(cluster)));
  cluster.CheckInstallation();
}

// Half of the snapshots cover all applied entries. The others are late, repeated or out of order.
void OfferSnapshots(Cluster& cluster) {
  sim::Choices& chance = cluster.chance();
  for (int server = 0; server < cluster.size(); ++server) {
    const uint64_t age = chance.Chance(1, 2, "late") ? chance.Choose(5, "age") : 0;
    cluster.OfferSnapshot(server, static_cast<int64_t>(age));
  }
}

LAB_TEST(Raft2D, AnySnapshots, 2, "Snapshots at any index and from any fiber, on 1 to 7 servers") {
  constexpr std::array kSizes = {1, 3, 1, 2, 7};
  constexpr int kRounds = 8;
  constexpr int64_t kMostBytes = 2000;
  constexpr sim::Nanos kLastRound = 60'000'000'000;
  Cluster cluster(world, {.servers = SupportedSize(kSizes.at(VariantOfSeed(world, kSizes.size()))),
                          .snapshots = true,
                          .slowest_save = absl::Milliseconds(4)});
  cluster.network().SetLongDelays(false);
  cluster.network().SetDuplication(50);
  const auto agree = [&](int servers) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = servers, .retry = true});
    OfferSnapshots(cluster);
  };
  for (int round = 0; round < kRounds && world.now() < kLastRound; ++round) {
    agree(cluster.size());
    const int leader = cluster.AwaitOneLeader();
    if (cluster.size() > 2) cluster.Disconnect(cluster.After(leader));
    StartAtOnce(cluster, leader, kMostBytes);
    OfferSnapshots(cluster);
    agree(cluster.size() / 2 + 1);
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(30, "before-restart")));
    for (int server = 0; server < cluster.size(); ++server) {
      if (cluster.chance().Chance(1, 2, "restart")) cluster.Restart(server);
      cluster.Connect(server);
    }
  }
  agree(cluster.size());
  cluster.CheckCompaction();
}

}  // namespace
}  // namespace tests
