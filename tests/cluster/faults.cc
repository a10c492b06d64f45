// Part of Raftlab, under the MIT License (see LICENSE).
//
// BasicCluster's faults, and the functions that end them.

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "report/recorded_variables.h"
#include "sim/check.h"
#include "sim/world/situation.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/harness/start_over.h"

namespace tests {

void BasicCluster::UpdateLinks() {
  calm_since_ = world_.now();
  for (int from = 0; from < size(); ++from) {
    for (int to = 0; to < size(); ++to) {
      if (from == to) continue;
      network_.SetLink(NodeOf(from), NodeOf(to),
                       connected(from) && connected(to) && !cut_one_way_.contains({from, to}) &&
                           side_.contains(from) == side_.contains(to));
    }
  }
  for (const auto& [client, servers] : own_clients_) ConnectClient(client, servers);
}

void BasicCluster::Disconnect(int server) {
  if (!connected(server) || world_.FaultHappens()) CutOff(server);
}

void BasicCluster::CutOff(int server) {
  sim::Log(sim::Topic::kTest, "disconnect %s", NameOf(server));
  connected_[Index(server)] = false;
  UpdateLinks();
}

void BasicCluster::Connect(int server) {
  sim::Log(sim::Topic::kTest, "connect %s", NameOf(server));
  connected_[Index(server)] = true;
  UpdateLinks();
}

void BasicCluster::Crash(int server) {
  if (!up(server) || world_.FaultHappens()) CutPower(server);
}

void BasicCluster::CutPower(int server) {
  CutOff(server);
  if (!up(server)) return;
  paused_[Index(server)] = false;
  world_.Crash(NodeOf(server));
  network_.NodeCrashed(NodeOf(server));
}

void BasicCluster::Restart(int server) {
  Crash(server);
  if (!up(server)) Boot(server);
}

void BasicCluster::RestartAndConnect(int server) {
  Restart(server);
  Connect(server);
}

void BasicCluster::CutOneWay(int from, int to) {
  if (!world_.FaultHappens()) return;
  sim::Log(sim::Topic::kTest, "cut the link from %s to %s", NameOf(from), NameOf(to));
  cut_one_way_.insert({from, to});
  UpdateLinks();
}

void BasicCluster::MendOneWay(int from, int to) {
  cut_one_way_.erase({from, to});
  UpdateLinks();
}

void BasicCluster::CutPair(int one, int other) {
  if (!world_.FaultHappens()) return;
  sim::Log(sim::Topic::kTest, "%s and %s do not reach each other", NameOf(one), NameOf(other));
  cut_one_way_.insert({{one, other}, {other, one}});
  UpdateLinks();
}

void BasicCluster::MendPair(int one, int other) {
  MendOneWay(one, other);
  MendOneWay(other, one);
}

void BasicCluster::Partition(const std::vector<int>& side) {
  if (!side.empty() && !world_.FaultHappens()) return;
  if (!side.empty()) {
    sim::Log(sim::Topic::kTest, "partition: %s on one side", NamesOf(side));
  } else if (!side_.empty()) {
    sim::Log(sim::Topic::kTest, "the partition heals");
  }
  side_ = {side.begin(), side.end()};
  UpdateLinks();
}

void BasicCluster::PartitionAtRandom() {
  std::vector<int> side;
  for (int server = 0; server < size(); ++server) {
    if (chance_.Chance(1, 2, "side")) side.push_back(server);
  }
  Partition(side);
}

void BasicCluster::ConnectClient(sim::NodeId client, const std::vector<int>& servers) {
  const bool is_server = client >= first_node_ && client < NodeOf(size());
  SIM_REQUIRE(client >= 0 && client < world_.node_count() && !is_server,
              absl::StrCat("the test has called ConnectClient for n", client,
                           ", which is not a client's machine"));
  const auto own = own_clients_.find(client);
  if (own != own_clients_.end()) own->second = servers;
  for (int server = 0; server < size(); ++server) {
    const bool up =
        std::ranges::count(servers, server) > 0 && (own == own_clients_.end() || connected(server));
    network_.SetLink(client, NodeOf(server), up);
    network_.SetLink(NodeOf(server), client, up);
  }
}

void BasicCluster::AddOwnClient(sim::NodeId client) {
  own_clients_[client] = {};
  ConnectClientToAll(client);
}

void BasicCluster::ConnectClientToAll(sim::NodeId client) {
  std::vector<int> all(static_cast<size_t>(size()));
  std::iota(all.begin(), all.end(), 0);
  ConnectClient(client, all);
}

std::vector<int> BasicCluster::Shuffled() {
  std::vector<int> order(static_cast<size_t>(size()));
  std::iota(order.begin(), order.end(), 0);
  for (size_t i = order.size(); i > 1; --i) {
    std::swap(order[i - 1], order[chance_.Choose(i, "clerk-order")]);
  }
  return order;
}

void BasicCluster::Pause(int server) {
  if (!up(server) || paused(server) || !world_.FaultHappens()) return;
  paused_[Index(server)] = true;
  ++pauses_[Index(server)];
  calm_since_ = world_.now();
  world_.Pause(NodeOf(server));
}

void BasicCluster::Resume(int server) {
  if (!paused(server)) return;
  paused_[Index(server)] = false;
  calm_since_ = world_.now();
  world_.Resume(NodeOf(server));
}

void BasicCluster::CrashAfter(int server, CrashPoint point, int k) {
  if (world_.FaultHappens()) planned_crash_ = {.server = server, .point = point, .left = k};
}

void BasicCluster::CountTowardsCrash(int server, CrashPoint point) {
  if (planned_crash_.server != server || planned_crash_.point != point) return;
  if (--planned_crash_.left > 0) return;
  sim::faults::kCrashInStep.Reach();
  CancelCrash();
  CutPower(server);
}

void BasicCluster::StartOver() {
  sim::Log(sim::Topic::kTest, kStartOverLine);
  CancelCrash();
  for (int server = 0; server < size(); ++server) CutPower(server);
  sim::variables::ForgetEarlierEvents(world_.trace().last_line());
  // The network drops the old servers' messages, except for held ones.
  for (const labrpc::Call& call : network_.Held()) network_.Lose(call.id);
  ResetOracles();
  cut_one_way_.clear();
  side_.clear();
  for (int server = 0; server < size(); ++server) {
    world_.disk(NodeOf(server)) = {};
    Boot(server);
  }
  for (int server = 0; server < size(); ++server) Connect(server);
}

int BasicCluster::HealMajority() {
  std::vector<int> servers(Index(size()));
  std::iota(servers.begin(), servers.end(), 0);
  for (size_t i = servers.size(); i > 1; --i) {
    std::swap(servers[i - 1], servers[chance_.Choose(i, "majority")]);
  }
  const size_t majority = servers.size() / 2 + 1;
  sim::Log(sim::Topic::kTest, "from now on only %s can reach each other, on a reliable network",
           NamesOf({servers.begin(), servers.begin() + static_cast<ptrdiff_t>(majority)}));
  HealAll();
  for (size_t i = majority; i < servers.size(); ++i) Disconnect(servers[i]);
  return static_cast<int>(majority);
}

void BasicCluster::HealAll() {
  CancelCrash();
  network_.SetReliable(true);
  network_.SetLongReordering(false);
  network_.SetDuplication(0);
  cut_one_way_.clear();
  Partition({});
  for (const auto& [client, servers] : own_clients_) ConnectClientToAll(client);
  for (int server = 0; server < size(); ++server) {
    if (!up(server)) Restart(server);
    Resume(server);
    Connect(server);
  }
}

}  // namespace tests
