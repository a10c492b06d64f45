// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_workload.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "shardkv/config.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

// Moves need operations on several shards, and at all times.
KvMix DrawMixForMoves(sim::Choices& chance, bool shares_keys) {
  KvMix mix = DrawKvMix(chance, kKeys, shares_keys, /*has_snapshots=*/true);
  mix.clients = kKeys;
  if (shares_keys) mix.shared_keys = mix.shared_keys <= 3 ? 3 : kKeys;
  mix.burst = std::min<int64_t>(mix.burst, 3);
  mix.get_percent = std::min<uint64_t>(mix.get_percent, 60);
  return mix;
}

}  // namespace

std::string KeyOf(int number) {
  return absl::StrCat(std::string(1, static_cast<char>('0' + number % kKeys)), number / kKeys);
}

int64_t ShardOf(const std::string& key) {
  return static_cast<int64_t>(shardkv::ShardOf(key, kKeys));
}

int OwnerOf(ShardCluster& cluster, const std::string& key) {
  const Config config = cluster.Query();
  const Gid gid = config.shards[static_cast<size_t>(ShardOf(key))];
  for (int group = 0; group < cluster.groups(); ++group) {
    if (gid == ShardCluster::GidOf(group)) return group;
  }
  cluster.Fail(shardkv_rules::kHasOwner,
               absl::StrFormat("shard %d is at %d, and no such group has joined; %s", ShardOf(key),
                               gid, Shown(config)));
}

std::vector<std::string> KeysOf(ShardCluster& cluster, int group) {
  std::vector<std::string> keys;
  for (int key = 0; key < kKeys; ++key) {
    if (OwnerOf(cluster, KeyOf(key)) == group) keys.push_back(KeyOf(key));
  }
  if (!keys.empty()) return keys;
  cluster.Fail(
      shardkv_rules::kBalance,
      absl::StrFormat(
          "group %d has joined but has no shard: divide the shards as evenly as possible; %s",
          ShardCluster::GidOf(group), Shown(cluster.Query())));
}

void MoveKey(ShardCluster& cluster, const std::string& key, int group) {
  cluster.Move(ShardOf(key), ShardCluster::GidOf(group));
}

void SleepUpTo(ShardCluster& cluster, uint64_t millis) {
  SleepMillis(static_cast<int64_t>(cluster.chance().Choose(millis, "sleep")));
}

int64_t SomeLimit(sim::World& world) {
  constexpr std::array<int64_t, 3> kLimits = {0, 1, 200};
  return kLimits[world.choices("test").Choose(kLimits.size(), "limit")];
}

// ---- Keys. ----

Keys::Keys(ShardCluster& cluster, int count, size_t value_size)
    : cluster_(cluster), values_(static_cast<size_t>(count)) {
  for (std::string& value : values_) value = cluster.NewText(value_size);
  for (int key = 0; key < count; ++key) {
    cluster.Put(kMain, KeyOf(key), values_[static_cast<size_t>(key)]);
  }
}

void Keys::Check(int count) {
  for (int key = 0; key < (count < 0 ? size() : count); ++key) CheckOne(key);
}

void Keys::CheckAndAppend() {
  for (int key = 0; key < size(); ++key) {
    CheckOne(key);
    AppendOne(key);
  }
}

int Keys::NumberOf(const std::string& key) {
  int number = 0;
  while (KeyOf(number) != key) ++number;
  return number;
}

void Keys::CheckOne(int key) {
  cluster_.CheckValue(kMain, KeyOf(key), values_[static_cast<size_t>(key)]);
}

void Keys::AppendOne(int key) {
  const std::string text = cluster_.NewText();
  values_[static_cast<size_t>(key)] += text;
  cluster_.Append(kMain, KeyOf(key), text);
}

// ---- Workers. ----

Workers::Workers(ShardCluster& cluster, const Options& options)
    : cluster_(cluster),
      options_(options),
      work_(cluster, cluster.chance(), DrawMixForMoves(cluster.chance(), options.shared_keys),
            {KeyOf, [](int number) { return KeyOf(number) + "u"; }}) {
  for (int client = 1; client <= kKeys; ++client) {
    ++working_;
    sim::Go(absl::StrCat("client ", client), [this, client] {
      Work(client);
      --working_;
    });
  }
}

void Workers::Stop(absl::Duration limit, const sim::Rule& rule) {
  stopped_ = true;
  const absl::Time end = sim::Now() + limit;
  while (working_ > 0 && sim::Now() < end) SleepMillis(5);
  if (working_ > 0) cluster_.FailForOpen("all groups that have shards are up and connected", rule);
  cluster_.ReadAllKeys(kMain);
}

// The pauses grow with the bursts, so all mixes have about the same number of operations.
void Workers::Work(int client) {
  const int64_t burst = work_.mix().burst;
  while (!stopped_) {
    work_.RunOne(client, client - 1);
    if (!cluster_.chance().Chance(1, static_cast<uint64_t>(burst), "pause")) continue;
    const absl::Duration pause =
        options_.pause + absl::Milliseconds(cluster_.chance().Choose(50, "pause-for"));
    sim::SleepFor(pause * burst);
  }
}

// ---- Meanwhile. ----

Meanwhile::Meanwhile(std::function<void()> what) {
  sim::Go("meanwhile", [this, what = std::move(what)] {
    while (!stopped_) what();
    ended_ = true;
  });
}

Meanwhile::~Meanwhile() {
  stopped_ = true;
  while (!ended_) SleepMillis(5);
}

// ---- The controller. ----

ControllerTrouble::ControllerTrouble(ShardCluster& cluster)
    : trouble_([&cluster] {
        Cluster& servers = cluster.controller();
        SleepUpTo(cluster, 600);
        const auto count = static_cast<uint64_t>(servers.size());
        int victim = static_cast<int>(cluster.chance().Choose(count, "victim"));
        for (int server = 0; server < servers.size(); ++server) {
          if (servers.Leads(server)) victim = server;
        }
        cluster.chance().Chance(1, 2, "crash") ? servers.Crash(victim) : servers.Disconnect(victim);
        SleepUpTo(cluster, 1500);
        if (!servers.up(victim)) servers.Restart(victim);
        servers.Connect(victim);
      }) {}

}  // namespace tests
