// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: random faults of all kinds at once. Each seed draws its own weather (weather.h) for the
// controller and all groups, while groups join and leave.

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/weather.h"
#include "tests/harness/registry.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

struct ShardSwarm {
  std::vector<int> sizes = {3, 3, 3};
  int64_t max_raft_state = 0;
  absl::Duration length = absl::Seconds(16);  // of the weather
};

// Repeated faults of whole groups: the mean time between two of them. 0 means never.
struct GroupFaults {
  absl::Duration power_cuts;  // all servers of a group crash
  absl::Duration cuts;        // two groups cannot reach each other, or one group the controller
  absl::Duration new_clients;
};

// A move needs two groups and the controller at once. So each of them has half as many faults as a
// cluster in the other labs.
Forecast ForOneGroup(Forecast forecast) {
  for (absl::Duration* period :
       {&forecast.one_way_cuts, &forecast.lone_servers, &forecast.pauses, &forecast.crashes}) {
    *period *= 2;
  }
  return forecast;
}

class Run {
 public:
  Run(sim::World& world, const ShardSwarm& swarm)
      : length_(swarm.length),
        forecast_(DrawForecast(
            world, {.crashes = true,
                    .slow_disks = true,
                    .stream = absl::StrCat("weather ", swarm.sizes[0], swarm.max_raft_state > 0)})),
        faults_(DrawFaults(world)),
        cluster_(world, {.groups = static_cast<int>(swarm.sizes.size()),
                         .sizes = swarm.sizes,
                         .clients = 1 + kKeys,
                         .max_raft_state = swarm.max_raft_state,
                         .slowest_save = forecast_.slowest_save}),
        chance_(cluster_.chance()) {}

  void Go() {
    cluster_.Join({Group()});
    cluster_.Put(kMain, KeyOf(0), cluster_.NewText());
    Workers workers(cluster_, {.pause = absl::Milliseconds(110), .shared_keys = true});
    const auto begin = [&](Cluster& servers) {
      weather_.push_back(std::make_unique<Weather>(servers, ForOneGroup(forecast_)));
    };
    begin(cluster_.controller());
    for (int group = 0; group < cluster_.groups(); ++group) begin(cluster_.group(group));
    Repeat("changes", absl::Milliseconds(700), [this] { Change(); });
    Repeat("new clients", faults_.new_clients, [this] { RenewClient(); });
    Repeat("power cuts", faults_.power_cuts, [this] { CutPower(); });
    Repeat("cuts", faults_.cuts, [this] { CutOff(); });
    const absl::Time end = sim::Now() + length_;
    while (sim::Now() < end) {
      SleepMillis(1000);
      for (int group = 0; group < cluster_.groups(); ++group) {
        const int leader = cluster_.LeaderOf(group);
        if (leader >= 0) weather_[static_cast<size_t>(group) + 1]->Aim(leader);
      }
    }
    for (auto& one : weather_) one->End();
    ended_ = true;
    End(workers);
  }

 private:
  static GroupFaults DrawFaults(sim::World& world) {
    sim::Choices& chance = world.choices("test");
    GroupFaults faults;
    const auto draw = [&chance](absl::Duration& period) {
      if (!chance.Chance(1, 2, "fault-exists")) return;
      period = absl::Milliseconds(1000 + static_cast<int64_t>(chance.Choose(3000, "period")));
    };
    draw(faults.power_cuts);
    draw(faults.cuts);
    draw(faults.new_clients);
    const auto note = [&world](absl::Duration period, const char* what) {
      if (period == absl::ZeroDuration()) return;
      world.notes().push_back(
          absl::StrFormat("%s every %.1f s", what, absl::ToDoubleSeconds(period)));
    };
    note(faults.power_cuts, "a whole group crashes");
    note(faults.cuts, "a partition between groups, or from the controller,");
    note(faults.new_clients, "a new client");
    return faults;
  }

  int Group() {
    return static_cast<int>(chance_.Choose(static_cast<uint64_t>(cluster_.groups()), "group"));
  }

  // Sleeps for up to `most`. Returns false if the weather has ended meanwhile.
  bool Last(absl::Duration most) {
    const auto micros = static_cast<uint64_t>(absl::ToInt64Microseconds(most));
    sim::SleepFor(absl::Microseconds(static_cast<int64_t>(chance_.Choose(micros, "last"))));
    return !ended_;
  }

  void Repeat(const char* name, absl::Duration period, std::function<void()> what) {
    if (period == absl::ZeroDuration()) return;
    ++working_;
    sim::Go(name, [this, period, what = std::move(what)] {
      while (Last(2 * period)) what();
      --working_;
    });
  }

  // ---- Faults and changes. ----

