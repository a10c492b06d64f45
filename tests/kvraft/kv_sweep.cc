// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_sweep.h"

#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/kvraft/key_requests.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/services/client_links.h"
#include "tests/raft/support/services/late_results.h"

namespace tests {
namespace {

// Clients 0 and 1 append to one key, except for `reader`. At the end, client 0 reads it.
Work WorkOnKey(KvClients& clients, Cluster& servers, size_t text_size, int reader = -1) {
  constexpr int kClients = 2;
  const auto pending =
      std::make_shared<std::vector<std::shared_ptr<const KvClients::Pending>>>(kClients);
  const auto begin = [&clients, &servers, pending, text_size, reader](int client, int server) {
    servers.ConnectClient(clients.NodeOf(client), {server});
    pending->at(static_cast<size_t>(client)) =
        client == reader
            ? clients.Begin(client, OperationKind::kGet, "k")
            : clients.Begin(client, OperationKind::kAppend, "k", clients.NewText(text_size));
  };
  const auto finish = [&clients, &servers, pending] {
    for (int client = 0; client < kClients; ++client)
      servers.ConnectClientToAll(clients.NodeOf(client));
    for (const auto& operation : *pending) {
      if (operation == nullptr) continue;
      clients.AwaitDone(*operation, kvraft_rules::kProgress, "all servers are up and connected");
    }
    clients.Get(0, "k");
    clients.CheckHistory();
  };
  for (int client = 0; client < kClients; ++client) clients.Get(client, "k");
  return {begin, finish};
}

}  // namespace

void SweepKey(KvClients& clients, Cluster& servers, int plays) {
  SweepService(servers, WorkOnKey(clients, servers, 0), plays);
}

void OverwriteRequestsOnKey(KvClients& clients, Cluster& servers) {
  KeyRequests requests(clients);
  OverwriteWithEqualRequests(servers, requests);
}

void DelayResultsOnKey(KvClients& clients, Cluster& servers) {
  DelayResultsUntilTimeout(servers, WorkOnKey(clients, servers, 0, /*reader=*/1));
}

void CrossOnKey(KvClients& clients, Cluster& server, size_t text_size, int plays) {
  Crossings(server, WorkOnKey(clients, server, text_size),
            {.crashes = true, .snapshots = text_size > 0})
      .Run(plays);
}

void VaryLinksOnKey(KvClients& clients, Cluster& servers) {
  std::map<int, std::shared_ptr<const KvClients::Pending>> pending;
  const auto connect = [&](int client, const std::vector<int>& reached) {
    servers.ConnectClient(clients.NodeOf(client), reached);
  };
  const auto begin = [&](int client, bool reads) {
    pending[client] = reads ? clients.Begin(client, OperationKind::kGet, "k")
                            : clients.Begin(client, OperationKind::kAppend, "k", clients.NewText());
  };
  const auto await = [&](int client, std::string_view because,
                         const sim::Explanation& explanation) {
    clients.AwaitDone(*pending[client], kvraft_rules::kProgress, because, explanation);
  };
  VaryClientLinks(servers, {connect, begin, await});
  clients.Get(0, "k");
}

BusyWork BurstsOfAppends(KvClients& clients, Cluster& servers, const std::string& key,
                         const std::string& filler) {
  constexpr size_t kTextBytes = 100;
  const auto pending = std::make_shared<std::vector<std::shared_ptr<const KvClients::Pending>>>();
  const auto begin = [=, &clients, &servers](int server) {
    // The requests arrive together, however long each clerk has searched for the server.
    labrpc::Network& network = servers.network();
    std::set<sim::NodeId> arrived;
    network.Hold([&](const labrpc::Call& call) {
      return call.from > clients.NodeOf(0) && call.to == servers.NodeOf(server) &&
             arrived.insert(call.from).second;
    });
    for (int client = 1; client < clients.clients(); ++client) {
      pending->push_back(
          clients.Begin(client, OperationKind::kAppend, key, clients.NewText(kTextBytes)));
    }
    for (int look = 0; look < 20 && arrived.size() < pending->size(); ++look) SleepMillis(4);
    network.Hold({});
    for (const labrpc::Call& call : network.Held()) network.Release(call.id);
  };
  const auto put = [=, &clients, &servers](int count, size_t bytes,
                                           const std::vector<int>& majority) {
    servers.ConnectClient(clients.NodeOf(0), majority);
    for (int i = 0; i < count; ++i) clients.Put(0, filler, clients.NewText(bytes));
    servers.ConnectClientToAll(clients.NodeOf(0));
  };
  const auto check = [=, &clients] {
    for (const auto& append : std::exchange(*pending, {})) {
      clients.AwaitDone(*append, kvraft_rules::kProgress, "a majority is up and connected");
    }
    clients.Get(0, key);
    clients.CheckHistory();
    clients.Put(0, key, clients.NewText());  // keeps the snapshots small
  };
  return {.begin = begin,
          .write = std::bind_front(put, 1, size_t{0}),
          .fill = std::bind_front(put, 4, 4 * kTextBytes),
          .check = check};
}

}  // namespace tests
