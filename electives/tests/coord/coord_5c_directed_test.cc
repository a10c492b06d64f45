// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5C: each kind of watch meets each kind of change, while its client is away.

#include <cstddef>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/steps.h"
#include "tests/harness/registry.h"

namespace tests {
namespace {

using Operations = std::vector<coord::Operation>;

// The story of one node.
struct WatchCase {
  std::string path;
  Operations before;
  Operations reads;
  Operations changes;     // they end a watch
  Operations later = {};  // they end another watch, which the first changes have left
};

std::vector<WatchCase> WatchCases(const std::string& prefix) {
  using coord::Create, coord::Delete, coord::Set, coord::Watched;
  std::vector<WatchCase> cases;
  for (size_t kind = 0;; ++kind) {
    const std::string node = absl::StrCat(prefix, kind);
    const std::string child = node + "/c";
    const coord::Operation make = Create(node, "");
    const coord::Operation get = Watched(coord::Get(node));
    const coord::Operation exists = Watched(coord::Exists(node));
    const coord::Operation children = Watched(coord::Children(node));
    const std::vector<WatchCase> all = {
        {node, {make}, {get}, {Set(node, "")}},
        {node, {make}, {exists}, {Set(node, "")}},
        {node, {make}, {exists}, {Delete(node)}},
        {node, {make}, {children}, {Delete(node)}},
        {node, {make}, {get}, {Delete(node), make}},
        {node, {make}, {children}, {Delete(node), make}},
        {node, {make}, {children}, {Create(child, ""), Delete(child)}},
        {node, {make, Create(child, "")}, {children}, {Delete(child)}},
        {node, {}, {exists}, {make, Set(node, "")}},
        {node, {make}, {get, children}, {Set(node, "")}, {Create(child, "")}},
        {node, {make}, {get, children}, {Create(child, "")}, {Set(node, "")}}};
    if (kind == all.size()) return cases;
    cases.push_back(all[kind]);
  }
}

// The client carries out this part of all cases, in few lists.
void DoPart(CoordCluster& cluster, int client, const std::vector<WatchCase>& cases,
            Operations WatchCase::*part) {
  constexpr size_t kLongList = 30;
  Operations list = {coord::Sync()};
  for (const WatchCase& one : cases) {
    if (list.size() >= kLongList) {
      cluster.Do(client, list);
      list.clear();
    }
    list.insert(list.end(), (one.*part).begin(), (one.*part).end());
  }
  if (!list.empty()) cluster.Do(client, list);
}

LAB_TEST(Coord5C, Away, 8, "A reconnected client learns of every kind of change") {
  CoordCluster cluster(world, {.servers = 3, .clients = 2, .max_raft_state = kSmallRaftState});
  std::vector<WatchCase> cases;
  for (int copy = cluster.chance().Chance(1, 2, "many watches") ? 6 : 1; copy > 0; --copy) {
    for (const WatchCase& one : WatchCases(absl::StrCat("/", copy, "n"))) cases.push_back(one);
  }
  const int leader = cluster.servers().AwaitOneLeader();
  cluster.ConnectClient(1, {leader});  // elsewhere, each write takes a heartbeat
  DoPart(cluster, 1, cases, &WatchCase::before);
  const int server = static_cast<int>(cluster.chance().Choose(3, "server"));
  cluster.ConnectClient(0, {server});
  DoPart(cluster, 0, cases, &WatchCase::reads);

  cluster.ConnectClient(0, {});
  cluster.ConnectClient(1, {0, 1, 2});
  DoPart(cluster, 1, cases, &WatchCase::changes);
  if (cluster.chance().Chance(1, 2, "restart")) {
    cluster.RestartServers();
    cluster.Do(1, coord::Sync());
  }
  cluster.ConnectClient(0, {cluster.servers().After(server), cluster.servers().After(server, 2)});
  for (const WatchCase& one : cases) {
    AwaitEvent(cluster, 0, one.path, "its node changed while it was disconnected");
  }
  cluster.Do(0, coord::Sync());
  DoPart(cluster, 1, cases, &WatchCase::later);
}

}  // namespace
}  // namespace tests