  // Groups join or leave, or a shard moves. No other client changes the configuration, so a Move
  // never names a group that has left.
  void Change() {
    const std::optional<Config> config = cluster_.Control(0, {});
    if (!config.has_value()) return;
    std::vector<int> there;
    std::vector<int> away;
    for (int group = 0; group < cluster_.groups(); ++group) {
      (config->groups.contains(ShardCluster::GidOf(group)) ? there : away).push_back(group);
    }
    shardkv::ControlArgs args;
    const uint64_t what = chance_.Choose(3, "change");
    if (what == 0 && !there.empty()) {
      args.kind = shardkv::ControlKind::kMove;
      args.shard = static_cast<int64_t>(chance_.Choose(kKeys, "shard"));
      args.gid = ShardCluster::GidOf(Some(there).front());
    } else if (there.empty() || (what == 1 && !away.empty())) {
      args.kind = shardkv::ControlKind::kJoin;
      for (const int group : Some(away)) {
        args.groups[ShardCluster::GidOf(group)] = cluster_.NodesOf(group);
      }
    } else {
      std::vector<int> leaving = Some(there);
      // Rarely let all groups leave.
      if (leaving.size() == there.size() && chance_.Chance(2, 3, "one-stays")) leaving.pop_back();
      if (leaving.empty()) return;
      args.kind = shardkv::ControlKind::kLeave;
      for (const int group : leaving) args.gids.push_back(ShardCluster::GidOf(group));
    }
    cluster_.Control(0, args);
  }

  // Returns at least one of the groups, in random order.
  std::vector<int> Some(std::vector<int> groups) {
    for (size_t i = groups.size(); i > 1; --i) {
      std::swap(groups[i - 1], groups[chance_.Choose(i, "group-order")]);
    }
    groups.resize(1 + chance_.Choose(groups.size(), "how-many"));
    return groups;
  }

  // A client goes away with its pending operation, and a new clerk replaces it.
  void RenewClient() { cluster_.NewClerk(1 + static_cast<int>(chance_.Choose(kKeys, "client"))); }

  void CutPower() {
    const int group = Group();
    cluster_.CrashGroup(group);
    Last(absl::Seconds(2));
    cluster_.RestartGroup(group);
  }

  void CutOff() {
    const int group = Group();
    const int other = Group();
    const auto set = [&](bool up) {
      group == other ? cluster_.SetControllerLinks(group, up) : cluster_.SetLinks(group, other, up);
    };
    set(false);
    Last(absl::Seconds(3));
    set(true);
  }

  // ---- The end. ----

  // Heals a majority of each group and waits for all operations. Then heals all servers
  // and reads all keys.
  void End(Workers& workers) {
    HealMajorityOf(cluster_.controller());
    const absl::Time end = sim::Now() + shardkv_rules::kControlProgress.time();
    while (working_ > 0 && sim::Now() < end) SleepMillis(5);
    if (working_ > 0) {
      cluster_.FailForLateControl(shardkv_rules::kControlProgress,
                                  "a configuration change did not return within " +
                                      shardkv_rules::kControlProgress.Shown() +
                                      ", though a majority of the "
                                      "controller's servers is up and connected");
    }
    for (int group = 0; group < cluster_.groups(); ++group) HealMajorityOf(cluster_.group(group));
    if (cluster_.Query().groups.empty()) cluster_.Join({Group()});
    workers.Stop(shardkv_rules::kCatchUp);
    for (int group = 0; group < cluster_.groups(); ++group) cluster_.group(group).HealAll();
    cluster_.controller().HealAll();
    GatherAtOne();
    cluster_.ReadAllKeys(kMain);
    CheckShardsMove(cluster_);
  }

  // Heals a majority and crashes the other servers.
  static void HealMajorityOf(Cluster& servers) {
    servers.HealMajority();
    for (int server = 0; server < servers.size(); ++server) {
      if (!servers.connected(server)) servers.Crash(server);
    }
  }

  // Moves all shards to one group.
  void GatherAtOne() {
    const int last = Group();
    const Config config = cluster_.Query();
    if (!config.groups.contains(ShardCluster::GidOf(last))) cluster_.Join({last});
    std::vector<Gid> others;
    for (const auto& [gid, servers] : config.groups) {
      if (gid != ShardCluster::GidOf(last)) others.push_back(gid);
    }
    if (!others.empty()) cluster_.LeaveGids(others);
  }

  const absl::Duration length_;
  const Forecast forecast_;
  const GroupFaults faults_;
  std::vector<std::unique_ptr<Weather>> weather_;  // outlives the cluster's last wait
  ShardCluster cluster_;
  sim::Choices& chance_;
  bool ended_ = false;
  int working_ = 0;
};

LAB_TEST(Shard4B, Swarm, 3, "All faults, while groups join and leave") {
  Run(world, {.length = absl::Seconds(10)}).Go();  // without snapshots, each save is long
}

LAB_TEST(Shard4B, SwarmSnapshots, 3, "All faults, with snapshots") {
  const int64_t limit = world.choices("test").Chance(1, 2, "always") ? 1 : 500;
  Run(world, {.max_raft_state = limit}).Go();
}

LAB_TEST(Shard4B, SwarmSizes, 3, "All faults, with different group sizes") {
  const int64_t limit = DrawOneOf<int64_t>(world.choices("test"), "limit", {1, 200, 5000});
  Run(world, {.sizes = {5, 1, 3}, .max_raft_state = limit, .length = absl::Seconds(10)}).Go();
}

}  // namespace
}  // namespace tests
