// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks for the first step of 3A, the clerk. The servers cannot elect a leader here, so a finished
// server refuses each request just as the skeleton does.

#include <iterator>
#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/guesses.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

// Cuts only the links between servers. Disconnect() would also cut a server off from the clerks.
void PreventElections(KvCluster& cluster) {
  for (int from = 0; from < cluster.servers().size(); ++from) {
    for (int to = 0; to < cluster.servers().size(); ++to) {
      if (from != to) cluster.network().SetLink(from, to, false);
    }
  }
}

// Begins an operation that no server can complete. The clerk must try them all, and must not give up.
void CheckSearchesLeader(KvCluster& cluster, int client, OperationKind kind) {
  const int servers = cluster.servers().size();
  std::set<sim::NodeId> called;
  cluster.network().Hold([&](const labrpc::Call& call) {
    if (call.from == cluster.NodeOf(client) && IsRequest(call)) called.insert(call.to);
    return false;
  });
  const bool is_read = kind == OperationKind::kGet;
  const auto operation = cluster.Begin(client, kind, "k", is_read ? "" : cluster.NewText());
  const auto has_called_all = [&] { return std::ssize(called) == servers; };
  cluster.AwaitProgress(kvraft_rules::kProgress.time(),
                        [&] { return operation->done || has_called_all(); });
  SleepMillis(1000);  // several more passes, in which a clerk without pauses exceeds its budget
  cluster.network().Hold({});

  if (operation->done) {
    cluster.FailForReturn(*operation,
                          "there is no leader. The servers must reject the request, and the clerk "
                          "must retry until its operation succeeds");
  }
  if (has_called_all()) return;
  sim::Failure failure = sim::FailureOf(
      kvraft_rules::kProgress,
      absl::StrFormat("client %d's clerk called %d of the %d servers in %s, and its %s is still "
                      "pending. Any server may become the leader, so the clerk must try them all",
                      client, called.size(), servers, kvraft_rules::kProgress.Shown(),
                      is_read ? "Get" : "write"));
  failure.diagnosis.step = clerk_guesses::kSkippedServer.Text();
  sim::Fail(failure);
}

LAB_TEST(Step3A, RefusedCalls, 0, "A rejected clerk tries every server, with pauses") {
  sim::Enforce(kvraft_rules::kClerkPauses);
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  PreventElections(cluster);
  CheckSearchesLeader(cluster, 0, OperationKind::kGet);
  CheckSearchesLeader(cluster, 1, OperationKind::kPut);
}

LAB_TEST(Step3A, LostReplies, 0, "The clerk tries every server if none replies") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  PreventElections(cluster);
  for (int server = 0; server < cluster.servers().size(); ++server) {
    for (const int client : {0, 1})
      cluster.network().SetLink(server, cluster.NodeOf(client), false);
  }
  CheckSearchesLeader(cluster, 0, OperationKind::kGet);
  CheckSearchesLeader(cluster, 1, OperationKind::kPut);
}

}  // namespace
}  // namespace tests
