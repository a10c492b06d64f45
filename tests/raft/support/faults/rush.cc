// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/rush.h"

#include <vector>

namespace tests {
namespace {

constexpr int kRushes = 12;

// Draws some servers, at least one.
std::vector<int> DrawServers(Cluster& cluster) {
  std::vector<int> drawn;
  for (int server = 0; server < cluster.size(); ++server) {
    if (cluster.chance().Chance(1, 2, "stands-still")) drawn.push_back(server);
  }
  if (drawn.empty()) {
    const auto servers = static_cast<uint64_t>(cluster.size());
    drawn.push_back(static_cast<int>(cluster.chance().Choose(servers, "victim")));
  }
  return drawn;
}

// The other servers run for up to a second, and get commands.
void GoOn(Cluster& cluster, bool commands) {
  const absl::Time end =
      sim::Now() + absl::Milliseconds(static_cast<int64_t>(cluster.chance().Choose(1000, "still")));
  do {
    for (uint64_t left = commands ? 1 + cluster.chance().Choose(5, "commands") : 0; left > 0;
         --left) {
      for (int server = 0; server < cluster.size(); ++server) {
        cluster.Offer(server, cluster.NewCommand());
      }
    }
    SleepMillis(10 + static_cast<int64_t>(cluster.chance().Choose(100, "gap")));
  } while (sim::Now() < end);
}

}  // namespace

void AskAmidst(Cluster& cluster, int server, bool commands) {
  sim::Go("service", [&cluster, server] { cluster.GetState(server); });
  for (uint64_t left = commands ? cluster.chance().Choose(4, "amidst") : 0; left > 0; --left) {
    sim::Go("service", [&cluster, server] { cluster.Start(server, cluster.NewCommand()); });
  }
}

void RunRush(sim::World& world, const Rush& rush) {
  Cluster cluster(world, {
                             .servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3,
                             .snapshots = rush.snapshots,
                             .slowest_save = rush.slowest_save,
                             .pauses_at_snapshots = rush.snapshots,
                             .echoes = world.choices("test").Chance(1, 2, "echoes"),
                         });
  cluster.network().SetLongDelays(false);
  cluster.AwaitOneLeader();
  for (int round = 0; round < kRushes; ++round) {
    const std::vector<int> still = DrawServers(cluster);
    for (const int server : still) cluster.Pause(server);
    GoOn(cluster, rush.commands);
    for (const int server : still) cluster.Resume(server);
    for (const int server : still) AskAmidst(cluster, server, rush.commands);
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(500, "calm")));
  }
  cluster.HealAll();
  cluster.AwaitOneLeader();
  if (!rush.commands) return;
  cluster.CheckCatchUpInSilence();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  cluster.CheckCompaction();
}

}  // namespace tests
