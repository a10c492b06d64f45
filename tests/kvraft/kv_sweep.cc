// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_sweep.h"

#include <array>
#include <memory>

#include "tests/kvraft/rules.h"
#include "tests/raft/scenarios.h"

namespace tests {

void SweepKey(KvClients& clients, Cluster& servers, int plays) {
  std::array<std::shared_ptr<const KvClients::Pending>, 2> pending;
  const auto begin = [&](int client, int server) {
    servers.ConnectClient(clients.NodeOf(client), {server});
    pending.at(static_cast<size_t>(client)) =
        clients.Begin(client, OperationKind::kAppend, "k", clients.NewText());
  };
  const auto finish = [&] {
    for (const int client : {0, 1}) servers.ConnectClientToAll(clients.NodeOf(client));
    for (const auto& operation : pending) {
      if (operation == nullptr) continue;
      clients.AwaitDone(*operation, kvraft_rules::kProgress, "all servers are up and connected");
    }
    clients.Get(0, "k");
    clients.CheckHistory();
  };
  for (const int client : {0, 1}) clients.Get(client, "k");
  SweepService(servers, {begin, finish}, plays);
}

}  // namespace tests
