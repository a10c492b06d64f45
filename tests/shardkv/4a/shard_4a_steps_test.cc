// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4A: checks of the page's steps. They give no points, and need none of the later steps.

#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/clerk_steps.h"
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
               absl::StrFormat("after %s, Query(-1) returned %s", change, Shown(newest)),
               {.advice = absl::StrFormat("Expected configuration %d, with the groups that joined "
                                          "and did not leave, and their servers.",
                                          number)});
}

void CheckQueryReturns(ShardCluster& cluster, int64_t number, const Config& wanted) {
  const Config got = cluster.Query(number);
  if (got == wanted) return;
  cluster.Fail(shardkv_rules::kQuery, absl::StrFormat("Query(%d) returned %s", number, Shown(got)),
               {.advice = absl::StrFormat("Expected %s.", Shown(wanted))});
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
                 absl::StrFormat("the Move of shard 0 to %d must move that shard and no other",
                                 wanted.shards[0]),
                 {.advice = absl::StrFormat("From %s to %s.", Shown(joined), Shown(moved))});
  }
  CheckQueryReturns(cluster, 1, joined);

  cluster.LeaveGids({1});
  groups.erase(1);
  return CheckNewestAfter(cluster, "the Leave of 1", 3, groups);
}

// Makes the call while the servers cannot reach each other, and returns a flag for its return.
std::shared_ptr<const bool> BeginWithoutMajority(ShardCluster& cluster,
                                                 const shardkv::ControlArgs& args) {
  PreventElections(cluster.controller());
  const auto has_returned = std::make_shared<bool>(false);
  sim::Go("control",
          [&cluster, args, has_returned] { *has_returned = cluster.Control(0, args).has_value(); });
  return has_returned;
}

// The clerk must try all servers, and must not give up.
void CheckSearchesController(ShardCluster& cluster, bool hears_replies) {
  Cluster& servers = cluster.controller();
  const sim::NodeId clerk = servers.NodeOf(servers.size());  // the test has no groups
  for (int server = 0; server < servers.size(); ++server)
    cluster.network().SetLink(server, clerk, hears_replies);
  const auto has_returned =
      BeginWithoutMajority(cluster, {.kind = shardkv::ControlKind::kJoin, .groups = {{1, {101}}}});
  CheckCallsEachServer(servers, clerk, shardkv_rules::kControlProgress,
                       [&] { return *has_returned; });
  if (!*has_returned) return;
  cluster.Fail(shardkv_rules::kChangeCommitted, "a Join returned, although there is no leader",
               {.advice = "The servers must reject the request, and the clerk must retry until its "
                          "call succeeds."});
}

LAB_TEST(Step4A, RefusedCalls, 0, "A rejected clerk tries every server, with pauses") {
  sim::Enforce(kvraft_rules::kClerkPauses);
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .has_audit = false});
  CheckSearchesController(cluster, /*hears_replies=*/true);
}

LAB_TEST(Step4A, LostReplies, 0, "The clerk tries every server if none replies") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .has_audit = false});
  CheckSearchesController(cluster, /*hears_replies=*/false);
}

LAB_TEST(Step4A, FirstConfiguration, 0, "A Query initially returns configuration 0") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .shards = 10});
  CheckQueryReturns(cluster, -1, FirstConfig(10));
  CheckQueryReturns(cluster, 0, FirstConfig(10));
}

LAB_TEST(Step4A, QueryNeedsMajority, 0, "A leader without a majority answers no Query") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .has_audit = false});
  cluster.Query();
  const auto has_returned = BeginWithoutMajority(cluster, {.kind = shardkv::ControlKind::kQuery});
  SleepMillis(1000);
  if (!*has_returned) return;
  cluster.Fail(shardkv_rules::kQuery, "a Query returned, although no server can reach another one",
               {.advice = "It must go through the log, because a deposed leader does not know the "
                          "newest configuration."});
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
