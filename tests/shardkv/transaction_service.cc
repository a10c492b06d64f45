// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/transaction_service.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/weather.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_workload.h"
#include "tests/shardkv/transaction_mix.h"

namespace tests {
namespace {

// Client 2 writes x and reads y: in one transaction, or in two plain operations.
void StartSkewedWriter(TransactionService& service, const std::string& x, const std::string& y) {
  const shardkv::Step write = Append(x, service.cluster.NewText());
  if (service.cluster.chance().Chance(1, 2, "plain")) {
    service.transactions.StartOperations(2, {write, Get(y)});
  } else {
    service.transactions.Start(2, {write, Get(y)});
  }
}

void RunHeldReadLock(TransactionService& service, GroupMail& mail, WithReadLock event) {
  ShardCluster& cluster = service.cluster;
  const std::vector<int> groups = service.Shuffled();
  const std::string round = cluster.NewText();
  const auto key = [&](size_t place) {
    return service.keys[static_cast<size_t>(groups[place])] + round;
  };
  const std::string x = key(1);
  const std::string y = key(2);
  const std::string old = cluster.chance().Chance(1, 2, "exists") ? cluster.NewText() : "";
  if (!old.empty()) service.transactions.Run(0, {Append(x, old)});
  for (const int client : {1, 2, 3})
    service.transactions.Run(client, {Get(key(0)), Get(x), Get(y)});
  SleepMillis(10);
  const std::string text = cluster.NewText();
  mail.Hold([&](const labrpc::Call& call) {
    return IsRequest(call) && cluster.GroupOf(call.to) == groups[2] &&
           absl::StrContains(call.args, text);
  });
  const shardkv::Step look = cluster.chance().Chance(1, 2, "check") ? Check(x, old) : Get(x);
  service.transactions.Start(1, {Append(key(0), cluster.NewText()), look, Append(y, text)});
  SleepMillis(20);
  if (event == WithReadLock::kOtherReader) service.transactions.Start(3, {Get(x), Get(y)});
  if (event == WithReadLock::kRefusedReader)
    service.transactions.Start(3, {Get(x), Check(y, "no")});
  if (event == WithReadLock::kMove) MoveKey(cluster, x, groups[2]);
  if (event == WithReadLock::kRestart) {
    cluster.group(groups[1]).RestartAndConnect(0);
    cluster.AwaitLeaderOf(groups[1]);
  }
  SleepMillis(20);
  StartSkewedWriter(service, x, y);
  SleepMillis(20);
  service.AwaitAtMost({2}, event == WithReadLock::kMove ? 400 : 50);
  mail.StopHolding();
  mail.Deliver();
  for (const int client : {1, 2, 3}) service.transactions.AwaitClient(client, kAllUpAgain);
  if (event == WithReadLock::kMove) MoveKey(cluster, x, groups[1]);
}

// Faults that Weather does not have, because it knows only one group.
class GroupTrouble {
 public:
  GroupTrouble(ShardCluster& cluster, int clients)
      : cluster_(cluster),
        clients_(clients),
        crashes_clients_(cluster.chance().Chance(1, 2, "fault-exists")),
        cuts_links_(cluster.chance().Chance(1, 2, "fault-exists")) {}

  // Lasts one second.
  void Happen() {
    const int group = Draw(cluster_.groups(), "group");
    const int other = (group + 1) % cluster_.groups();
    const int client = 1 + Draw(clients_, "client");
    const int millis = Draw(1000, "cut-for");
    if (cuts_links_) SetLinks(group, other, client, false);
    SleepMillis(millis);
    if (crashes_clients_) cluster_.NewClerk(1 + Draw(clients_, "client"));
    if (cuts_links_) SetLinks(group, other, client, true);
    SleepMillis(1000 - millis);
  }

 private:
  int Draw(int n, const char* site) {
    return static_cast<int>(cluster_.chance().Choose(static_cast<uint64_t>(n), site));
  }
  void SetLinks(int group, int other, int client, bool up) {
    cluster_.SetLinks(group, other, up);
    cluster_.SetClientLinks(client, other, up);  // the clerk may coordinate
  }

