// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_sweep.h"

#include <memory>
#include <vector>

#include "tests/kvraft/rules.h"
#include "tests/raft/crossings.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/second_term.h"

namespace tests {
namespace {

// The first `writers` clients append to one key. At the end, client 0 reads it.
Work WorkOnKey(KvClients& clients, Cluster& servers, size_t text_size, int writers = 2) {
  const auto pending =
      std::make_shared<std::vector<std::shared_ptr<const KvClients::Pending>>>(writers);
  const auto begin = [&clients, &servers, pending, text_size](int client, int server) {
    servers.ConnectClient(clients.NodeOf(client), {server});
    pending->at(static_cast<size_t>(client)) =
        clients.Begin(client, OperationKind::kAppend, "k", clients.NewText(text_size));
  };
  const auto finish = [&clients, &servers, pending, writers] {
    for (int client = 0; client < writers; ++client)
      servers.ConnectClientToAll(clients.NodeOf(client));
    for (const auto& operation : *pending) {
      if (operation == nullptr) continue;
      clients.AwaitDone(*operation, kvraft_rules::kProgress, "all servers are up and connected");
    }
    clients.Get(0, "k");
    clients.CheckHistory();
  };
  for (int client = 0; client < writers; ++client) clients.Get(client, "k");
  return {begin, finish};
}

}  // namespace

void SweepKey(KvClients& clients, Cluster& servers, int plays) {
  SweepService(servers, WorkOnKey(clients, servers, 0), plays);
}

void OverwriteRequestsOnKey(KvClients& clients, Cluster& servers) {
  OverwriteWaitingRequests(servers, WorkOnKey(clients, servers, 0, /*writers=*/3));
}

void CrossOnKey(KvClients& clients, Cluster& server, size_t text_size, int plays) {
  Crossings(server, WorkOnKey(clients, server, text_size),
            {.crashes = true, .snapshots = text_size > 0})
      .Run(plays);
}

}  // namespace tests
