// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3A: checks of the page's steps. They give no points, and need none of the later steps.

#include <string>

#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/clerk_steps.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

// Begins an operation that no server can complete. The clerk must try them all, and must not give up.
void CheckSearchesLeader(KvCluster& cluster, int client, OperationKind kind) {
  const std::string value = kind == OperationKind::kGet ? "" : cluster.NewText();
  const auto operation = cluster.Begin(client, kind, "k", value);
  CheckCallsEachServer(cluster.servers(), cluster.NodeOf(client), kvraft_rules::kProgress,
                       [&] { return operation->done; });
  if (!operation->done) return;
  cluster.FailForReturn(*operation, "there is no leader",
                        {.advice = "The servers must reject the request, and the clerk must retry "
                                   "until its operation succeeds."});
}

LAB_TEST(Step3A, RefusedCalls, 0, "A rejected clerk tries every server, with pauses") {
  sim::Enforce(kvraft_rules::kClerkPauses);
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  PreventElections(cluster.servers());
  CheckSearchesLeader(cluster, 0, OperationKind::kGet);
  CheckSearchesLeader(cluster, 1, OperationKind::kPut);
}

LAB_TEST(Step3A, LostReplies, 0, "The clerk tries every server if none replies") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  PreventElections(cluster.servers());
  for (int server = 0; server < cluster.servers().size(); ++server) {
    for (const int client : {0, 1})
      cluster.network().SetLink(server, cluster.NodeOf(client), false);
  }
  CheckSearchesLeader(cluster, 0, OperationKind::kGet);
  CheckSearchesLeader(cluster, 1, OperationKind::kPut);
}

LAB_TEST(Step3A, ReadNeedsMajority, 0, "A leader without a majority answers no Get") {
  KvCluster cluster(world, {.servers = 3});
  cluster.Put(0, "k", cluster.NewText());
  PreventElections(cluster.servers());
  const auto get = cluster.Begin(0, OperationKind::kGet, "k");
  SleepMillis(1000);
  if (get->done) cluster.FailForReturn(*get, "no server can reach another one");
}

}  // namespace
}  // namespace tests
