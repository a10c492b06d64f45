// Part of Raftlab, under the MIT License (see LICENSE).
//
// Cluster's faults, and the functions that end them.

#include <algorithm>
#include <memory>
#include <numeric>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

// Constructs the object anew in place, since some of these objects cannot be assigned.
template <class T, class... Args>
void MakeAnew(T& object, Args&&... args) {
  std::destroy_at(&object);
  std::construct_at(&object, std::forward<Args>(args)...);
}

}  // namespace

void Cluster::UpdateLinks() {
  for (int from = 0; from < size(); ++from) {
    for (int to = 0; to < size(); ++to) {
      if (from == to) continue;
      network_.SetLink(NodeOf(from), NodeOf(to),
                       connected(from) && connected(to) && !cut_one_way_.contains({from, to}) &&
                           side_.contains(from) == side_.contains(to));
    }
  }
}

void Cluster::Disconnect(int server) {
  if (!connected(server) || world_.FaultHappens()) CutOff(server);
}

void Cluster::CutOff(int server) {
  sim::Log(sim::Topic::kTest, "disconnect %s", NameOf(server));
  connected_[Index(server)] = false;
  UpdateLinks();
}

void Cluster::Connect(int server) {
  sim::Log(sim::Topic::kTest, "connect %s", NameOf(server));
  connected_[Index(server)] = true;
  UpdateLinks();
}

void Cluster::Crash(int server) {
  if (!up(server) || world_.FaultHappens()) CutPower(server);
}

void Cluster::CutPower(int server) {
  CutOff(server);
  if (!up(server)) return;
  paused_[Index(server)] = false;
  world_.Crash(NodeOf(server));
  network_.NodeCrashed(NodeOf(server));
}

void Cluster::Restart(int server) {
  Crash(server);
  if (!up(server)) Boot(server);
}

void Cluster::RestartAndConnect(int server) {
  Restart(server);
  Connect(server);
}

void Cluster::CutOneWay(int from, int to) {
  if (!world_.FaultHappens()) return;
  sim::Log(sim::Topic::kTest, "cut the way from %s to %s", NameOf(from), NameOf(to));
  cut_one_way_.insert({from, to});
  UpdateLinks();
}

void Cluster::MendOneWay(int from, int to) {
  cut_one_way_.erase({from, to});
  UpdateLinks();
}

void Cluster::CutPair(int one, int other) {
  if (!world_.FaultHappens()) return;
  sim::Log(sim::Topic::kTest, "%s and %s do not reach each other", NameOf(one), NameOf(other));
  cut_one_way_.insert({{one, other}, {other, one}});
  UpdateLinks();
}

void Cluster::MendPair(int one, int other) {
  MendOneWay(one, other);
  MendOneWay(other, one);
}

void Cluster::Partition(const std::vector<int>& side) {
  if (!side.empty() && !world_.FaultHappens()) return;
  if (!side.empty()) {
    sim::Log(sim::Topic::kTest, "partition: %s on one side", NamesOf(side));
  } else if (!side_.empty()) {
    sim::Log(sim::Topic::kTest, "no partition any more");
  }
  side_ = {side.begin(), side.end()};
  UpdateLinks();
}

void Cluster::PartitionAtRandom() {
  std::vector<int> side;
  for (int server = 0; server < size(); ++server) {
    if (chance_.Chance(1, 2, "side")) side.push_back(server);
  }
  Partition(side);
}

std::vector<int> Cluster::CutOffLeader(std::vector<int>* majority) {
  const int leader = AwaitOneLeader();
  std::vector<int> minority;
  majority->clear();
  for (int step = 0; step < size(); ++step) {
    const bool with_leader = step < (size() - 1) / 2;
    (with_leader ? minority : *majority).push_back(After(leader, step));
  }
  Partition(minority);
  return minority;
}

void Cluster::ConnectClient(sim::NodeId client, const std::vector<int>& servers) {
  for (int server = 0; server < size(); ++server) {
    const bool up = std::ranges::find(servers, server) != servers.end();
    network_.SetLink(client, NodeOf(server), up);
    network_.SetLink(NodeOf(server), client, up);
  }
}

void Cluster::ConnectClientToAll(sim::NodeId client) {
  std::vector<int> all(static_cast<size_t>(size()));
  std::iota(all.begin(), all.end(), 0);
  ConnectClient(client, all);
}

std::vector<int> Cluster::Shuffled() {
  std::vector<int> order(static_cast<size_t>(size()));
  std::iota(order.begin(), order.end(), 0);
  for (size_t i = order.size(); i > 1; --i) {
    std::swap(order[i - 1], order[chance_.Choose(i, "clerk-order")]);
  }
  return order;
}

void Cluster::Pause(int server) {
  if (!up(server) || paused(server) || !world_.FaultHappens()) return;
  paused_[Index(server)] = true;
  ++pauses_[Index(server)];
  world_.Pause(NodeOf(server));
}

void Cluster::Resume(int server) {
  if (!paused(server)) return;
  paused_[Index(server)] = false;
  world_.Resume(NodeOf(server));
}

void Cluster::CrashAfter(int server, CrashPoint point, int k) {
  if (world_.FaultHappens()) planned_crash_ = {.server = server, .point = point, .left = k};
}

void Cluster::CountTowardsCrash(int server, CrashPoint point) {
  if (planned_crash_.server != server || planned_crash_.point != point) return;
  if (--planned_crash_.left > 0) return;
  CancelCrash();
  CutPower(server);
}

void Cluster::StartOver() {
  sim::Log(sim::Topic::kTest, "all start over, with empty disks");
  CancelCrash();
  for (int server = 0; server < size(); ++server) CutPower(server);
  // The network drops the old servers' messages, except for held ones.
  for (const labrpc::Call& call : network_.Held()) network_.Lose(call.id);
  MakeAnew(messages_, world_, servers_, options_.steady, options_.founders);
  MakeAnew(applies_, world_, servers_, options_.service_config.has_value());
  cut_one_way_.clear();
  side_.clear();
  for (int server = 0; server < size(); ++server) {
    world_.disk(NodeOf(server)) = {};
    Boot(server);
  }
  for (int server = 0; server < size(); ++server) Connect(server);
}

int Cluster::StartOverWithLeader() {
  StartOver();
  AwaitAgreement(NewCommand(), {.expected = size(), .retry = true});
  return AwaitOneLeader();
}

int Cluster::HealMajority() {
  std::vector<int> servers(Index(size()));
  std::iota(servers.begin(), servers.end(), 0);
  for (size_t i = servers.size(); i > 1; --i) {
    std::swap(servers[i - 1], servers[chance_.Choose(i, "majority")]);
  }
  const size_t majority = servers.size() / 2 + 1;
  sim::Log(sim::Topic::kTest, "from now on only %s can reach each other, on a good network",
           NamesOf({servers.begin(), servers.begin() + static_cast<ptrdiff_t>(majority)}));
  HealAll();
  for (size_t i = majority; i < servers.size(); ++i) Disconnect(servers[i]);
  return static_cast<int>(majority);
}

void Cluster::HealAll() {
  CancelCrash();
  network_.SetReliable(true);
  network_.SetLongReordering(false);
  network_.SetDuplication(0);
  cut_one_way_.clear();
  Partition({});
  for (int server = 0; server < size(); ++server) {
    if (!up(server)) Restart(server);
    Resume(server);
    Connect(server);
  }
}

void Cluster::AwaitProgressOfMajority() {
  const int majority = HealMajority();
  AwaitAgreement(NewCommand(), {.expected = majority, .retry = true});
}

}  // namespace tests
