// Part of Raftlab, under the MIT License (see LICENSE).
//
// A client's links are independent of the partition between the servers. It may reach both sides,
// one side, or every server but the leader. The partition lasts, so a clerk that stays with a server
// which cannot help never returns.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLIENT_LINKS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLIENT_LINKS_H_

#include <functional>
#include <string_view>
#include <vector>

#include "sim/failure.h"
#include "tests/raft/cluster.h"

namespace tests {

// Only with five servers does a cut-off leader keep a follower, which may refer clients to it.
inline constexpr int kServersOfLinkedClients = 5;
inline constexpr int kLinkedClients = 4;

struct LinkedClients {
  // From now on, the client reaches only these servers.
  std::function<void(int client, const std::vector<int>& servers)> connect;
  // Begins a read or a write, and does not wait for it.
  std::function<void(int client, bool reads)> begin;
  // Fails the run unless that operation returns in time. `because` says why it should.
  std::function<void(int client, std::string_view because, const sim::Explanation& explanation)>
      await;
};

// Demands progress only of a client that reaches all servers of a connected majority. The history of
// the clients is the judge of their results.
// REQUIRES: kServersOfLinkedClients servers, which are up and connected, and kLinkedClients clients.
void VaryClientLinks(Cluster& servers, const LinkedClients& clients);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLIENT_LINKS_H_
