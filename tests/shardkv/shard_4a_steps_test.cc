// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks for the first step of 4A: a controller that keeps configurations, but does not divide the
// shards yet.

#include <cstdint>
#include <string_view>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/shardkv/config_oracle.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

// Checks the number and the groups of the newest configuration, and returns it.
Config CheckNewestAfter(ShardCluster& cluster, std::string_view change, int64_t number,
                        const shardkv::Groups& groups) {
  Config newest = cluster.Query();
  if (newest.number == number && newest.groups == groups) return newest;
  cluster.Fail(shardkv_rules::kConfigurations,
               absl::StrFormat("after %s, Query(-1) returned %s; expected configuration %d, with "
                               "the groups that joined and did not leave, and their servers",
                               change, Shown(newest), number));
}

void CheckQueryReturns(ShardCluster& cluster, int64_t number, const Config& wanted) {
  const Config got = cluster.Query(number);
  if (got == wanted) return;
  cluster.Fail(shardkv_rules::kQuery, absl::StrFormat("Query(%d) returned %s; expected %s", number,
                                                      Shown(got), Shown(wanted)));
}

// Makes configurations 1 to 3, and returns the last one.
Config CheckJoinMoveAndLeave(ShardCluster& cluster) {
  shardkv::Groups groups = {{1, {101, 102, 103}}, {2, {201, 202, 203}}};
  cluster.JoinGids(groups);
  const Config joined = CheckNewestAfter(cluster, "the Join of 1 and 2", 1, groups);

  Config wanted = joined;
  wanted.shards[0] = joined.shards[0] == 1 ? 2 : 1;
  cluster.Move(0, wanted.shards[0]);
  const Config moved = CheckNewestAfter(cluster, "a Move", 2, groups);
  if (moved.shards != wanted.shards) {
    cluster.Fail(shardkv_rules::kConfigurations,
                 absl::StrFormat("the Move of shard 0 to %d must move that shard and no other; "
                                 "from %s to %s",
                                 wanted.shards[0], Shown(joined), Shown(moved)));
  }
  CheckQueryReturns(cluster, 1, joined);

  cluster.LeaveGids({1});
  groups.erase(1);
  return CheckNewestAfter(cluster, "the Leave of 1", 3, groups);
}

LAB_TEST(Step4A, FirstConfiguration, 0, "A Query initially returns configuration 0") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .shards = 10});
  CheckQueryReturns(cluster, -1, FirstConfig(10));
  CheckQueryReturns(cluster, 0, FirstConfig(10));
}

LAB_TEST(Step4A, Changes, 0, "Each Join, Move and Leave adds one configuration") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .has_audit = false});
  const Config newest = CheckJoinMoveAndLeave(cluster);
  CheckQueryReturns(cluster, newest.number + 1, newest);
}

LAB_TEST(Step4A, Duplicates, 0, "A duplicate call adds no configuration") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .has_audit = false});
  cluster.network().SetDuplication(1000);
  const Config newest = CheckJoinMoveAndLeave(cluster);
  SleepMillis(1500);  // until the last duplicates have arrived
  CheckQueryReturns(cluster, -1, newest);
}

}  // namespace
}  // namespace tests
