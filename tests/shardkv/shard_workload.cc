// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_workload.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "shardkv/config.h"
#include "sim/world/occasions.h"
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

void EndAllFaults(ShardCluster& cluster) {
  labrpc::Network& network = cluster.network();
  network.Hold({});
  for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
  network.SetLongDelays(false);
  cluster.controller().HealAll();
  for (int group = 0; group < cluster.groups(); ++group) {
    cluster.group(group).HealAll();
    cluster.ConnectGroup(group);
  }
}

// Lets all groups but `heir` leave, and returns them.
std::vector<int> LeaveAllTo(ShardCluster& cluster, int heir) {
  const Config config = cluster.Query();
  if (!config.groups.contains(ShardCluster::GidOf(heir))) cluster.Join({heir});
  std::vector<int> others;
  std::vector<int> leaving;
  for (int group = 0; group < cluster.groups(); ++group) {
    if (group == heir) continue;
    others.push_back(group);
    if (config.groups.contains(ShardCluster::GidOf(group))) leaving.push_back(group);
  }
  if (!leaving.empty()) cluster.Leave(leaving);
  return others;
}

// Returns false if the condition does not hold within the limit.
bool HoldsWithin(absl::Duration limit, const std::function<bool()>& condition) {
  const absl::Time end = sim::Now() + limit;
  while (!condition() && sim::Now() < end) SleepMillis(100);
  return condition();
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
               absl::StrFormat("shard %d is assigned to %d, but no such group has joined",
                               ShardOf(key), gid),
               {.advice = SentenceOf(config)});
}

std::vector<std::string> KeysOf(ShardCluster& cluster, int group) {
  std::vector<std::string> keys;
  for (int key = 0; key < kKeys; ++key) {
    if (OwnerOf(cluster, KeyOf(key)) == group) keys.push_back(KeyOf(key));
  }
  if (!keys.empty()) return keys;
  cluster.Fail(shardkv_rules::kBalance,
               absl::StrFormat(
                   "group %d has joined but has no shard: divide the shards as evenly as possible",
                   ShardCluster::GidOf(group)),
               {.advice = SentenceOf(cluster.Query())});
}

void MoveKey(ShardCluster& cluster, const std::string& key, int group) {
  cluster.Move(ShardOf(key), ShardCluster::GidOf(group));
}

void CheckShardsMove(ShardCluster& cluster, const sim::Rule& rule) {
  if (cluster.HasSeenMove()) return sim::CountOccasion(rule, /*is_done=*/true);
  // The groups may still be many configurations behind. So one late move is no proof.
  constexpr int kTries = 3;
  constexpr absl::Duration kTimeForGet = absl::Seconds(5);
  const absl::Duration time_for_try =
      shardkv_rules::kMoveEnds.time() + kTimeForGet + kvraft_rules::kProgress.time();
  const sim::World& world = cluster.controller().world();
  const auto has_time = [&] {
    return absl::Nanoseconds(world.options().limit - world.now()) > time_for_try;
  };
  if (!has_time()) return;
  sim::Log(sim::Topic::kTest, "no move of a shard has been seen so far; one more follows");
  EndAllFaults(cluster);
  const std::string key = KeyOf(0) + "moves";
  const std::string text = cluster.NewText();
  cluster.Put(kMain, key, text);
  // The heir must not be the group that has served the write, whatever the controller says.
  int heir = (OwnerOf(cluster, key) + 1) % cluster.groups();
  if (cluster.group(heir).IndexOf(text) > 0) heir = (heir + 1) % cluster.groups();
  const std::vector<int> others = LeaveAllTo(cluster, heir);
  for (int tries = 0; tries < kTries; ++tries) {
    if (!has_time()) return;
    if (HoldsWithin(shardkv_rules::kMoveEnds.time(), [&] { return cluster.HasSeenMove(); })) {
      return sim::CountOccasion(rule, /*is_done=*/true);
    }
    for (const int group : others) cluster.CrashGroup(group);
    cluster.SetControllerLinks(heir, false);  // or else the controller could hold the data
    const auto get = cluster.Begin(kMain, OperationKind::kGet, key);
    const bool is_served = HoldsWithin(kTimeForGet, [&] { return get->done; });
    for (const int group : others) cluster.RestartGroup(group);
    cluster.SetControllerLinks(heir, true);
    cluster.AwaitDone(*get, kvraft_rules::kProgress, "all groups are up and connected");
    if (is_served) return sim::CountOccasion(rule, /*is_done=*/true);
  }
  sim::CountOccasion(rule, /*is_done=*/false);
  cluster.Fail(rule, "the test saw no shard move",
               {.advice = absl::StrFormat(
                    "All groups except %d left more than %s ago, but that group does not serve the "
                    "key \"%s\" while disconnected from them and from the controller.",
                    ShardCluster::GidOf(heir),
                    absl::FormatDuration(kTries * shardkv_rules::kMoveEnds.time()), key)});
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
  if (!cluster_.AwaitProgress(limit, [this] { return working_ == 0; })) {
    cluster_.FailForOpen("all groups that own shards are up and connected", rule);
  }
  cluster_.ReadAllKeys(kMain);
}

// The pauses grow with the bursts, so all mixes have about the same number of operations.
void Workers::Work(int client) {
  const int64_t burst = work_.mix().burst;
  while (!stopped_) {
    cluster_.stuck_clerks().Begins(cluster_.NodeOf(client));
    work_.RunOne(client, client - 1);
    cluster_.stuck_clerks().Ends(cluster_.NodeOf(client));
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
