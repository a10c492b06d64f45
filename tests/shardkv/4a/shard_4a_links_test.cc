// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4A: clients whose links differ from those between the controller's servers.

#include <cstdint>
#include <functional>
#include <set>
#include <string_view>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/raft/support/services/client_links.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

// Each write lets a new group join, and each read asks for the newest configuration.
class JoinsAndQueries {
 public:
  explicit JoinsAndQueries(ShardCluster& cluster) : cluster_(cluster) {}

  void Begin(int client, bool reads) {
    busy_.insert(client);
    sim::Go("client", [=, this] {
      reads ? Query(client) : Join(client);
      busy_.erase(client);
    });
  }

  void Await(int client, std::string_view because, const sim::Explanation& explanation) {
    const sim::Rule& rule = shardkv_rules::kControlProgress;
    for (const absl::Time end = sim::Now() + rule.time(); busy_.contains(client); SleepMillis(5)) {
      if (sim::Now() < end) continue;
      cluster_.FailForLateControl(
          rule,
          absl::StrFormat("client %d's call did not return within %s, though %s", client,
                          rule.Shown(), because),
          explanation);
    }
  }

  // Checks that the newest configuration reflects each returned Join, and no Join twice.
  void Query(int client) {
    const int64_t least = returned_;
    const Config newest = cluster_.Control(client, {}).value_or(Config{});
    if (least <= newest.number && newest.number <= begun_) return;
    cluster_.Fail(shardkv_rules::kChangeOnce,
                  absl::StrFormat("a Query began after %d Joins had returned, and ended after %d "
                                  "had begun, but returned %s",
                                  least, begun_, Shown(newest)));
  }

 private:
  void Join(int client) {
    const Gid gid = ++begun_;
    cluster_.Control(client, {.kind = shardkv::ControlKind::kJoin, .groups = {{gid, {client}}}});
    ++returned_;
  }

  ShardCluster& cluster_;
  std::set<int> busy_;
  int64_t begun_ = 0;  // of the Joins
  int64_t returned_ = 0;
};

LAB_TEST(Shard4A, ClientLinks, 3, "Clients reach different sides of a lasting partition") {
  ShardCluster cluster(world, {.groups = 0,
                               .clients = 0,
                               .controls = kLinkedClients,
                               .controllers = kServersOfLinkedClients});
  JoinsAndQueries calls(cluster);
  VaryClientLinks(cluster.controller(),
                  {.connect = std::bind_front(&ShardCluster::ConnectControl, &cluster),
                   .begin = std::bind_front(&JoinsAndQueries::Begin, &calls),
                   .await = std::bind_front(&JoinsAndQueries::Await, &calls)});
}

}  // namespace
}  // namespace tests
