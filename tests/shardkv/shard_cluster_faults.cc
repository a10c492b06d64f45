// Part of Raftlab, under the MIT License (see LICENSE).
//
// Faults of the machines of a ShardCluster, and checks of their disks.

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/kvraft/lasting_faults.h"
#include "tests/kvraft/rules.h"
#include "tests/oracles/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

void ShardCluster::CrashGroup(int number) {
  Cluster& servers = group(number);
  for (int server = 0; server < servers.size(); ++server) servers.Crash(server);
}

void ShardCluster::RestartGroup(int number) {
  Cluster& servers = group(number);
  for (int server = 0; server < servers.size(); ++server) servers.RestartAndConnect(server);
}

int ShardCluster::LeaderOf(int number) { return NewestLeader(group(number)); }

int ShardCluster::AwaitLeaderOf(int number) { return AwaitNewestLeader(group(number)); }

void ShardCluster::SetLinks(const std::vector<int>& nodes, const std::vector<int>& others,
                            bool up) {
  for (const int node : nodes) {
    for (const int other : others) {
      network().SetLink(node, other, up);
      network().SetLink(other, node, up);
    }
  }
}

void ShardCluster::SetLinks(int group, int other, bool up) {
  sim::Log(sim::Topic::kTest, "%s groups %d and %d", up ? "restore the links between" : "cut off",
           GidOf(group), GidOf(other));
  SetLinks(NodesOf(group), NodesOf(other), up);
}

void ShardCluster::SetOutsideLinks(int group, int server, bool up) {
  std::vector<int> outside;
  for (int node = 0; node < machines_.world().node_count(); ++node) {
    if (GroupOf(node) != group) outside.push_back(node);
  }
  SetLinks({this->group(group).NodeOf(server)}, outside, up);
}

void ShardCluster::SetControllerLinks(int group, bool up) {
  sim::Log(sim::Topic::kTest, "group %d %s the controller", GidOf(group),
           up ? "can reach" : "cannot reach");
  SetLinks(NodesOf(group), Controllers(), up);
}

void ShardCluster::SetHears(int client, int group, bool hears) {
  sim::Log(sim::Topic::kTest, "client %d %s group %d", client, hears ? "hears" : "does not hear",
           GidOf(group));
  for (const int node : NodesOf(group)) network().SetLink(node, NodeOf(client), hears);
}

void ShardCluster::SetClientLinks(int client, int group, bool up) {
  SetLinks({NodeOf(client)}, NodesOf(group), up);
}

void ShardCluster::IsolateLeader(int number, const std::vector<int>& clients) {
  const int leader = AwaitLeaderOf(number);
  group(number).Partition({leader});
  SetOutsideLinks(number, leader, false);
  for (const int client : clients) group(number).ConnectClient(NodeOf(client), {leader});
}

void ShardCluster::ConnectGroup(int number) {
  group(number).Partition({});
  for (int server = 0; server < group(number).size(); ++server)
    SetOutsideLinks(number, server, true);
}

bool ShardCluster::RestartOnSomeSeeds() {
  if (!chance().Chance(1, 4, "restart-at-end")) return false;
  const auto restart = [](Cluster& servers) {
    for (int server = 0; server < servers.size(); ++server) {
      if (servers.up(server)) servers.RestartAndConnect(server);
    }
  };
  restart(*controller_);
  for (const auto& servers : groups_) restart(*servers);
  return true;
}

void ShardCluster::RestartAndReadOnSomeSeeds(int client) {
  if (RestartOnSomeSeeds()) ReadAllKeys(client);
}

void ShardCluster::RestartAndRepeatRequests(Cluster& single) {
  constexpr size_t kMostRequests = 30;
  std::vector<labrpc::Call> requests;
  const CallJournal::Entries all = past_.calls().Find(0, [&](const CallJournal::Entry& exchange) {
    return exchange.call.to == single.NodeOf(0) && exchange.is_answered();
  });
  for (size_t i = all.size(); i > 0 && requests.size() < kMostRequests; --i) {
    const labrpc::Call& call = all[i - 1]->call;
    if (std::ranges::count(requests, call.args, &labrpc::Call::args) == 0) requests.push_back(call);
  }
  std::ranges::reverse(requests);
  single.RestartAndConnect(0);
  single.AwaitOneLeader();
  sim::Log(sim::Topic::kTest, "copies of %d old requests reach n%d", requests.size(),
           single.NodeOf(0));
  for (const labrpc::Call& request : requests) {
    network().RepeatAfterRestart(request);
    SleepMillis(2);
  }
}

void ShardCluster::CheckLogSizes() {
  const int64_t limit = options_.max_raft_state;
  for (int number = 0; number < groups(); ++number) {
    Cluster& servers = group(number);
    if (limit > 0) servers.CheckCompacts(limit);
    for (int server = 0; limit == 0 && server < servers.size(); ++server) {
      const size_t size = servers.world().disk(servers.NodeOf(server)).snapshot.size();
      if (size == 0) continue;
      servers.FailUnlessExcused(
          kvraft_rules::kNoSnapshots,
          absl::StrFormat("n%d has a snapshot of %d bytes, although snapshots are disabled",
                          servers.NodeOf(server), size));
    }
  }
}

int64_t ShardCluster::StoredBytes(int number, int server) {
  const sim::Disk& disk = machines_.world().disk(group(number).NodeOf(server));
  return static_cast<int64_t>(disk.state.size() + disk.snapshot.size());
}

int64_t ShardCluster::StoredBytes() {
  int64_t bytes = 0;
  for (int number = 0; number < groups(); ++number) {
    for (int server = 0; server < group(number).size(); ++server) {
      bytes += StoredBytes(number, server);
    }
  }
  return bytes;
}

}  // namespace tests
