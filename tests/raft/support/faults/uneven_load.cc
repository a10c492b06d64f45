// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/uneven_load.h"

#include <cstdint>

#include "tests/harness/seed_variants.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

// Gives each server that may lead up to three commands at the same moment.
void OfferConcurrently(Cluster& cluster) {
  for (uint64_t left = 1 + cluster.chance().Choose(3, "commands"); left > 0; --left) {
    sim::Go("service", [&cluster, command = cluster.NewCommand()] {
      for (int server = 0; server < cluster.size(); ++server) {
        const auto started = cluster.Offer(server, command);
        if (started.has_value() && started->is_leader) return;
      }
    });
  }
}

void ShufflePartitions(Cluster& cluster, bool crashes) {
  constexpr int kPartitions = 12;
  for (int partition = 0; partition < kPartitions; ++partition) {
    cluster.PartitionAtRandom();
    for (int burst = 0; burst < 2; ++burst) {
      OfferConcurrently(cluster);
      // Some leaders send new entries only with their next heartbeat.
      const uint64_t longest = cluster.chance().Chance(1, 6, "long-pause") ? 200 : 10;
      SleepMillis(1 + static_cast<int64_t>(cluster.chance().Choose(longest, "pause")));
    }
    if (crashes && cluster.chance().Chance(1, 8, "crash")) {
      cluster.RestartAndConnect(cluster.Shuffled().front());
    }
  }
}

}  // namespace

void RunUnevenLoad(sim::World& world, const UnevenLoad& load) {
  constexpr int kRounds = 3;
  const int size = SupportedSize(load.sizes.begin()[VariantOfSeed(world, load.sizes.size())]);
  Cluster cluster(world, {.servers = size, .snapshots = load.snapshots});
  cluster.network().SetLongDelays(false);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = size, .retry = true});
  if (load.crashes) cluster.CheckSomethingIsSaved();
  for (int round = 0; round < kRounds; ++round) {
    // On an unreliable network, replies overtake each other even within one side.
    cluster.network().SetReliable(round == 0);
    ShufflePartitions(cluster, load.crashes);
    cluster.HealAll();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = size, .retry = true});
  }
  cluster.CheckCompaction();
}

}  // namespace tests
