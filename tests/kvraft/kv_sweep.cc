// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_sweep.h"

#include <memory>
#include <vector>

#include "tests/kvraft/rules.h"
#include "tests/raft/crossings.h"
#include "tests/raft/late_results.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/second_term.h"

namespace tests {
namespace {

// The first `count` clients append to one key, except for `reader`. At the end, client 0 reads it.
Work WorkOnKey(KvClients& clients, Cluster& servers, size_t text_size, int count = 2,
               int reader = -1) {
  const auto pending =
      std::make_shared<std::vector<std::shared_ptr<const KvClients::Pending>>>(count);
  const auto begin = [&clients, &servers, pending, text_size, reader](int client, int server) {
    servers.ConnectClient(clients.NodeOf(client), {server});
    pending->at(static_cast<size_t>(client)) =
        client == reader
            ? clients.Begin(client, OperationKind::kGet, "k")
            : clients.Begin(client, OperationKind::kAppend, "k", clients.NewText(text_size));
  };
  const auto finish = [&clients, &servers, pending, count] {
    for (int client = 0; client < count; ++client)
      servers.ConnectClientToAll(clients.NodeOf(client));
    for (const auto& operation : *pending) {
      if (operation == nullptr) continue;
      clients.AwaitDone(*operation, kvraft_rules::kProgress, "all servers are up and connected");
    }
    clients.Get(0, "k");
    clients.CheckHistory();
  };
  for (int client = 0; client < count; ++client) clients.Get(client, "k");
  return {begin, finish};
}

}  // namespace

void SweepKey(KvClients& clients, Cluster& servers, int plays) {
  SweepService(servers, WorkOnKey(clients, servers, 0), plays);
}

void OverwriteRequestsOnKey(KvClients& clients, Cluster& servers) {
  OverwriteWaitingRequests(servers, WorkOnKey(clients, servers, 0, /*count=*/3));
}

void DelayResultsOnKey(KvClients& clients, Cluster& servers) {
  DelayResultsUntilTimeout(servers, WorkOnKey(clients, servers, 0, /*count=*/2, /*reader=*/1));
}

void CrossOnKey(KvClients& clients, Cluster& server, size_t text_size, int plays) {
  Crossings(server, WorkOnKey(clients, server, text_size),
            {.crashes = true, .snapshots = text_size > 0})
      .Run(plays);
}

}  // namespace tests
