// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4A: any calls, with random faults of all kinds. Each seed draws its own clients and its own
// weather (weather.h).

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/weather.h"
#include "tests/harness/registry.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

// Changes only groups of its own, so it knows which of them each newest configuration has.
class ControlClient {
 public:
  // All clients count their returned changes in `*changes`.
  ControlClient(ShardCluster& cluster, int control, int64_t* changes)
      : cluster_(cluster), control_(control), changes_(changes) {
    const Gid step = cluster.chance().Chance(1, 3, "large-ids") ? Gid{1} << 32 : 10;
    for (Gid i = Draw(6, "groups"); i >= 0; --i) gids_.push_back(1 + control + i * step);
  }

  void Work() {
    shardkv::ControlArgs args;
    const int64_t kind = Draw(3, "kind");
    const Gid gid = DrawGid();
    if (kind == 0) return Query();
    if (!joined_.contains(gid)) {
      args.kind = shardkv::ControlKind::kJoin;
      for (const Gid one : {gid, DrawGid()}) {
        const int server = static_cast<int>(Draw(100, "server"));
        if (!joined_.contains(one)) args.groups[one] = {server + 2, server, server + 1};
      }
      joined_.insert(args.groups.begin(), args.groups.end());
    } else if (kind == 1) {
      args.kind = shardkv::ControlKind::kLeave;
      args.gids = {gid, DrawGid()};  // the second group may be absent, or the same
      for (const Gid one : args.gids) joined_.erase(one);
    } else {
      args.kind = shardkv::ControlKind::kMove;
      args.shard = Draw(kKeys, "shard");
      args.gid = gid;
    }
    cluster_.Control(control_, args);
    ++*changes_;
  }

 private:
  int64_t Draw(int64_t n, const char* site) {
    return static_cast<int64_t>(cluster_.chance().Choose(static_cast<uint64_t>(n), site));
  }
  Gid DrawGid() { return gids_[static_cast<size_t>(Draw(std::ssize(gids_), "gid"))]; }

  void Query() {
    const int64_t exists = *changes_;
    const std::vector<int64_t> numbers = {-1, -1, exists, exists + 1, exists / 2, Gid{1} << 32};
    shardkv::ControlArgs args;
    args.number = numbers[static_cast<size_t>(Draw(std::ssize(numbers), "number"))];
    const Config config = cluster_.Control(control_, args).value_or(Config{});
    const int64_t wanted = args.number < 0 ? INT64_MAX : args.number;
    if (config.number > wanted || config.number < std::min(wanted, exists)) {
      cluster_.Fail(
          shardkv_rules::kChangeOnce,  // the cluster has ruled out a wrong answer
          absl::StrFormat("Query(%d) began after %d changes had returned, and returned %s",
                          args.number, exists, Shown(config)));
    }
    if (wanted > exists + 1) CheckOwnGroups(config);
  }

  void CheckOwnGroups(const Config& newest) {
    shardkv::Groups own = newest.groups;
    std::erase_if(
        own, [this](const auto& group) { return std::ranges::count(gids_, group.first) == 0; });
    if (own == joined_) return;
    cluster_.Fail(shardkv_rules::kConfigurations,
                  absl::StrFormat("the newest configuration does not have exactly the groups that "
                                  "client %d added and did not remove, with their servers",
                                  control_),
                  {.advice = SentenceOf(newest)});
  }

  ShardCluster& cluster_;
  const int control_;
  int64_t* const changes_;
  std::vector<Gid> gids_;
  shardkv::Groups joined_;
};

LAB_TEST(Shard4A, Swarm, 4, "Random calls under faults") {
  const Forecast forecast = DrawForecast(world, {.crashes = true});
  const int controls = 1 + static_cast<int>(world.choices("test").Choose(6, "clients"));
  std::optional<Weather> weather;  // outlives the cluster's last wait
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = controls});
  weather.emplace(cluster.controller(), forecast);
  const absl::Time end = sim::Now() + absl::Seconds(8);
  int64_t changes = 0;
  int working = controls;
  for (int control = 0; control < controls; ++control) {
    sim::Go(absl::StrCat("control ", control), [&, control] {
      for (ControlClient client(cluster, control, &changes); sim::Now() < end;) {
        client.Work();
        if (cluster.chance().Chance(1, 2, "pause"))
          SleepUpTo(cluster, 200 * static_cast<uint64_t>(controls));
      }
      --working;
    });
  }
  sim::SleepFor(end - sim::Now());
  weather->End();
  cluster.controller().HealAll();
  while (working > 0 && sim::Now() < end + shardkv_rules::kControlProgress.time()) SleepMillis(10);
  if (working > 0) {
    cluster.FailForLateControl(shardkv_rules::kControlProgress,
                               "a call did not return within " +
                                   shardkv_rules::kControlProgress.Shown() +
                                   ", though all of the controller's servers are up and connected");
  }
}

}  // namespace
}  // namespace tests