  ShardCluster& cluster_;
  const int clients_;
  const bool crashes_clients_;
  const bool cuts_links_;
};

}  // namespace

TransactionService::TransactionService(sim::World& world, const ShardCluster::Options& options)
    : cluster(world, options), transactions(cluster) {
  std::vector<int> all(static_cast<size_t>(options.groups));
  std::iota(all.begin(), all.end(), 0);
  cluster.Join(all);
  for (const int group : all) keys.push_back(KeysOf(cluster, group).front());
}

Steps TransactionService::Work(const std::vector<int>& groups) {
  Steps steps;
  for (const int group : groups) {
    const std::string& key = keys[static_cast<size_t>(group)];
    if (cluster.chance().Chance(1, 2, "read")) steps.push_back(Get(key));
    steps.push_back(Append(key, cluster.NewText()));
  }
  return steps;
}

void TransactionService::BeginWork(int clients, uint64_t longest_pause) {
  const auto mix = std::make_shared<TransactionMix>(cluster, transactions, keys);
  transactions.Begin(1, clients, [this, mix, longest_pause](int client) {
    mix->RunOne(client);
    SleepUpTo(cluster, longest_pause);
  });
}

std::vector<int> TransactionService::Shuffled() {
  std::vector<int> groups(static_cast<size_t>(cluster.groups()));
  std::iota(groups.begin(), groups.end(), 0);
  for (size_t i = groups.size(); i > 1; --i) {
    std::swap(groups[i - 1], groups[cluster.chance().Choose(i, "group-order")]);
  }
  return groups;
}

uint64_t TransactionService::CountMessages(const GroupMail& mail, const std::vector<int>& groups) {
  uint64_t before = 0;
  for (int i = 0; i < 2; ++i) {  // the first transaction waits for elections
    before = mail.messages();
    transactions.Run(1, Work(groups));
    SleepMillis(20);
  }
  return std::max<uint64_t>(mail.messages() - before, 1);
}

void TransactionService::AwaitAtMost(const std::vector<int>& clients, int64_t millis) const {
  const auto has_returned = [this](int client) { return transactions.HasReturned(client); };
  for (; millis > 0 && !std::ranges::all_of(clients, has_returned); millis -= 10) SleepMillis(10);
}

void RunHeldReadLocks(sim::World& world, const std::vector<WithReadLock>& rounds) {
  TransactionService service(world, {.groups = 3,
                                     .sizes = {1, 1, 1},
                                     .clients = 4,
                                     .controllers = 1,
                                     .max_raft_state = SomeLimit(world)});
  GroupMail mail(service.cluster, GroupMail::Senders::kAll);
  for (const WithReadLock event : rounds) RunHeldReadLock(service, mail, event);
  service.transactions.CheckHistory();
  if (std::ranges::count(rounds, WithReadLock::kMove) > 0) {
    CheckShardsMove(service.cluster, shardkv_rules::kMovesWithTransactions);
  }
}

void RunTransactionSwarm(sim::World& world, const TransactionSwarm& swarm) {
  const Forecast forecast = DrawForecast(
      world, {.crashes = true,
              .slow_disks = true,
              .stream = absl::StrCat("weather of transactions ", swarm.max_raft_state)});
  std::vector<std::unique_ptr<Weather>> weather;  // outlives the cluster's last wait
  TransactionService service(world, {.groups = swarm.groups,
                                     .clients = 1 + swarm.clients,
                                     .controllers = 1,
                                     .max_raft_state = swarm.max_raft_state,
                                     .slowest_save = forecast.slowest_save});
  ShardCluster& cluster = service.cluster;
  for (int group = 0; group < swarm.groups; ++group) {
    if (swarm.moves_shards) service.keys.push_back(KeysOf(cluster, group).back());
  }
  for (int group = 0; group < swarm.groups; ++group) {
    weather.push_back(std::make_unique<Weather>(cluster.group(group), forecast));
  }
  service.BeginWork(swarm.clients, 400);
  GroupTrouble trouble(cluster, swarm.clients);
  for (int second = 0; second < swarm.seconds; ++second) {
    if (swarm.moves_shards) {
      const std::string& key = service.keys[cluster.chance().Choose(service.keys.size(), "key")];
      MoveKey(cluster, key, service.Shuffled().front());
    }
    trouble.Happen();
    for (int group = 0; group < swarm.groups; ++group) {
      const int leader = cluster.LeaderOf(group);
      if (leader >= 0) weather[static_cast<size_t>(group)]->Aim(leader);
    }
  }
  for (auto& one : weather) one->End();
  for (int group = 0; group < swarm.groups; ++group) cluster.group(group).HealAll();
  service.transactions.End(shardkv_rules::kTransactionsRecover, kAllUpAgain);
  service.transactions.CheckAll(0);
  if (swarm.moves_shards) CheckShardsMove(cluster, shardkv_rules::kMovesWithTransactions);
}

}  // namespace tests
