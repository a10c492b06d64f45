// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/tree_workload.h"

#include <string>
#include <vector>

#include "tests/cluster/weather.h"

namespace tests {
namespace {

constexpr int kClients = 5;
constexpr const char* kPaths[] = {"/a", "/b", "/a/c", "/a/d", "/b/c", "/a/c/e"};

void BeginClients(CoordCluster& cluster) {
  for (int client = 0; client < kClients; ++client) {
    cluster.BeginWork(client, [&cluster, client] { WorkAtRandom(cluster, client); });
  }
}

}  // namespace

coord::Operation RandomOperation(CoordCluster& cluster) {
  sim::Choices& chance = cluster.chance();
  const std::string path = kPaths[chance.Choose(std::size(kPaths), "path")];
  const int64_t version = chance.Chance(1, 3, "versioned")
                              ? static_cast<int64_t>(chance.Choose(3, "version"))
                              : coord::kAnyVersion;
  switch (chance.Choose(12, "operation")) {
    case 0:
    case 1:
    case 2:
      return coord::Create(path, cluster.NewText());
    case 3:
    case 4:
      return coord::Delete(path, version);
    case 5:
    case 6:
      return coord::Set(path, cluster.NewText(), version);
    case 7:
      return coord::Numbered(coord::Create(path, cluster.NewText()));
    case 8:
      return coord::Exists(path);
    case 9:
      return coord::Children(path);
    case 10:
      return coord::Sync();
    default:
      return coord::Get(path);
  }
}

void WorkAtRandom(CoordCluster& cluster, int client) {
  std::vector<coord::Operation> operations;
  do {
    operations.push_back(RandomOperation(cluster));
  } while (operations.size() < 3 && cluster.chance().Chance(1, 4, "more"));
  cluster.DoSometime(client, operations);
  SleepMillis(static_cast<int64_t>(cluster.chance().Choose(150, "pause")));
}

void RunTreeWorkload(sim::World& world, const TreeWorkload& workload) {
  CoordCluster cluster(world, {.clients = kClients,
                               .reliable = !workload.unreliable,
                               .max_raft_state = workload.max_raft_state});
  Cluster& servers = cluster.servers();
  BeginClients(cluster);
  for (int second = 0; second < 8; ++second) {
    SleepMillis(1000);
    if (workload.partitions) servers.PartitionAtRandom();
    if (!workload.crashes) continue;
    const int victim = static_cast<int>(cluster.chance().Choose(5, "victim"));
    servers.Crash(victim);
    SleepMillis(200);
    servers.RestartAndConnect(victim);
  }
  if (!workload.crashes) return;
  for (int server = 0; server < servers.size(); ++server) servers.Crash(server);
  SleepMillis(500);
}

void RunTreeSwarm(sim::World& world, int64_t max_raft_state) {
  const Forecast forecast = DrawForecast(world, {.crashes = true, .slow_disks = true});
  CoordCluster cluster(world, {.servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3,
                               .clients = kClients,
                               .max_raft_state = max_raft_state,
                               .slowest_save = forecast.slowest_save});
  Weather weather(cluster.servers(), forecast);
  BeginClients(cluster);
  SleepMillis(10'000);
  weather.End();
}

}  // namespace tests
