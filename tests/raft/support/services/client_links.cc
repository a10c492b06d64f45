// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/services/client_links.h"

#include <numeric>
#include <string>

#include "absl/strings/str_format.h"

namespace tests {
namespace {

// The clients, by the servers that they reach during the partition.
constexpr int kReachesBothSides = 0;
constexpr int kReachesAllButLeader = 1;
constexpr int kReachesMajority = 2;
constexpr int kReachesMinority = 3;

std::vector<int> AllServersBut(const Cluster& servers, int left_out) {
  std::vector<int> others(static_cast<size_t>(servers.size()));
  std::iota(others.begin(), others.end(), 0);
  std::erase(others, left_out);
  return others;
}

// Each clerk learns who leads, although it cannot reach that server at first.
void FindHiddenLeader(Cluster& servers, const LinkedClients& clients, bool reads) {
  const int leader = servers.AwaitOneLeader();
  for (int client = 0; client < kLinkedClients; ++client) {
    clients.connect(client, AllServersBut(servers, leader));
    clients.begin(client, reads);
  }
  SleepMillis(500);
  for (int client = 0; client < kLinkedClients; ++client) {
    clients.connect(client, AllServersBut(servers, -1));
    clients.await(client, "the client can reach all servers again, and they are connected",
                  /*explanation=*/{});
  }
}

void OutlastPartition(Cluster& servers, const LinkedClients& clients, bool reads) {
  std::vector<int> majority;
  const std::vector<int> minority = servers.CutOffLeader(&majority);
  constexpr std::string_view kBecause = "the client can reach a connected majority";
  const sim::Explanation explanation = {
      .advice = absl::StrFormat(
          "Only the previous leader n%d and its follower n%d are cut off from the other servers.",
          servers.NodeOf(minority[0]), servers.NodeOf(minority[1]))};
  clients.connect(kReachesAllButLeader, AllServersBut(servers, minority[0]));
  clients.connect(kReachesMajority, majority);
  clients.connect(kReachesMinority, minority);
  clients.begin(kReachesBothSides, reads);
  clients.begin(kReachesAllButLeader, !reads);
  clients.begin(kReachesMajority, /*reads=*/false);
  for (const int client : {kReachesBothSides, kReachesAllButLeader, kReachesMajority}) {
    clients.await(client, kBecause, explanation);
  }
  // A read that the minority answers now would miss those writes.
  SleepMillis(1);
  clients.begin(kReachesMinority, reads);
  SleepMillis(500);
  clients.connect(kReachesMinority, majority);
  clients.await(kReachesMinority, kBecause, explanation);
  servers.Partition({});
}

}  // namespace

void VaryClientLinks(Cluster& servers, const LinkedClients& clients) {
  for (const bool reads : {false, true}) {
    FindHiddenLeader(servers, clients, reads);
    OutlastPartition(servers, clients, reads);
  }
  for (int client = 0; client < kLinkedClients; ++client) {
    clients.connect(client, AllServersBut(servers, -1));
  }
}

}  // namespace tests
