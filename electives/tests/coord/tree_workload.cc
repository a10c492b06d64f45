// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/tree_workload.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/cluster/weather.h"
#include "tests/coord/homes.h"
#include "tests/coord/rules.h"

namespace tests {
namespace {

constexpr int kClients = 5;
constexpr const char* kPaths[] = {"/a", "/b", "/a/c", "/a/d", "/b/c", "/a/c/e"};

uint64_t DrawShare(sim::Choices& chance, const std::array<uint64_t, 3>& shares) {
  return shares[chance.Choose(shares.size(), "share")];
}

coord::Operation Nonsense(CoordCluster& cluster, sim::Choices& chance) {
  constexpr const char* kBadPaths[] = {"", "a", "/a/", "/a//c", "/a/..", "/"};
  coord::Operation operation = RandomOperation(cluster);
  const bool has_version = operation.kind == coord::Operation::Kind::kSet ||
                           operation.kind == coord::Operation::Kind::kDelete;
  if (has_version && chance.Chance(1, 3, "version")) {
    operation.version = chance.Chance(1, 2, "negative") ? -2 : int64_t{1} << 32;
  } else {
    operation.path = kBadPaths[chance.Choose(std::size(kBadPaths), "bad path")];
  }
  return operation;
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

Workload::Workload(CoordCluster& cluster, const Features& features)
    : cluster_(cluster),
      features_(features),
      chance_(cluster.servers().world().choices("workload " + features.name)),
      longer_lists_(DrawShare(chance_, {0, 4, 10})),
      more_reads_(DrawShare(chance_, {0, 0, 4})),
      nonsense_(DrawShare(chance_, {0, 1, 3})),
      unusual_texts_(DrawShare(chance_, {0, 2, 8})),
      longest_list_(DrawShare(chance_, {2, 4, 12})),
      closes_at_(sim::Now() + absl::Seconds(2 + chance_.Choose(10, "close"))) {}

// Client 0 makes ephemeral nodes at home, and the others read the home.
coord::Operation Workload::DrawAtHome(int client) {
  if (client != 0) return coord::Children(CoordCluster::HomeOf(0));
  return NewEphemeral(cluster_, 0);
}

coord::Operation Workload::Draw(int client) {
  using Kind = coord::Operation::Kind;
  coord::Operation operation;
  if (features_.has_sessions && chance_.Chance(1, 8, "home")) {
    operation = DrawAtHome(client);
  } else if (chance_.Chance(nonsense_, 16, "nonsense")) {
    operation = Nonsense(cluster_, chance_);
  } else if (chance_.Chance(more_reads_, 16, "read")) {
    operation = coord::Get(kPaths[chance_.Choose(std::size(kPaths), "path")]);
  } else {
    operation = RandomOperation(cluster_);
  }
  if (!operation.data.empty() && chance_.Chance(unusual_texts_, 16, "unusual")) {
    operation.data =
        chance_.Chance(1, 2, "empty") ? "" : std::string(kUnusualBytes) + operation.data;
  }
  if (features_.has_sessions && client != 0 && operation.kind == Kind::kCreate) {
    operation.ephemeral = chance_.Chance(1, 6, "ephemeral");
  }
  operation.watch = features_.has_watches && operation.is_read() && chance_.Chance(7, 8, "watch");
  return operation;
}

void Workload::Work(int client, uint64_t most_millis) {
  std::vector<coord::Operation> operations = {Draw(client)};
  while (operations.size() < longest_list_ && chance_.Chance(longer_lists_, 16, "more")) {
    operations.push_back(Draw(client));
  }
  cluster_.DoSometime(client, operations);
  // A clerk may answer by itself, so without this millisecond no time might pass.
  SleepMillis(1 + static_cast<int64_t>(chance_.Choose(most_millis, "pause")));
}

void Workload::MayClose(int client) {
  if (sim::Now() < closes_at_) return;
  closes_at_ = absl::InfiniteFuture();
  cluster_.Close(client, kLongerThanAnyRun);
  cluster_.DoSometime(client, {coord::Sync()});
}

void Workload::Begin(int clients, uint64_t most_millis) {
  if (chance_.Chance(1, 4, "few clients")) clients = std::min(clients, 2);
  for (int client = 0; client < clients; ++client) {
    cluster_.BeginOnce(client, [this, client, most_millis] {
      const bool may_end = features_.has_sessions && client == 0;
      if (may_end) {
        cluster_.MayEnd(0);
        cluster_.DoSometime(
            0, {coord::Create(CoordCluster::HomeOf(0), ""), NewEphemeral(cluster_, 0)});
      }
      while (!cluster_.is_ending()) {
        if (may_end) MayClose(0);
        Work(client, most_millis);
      }
    });
  }
}

std::map<int, absl::Duration> DrawTimeouts(sim::World& world) {
  const bool is_short = world.choices("workload").Chance(1, 2, "short timeout");
  return {{0, is_short ? coord_rules::kSessionLives.time() : kLongerThanAnyRun}};
}

void RunTreeWorkload(sim::World& world, const TreeWorkload& workload) {
  CoordCluster cluster(world, {.clients = kClients,
                               .reliable = !workload.unreliable,
                               .max_raft_state = workload.max_raft_state});
  Cluster& servers = cluster.servers();
  Workload clients(
      cluster, {.name = absl::StrCat(workload.unreliable, workload.crashes, workload.partitions)});
  // Without snapshots, each save has the whole log. So a long log is dear.
  clients.Begin(kClients, workload.max_raft_state > 0 ? 150 : 250);
  for (int second = 0; second < 7; ++second) {
    SleepMillis(workload.crashes ? 800 : 1000);
    if (workload.partitions) servers.PartitionAtRandom();
    if (!workload.crashes) continue;
    const int victim = static_cast<int>(cluster.chance().Choose(5, "victim"));
    servers.Crash(victim);
    SleepMillis(200);
    servers.RestartAndConnect(victim);
  }
  if (workload.crashes) {
    for (int server = 0; server < servers.size(); ++server) servers.Crash(server);
    SleepMillis(500);
  }
  cluster.EndWork();
}

void RunTreeSwarm(sim::World& world, int64_t max_raft_state) {
  const int servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3;
  const Forecast forecast = DrawForecast(
      world,
      {.crashes = true, .slow_disks = true, .stream = max_raft_state > 0 ? "snapshots" : "test"});
  CoordCluster cluster(world, {.servers = servers,
                               .clients = kClients,
                               .max_raft_state = max_raft_state,
                               .slowest_save = forecast.slowest_save});
  Weather weather(cluster.servers(), forecast);
  Workload workload(cluster, {.name = absl::StrCat("swarm ", max_raft_state)});
  workload.Begin(kClients, 150);
  SleepMillis(10'000);
  weather.End();
  cluster.EndWork();
  if (max_raft_state > 0) return;
  std::string text = cluster.NewText();
  text.resize(static_cast<size_t>(coord_rules::kAnswers.count()), 'z');
  cluster.Do(0, coord::Create("/large", text));
}

}  // namespace tests
