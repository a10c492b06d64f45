// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4A: the shard controller. These are MIT's tests. The tests of minimal transfers differ: they
// look at the groups that exist.

#include <algorithm>
#include <functional>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/lasting_faults.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/services/late_results.h"
#include "tests/shardkv/config_oracle.h"
#include "tests/shardkv/control_requests.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

using shardkv::Groups;
using shardkv::kNobody;

bool HasOneOwner(const Config& config) {
  return std::ranges::adjacent_find(config.shards, std::not_equal_to()) == config.shards.end();
}

// True if several groups have joined, and no configuration so far has had two owners.
bool IsNeverDivided(ShardCluster& cluster, const Config& config) {
  if (config.groups.size() < 2 || !HasOneOwner(config)) return false;
  if (!config.groups.contains(config.shards.front())) return false;  // nobody has the shards
  for (int64_t number = 1; number < config.number; ++number) {
    if (!HasOneOwner(cluster.Query(number))) return false;
  }
  return true;
}

void ReportDivision(ShardCluster& cluster, const Config& config, sim::Failure mistake) {
  if (IsNeverDivided(cluster, config))
    cluster.Fail(shardkv_rules::kDividesShards, mistake.message, mistake.explanation);
  mistake.diagnosis = {.object = {"configuration", absl::StrCat(config.number)}};
  sim::FailUnlessExcused(std::move(mistake));
}

// Every shard is at an existing group, and no group has two shards more than another.
void CheckBalance(ShardCluster& cluster, const Config& config) {
  if (auto wrong = FindImbalance(config)) ReportDivision(cluster, config, *wrong);
}

// Checks the change from `before` to `after` by a Join or a Leave.
void CheckMoves(ShardCluster& cluster, const Config& before, const Config& after) {
  if (auto wrong = FindWrongMoves(before, after)) ReportDivision(cluster, after, *wrong);
}

void CheckGroups(ShardCluster& cluster, const Groups& wanted) {
  const Config config = cluster.Query();
  if (config.groups != wanted) {
    cluster.Fail(cluster.RuleOfWrongNewest(config),
                 absl::StrFormat("the newest configuration does not have the groups that joined "
                                 "and did not leave, %s, with their servers",
                                 absl::StrJoin(wanted, " ",
                                               [](std::string* out, const auto& entry) {
                                                 absl::StrAppend(out, entry.first);
                                               })),
                 {.advice = SentenceOf(config)});
  }
  CheckBalance(cluster, config);
}

void CheckSame(ShardCluster& cluster, const Config& wanted, const Config& got,
               std::string_view when) {
  if (got == wanted) return;
  cluster.Fail(shardkv_rules::kQuery, absl::StrFormat("Query returned %s", Shown(got)),
               {.advice = absl::StrFormat("Expected %s, as it was %s.", Shown(wanted), when)});
}

constexpr char kNewest[] = "the newest one, and the Query asked for a larger number";

const Groups kOne = {{1, {101, 102, 103}}};
const Groups kTwo = {{2, {201, 202, 203}}};
const Groups kBoth = {{1, {101, 102, 103}}, {2, {201, 202, 203}}};

constexpr ShardCluster::Options kController = {.groups = 0, .clients = 0};

LAB_TEST(Shard4A, Basic, 7, "Groups join and leave") {
  ShardCluster cluster(world, kController);
  CheckGroups(cluster, {});
  CheckSame(cluster, FirstConfig(10), cluster.Query(0), "at the beginning");
  cluster.JoinGids(kOne);
  CheckGroups(cluster, kOne);
  cluster.JoinGids(kTwo);
  CheckGroups(cluster, kBoth);
  cluster.LeaveGids({1});
  CheckGroups(cluster, kTwo);
  cluster.LeaveGids({2});
  CheckGroups(cluster, {});
  const Config last = cluster.Query();
  if (last.number != 4) {
    cluster.Fail(shardkv_rules::kChangeOnce,
                 absl::StrFormat("after two Joins and two Leaves the newest configuration is %d",
                                 last.number),
                 {.advice = "Expected 4."});
  }
  CheckSame(cluster, last, cluster.Query(last.number + 1), kNewest);
  const Groups back = {{1, {111, 112}}};  // a group comes back with other servers
  cluster.JoinGids(back);
  CheckGroups(cluster, back);
}

LAB_TEST(Shard4A, HistoricalQueries, 8, "Old configurations survive crashes") {
  ShardCluster cluster(world, kController);
  std::vector<Config> configs = {cluster.Query()};
  const auto remember = [&] { configs.push_back(cluster.Query()); };
  cluster.JoinGids(kOne);
  remember();
  cluster.JoinGids(kTwo);
  remember();
  cluster.Move(3, configs.back().shards[3] == 1 ? 2 : 1);
  remember();
  cluster.LeaveGids({1});
  remember();
  cluster.LeaveGids({2});
  remember();
  for (int server = 0; server < cluster.controller().size(); ++server) {
    cluster.controller().Crash(server);
    for (const Config& config : configs) {
      CheckSame(cluster, config, cluster.Query(config.number), "before");
    }
    CheckSame(cluster, configs.back(), cluster.Query(1000), kNewest);
    cluster.controller().RestartAndConnect(server);
  }
}

LAB_TEST(Shard4A, Move, 6, "A Move assigns a shard to the given group") {
  ShardCluster cluster(world, kController);
  cluster.JoinGids({{503, {31, 32, 33}}});
  cluster.JoinGids({{504, {41, 42, 43}}});
  Config wanted = cluster.Query();
  for (int64_t shard = 0; shard < 10; ++shard) {
    const Config before = cluster.Query();
    Gid& owner = wanted.shards[static_cast<size_t>(shard)];
    owner = owner == 503 ? 504 : 503;
    cluster.Move(shard, owner);
    const Config after = cluster.Query();
    if (after.number <= before.number) {
      cluster.Fail(shardkv_rules::kChangeOnce, "a Move did not create a new configuration",
                   {.advice = SentenceOf(after)});
    }
  }
  const Config last = cluster.Query();
  wanted.number = last.number;
  if (last != wanted) {
    cluster.Fail(shardkv_rules::kConfigurations,
                 absl::StrFormat("the Moves produced %s", Shown(last)),
                 {.advice = absl::StrFormat("Expected %s.", Shown(wanted))});
  }
  cluster.LeaveGids({503});
  cluster.LeaveGids({504});
  CheckGroups(cluster, {});
}

int CountKept(const Config& before, const Config& after) {
  int kept = 0;
  for (size_t shard = 0; shard < std::min(before.shards.size(), after.shards.size()); ++shard) {
    if (before.shards[shard] == after.shards[shard]) ++kept;
  }
  return kept;
}

// Lets a third group join twice, and swaps the shards of the first two groups in between. With few
// moves, most shards stay at their owners, so the two results differ.
// REQUIRES: the groups are 1 and 2.
void CheckLooksAtOwners(ShardCluster& cluster) {
  const Groups third = {{3, {301, 302, 303}}};
  const Config first = cluster.Query();
  cluster.JoinGids(third);
  const Config after_first = cluster.Query();
  cluster.LeaveGids({3});
  std::vector<Gid> swapped;
  for (const Gid owner : first.shards) {
    swapped.push_back(owner == 1 ? 2 : 1);
    cluster.Move(std::ssize(swapped) - 1, swapped.back());
  }
  const Config second = cluster.Query();
  cluster.JoinGids(third);
  const Config after_second = cluster.Query();
  // Other rules report a wrong Move, Join or balance.
  if (second.shards != swapped || after_first.groups.size() != 3) return;
  if (FindImbalance(first) || FindImbalance(after_first)) return;
  if (after_second.number <= second.number) return;
  // Each Join can leave 7 shards where they are. A division from scratch leaves about 7 in both together.
  constexpr int kFewestKept = 11;
  const int kept = CountKept(first, after_first) + CountKept(second, after_second);
  sim::CountOccasion(shardkv_rules::kKeepsOwners, /*is_done=*/kept >= kFewestKept);
  if (after_second.shards != after_first.shards) return;
  cluster.Fail(
      shardkv_rules::kKeepsOwners, "the test saw no rebalancing",
      {.advice = absl::StrFormat("Group 3 joined with the shards at %s, and later with the shards "
                                 "at %s. Both times, the result was %s.",
                                 absl::StrJoin(first.shards, " "), absl::StrJoin(swapped, " "),
                                 absl::StrJoin(after_first.shards, " "))});
}

LAB_TEST(Shard4A, BalanceAfterMoves, 2, "A Join or Leave rebalances after Moves") {
  sim::Enforce(shardkv_rules::kBalance);
  ShardCluster cluster(world, kController);
  const auto move_all = [&] {
    for (int64_t shard = 0; shard < 10; ++shard) cluster.Move(shard, 1);
  };
  cluster.JoinGids({{1, {1}}, {2, {2}}});
  move_all();
  cluster.JoinGids({{3, {3}}});
  CheckBalance(cluster, cluster.Query());
  move_all();
  cluster.LeaveGids({3});  // a group without shards
  CheckBalance(cluster, cluster.Query());
  CheckLooksAtOwners(cluster);
}

// Runs ten clients at once, each with its own groups, and checks every change.
void JoinAndLeaveAtOnce(ShardCluster& cluster, const std::function<void(int)>& client) {
  int working = 10;
  for (int i = 0; i < 10; ++i) {
    sim::Go(absl::StrCat("control ", i), [&, i] {
      client(i);
      --working;
    });
  }
  while (working > 0) SleepMillis(5);
  const Config last = cluster.Query();
  Config before = FirstConfig(10);
  for (int64_t number = 1; number <= last.number; ++number) {
    const Config after = cluster.Query(number);
    CheckMoves(cluster, before, after);
    before = after;
  }
}

LAB_TEST(Shard4A, ConcurrentLeaveJoin, 6, "Ten clients call Join and Leave concurrently") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = 10});
  Groups wanted;
  for (int i = 0; i < 10; ++i) wanted[100 + 10 * i] = {i};
  JoinAndLeaveAtOnce(cluster, [&](int i) {
    const Gid gid = 100 + 10 * i;
    cluster.JoinGids({{gid + 1000, {i}}}, i);
    cluster.JoinGids({{gid, {i}}}, i);
    cluster.LeaveGids({gid + 1000}, i);
  });
  CheckGroups(cluster, wanted);
}

LAB_TEST(Shard4A, MinimalTransfers, 8, "As few shards move as possible") {
  sim::Enforce(shardkv_rules::kBalance);
  sim::Enforce(shardkv_rules::kFewestMoves);
  ShardCluster cluster(world, kController);
  Config before = cluster.Query();
  const auto check = [&] {
    const Config after = cluster.Query();
    CheckMoves(cluster, before, after);
    before = after;
  };
  for (Gid gid = 11; gid <= 25; ++gid) {
    cluster.JoinGids({{gid, {static_cast<int>(gid)}}});
    check();
  }
  for (Gid gid = 11; gid <= 25; ++gid) {
    cluster.LeaveGids({gid});
    check();
  }
}

LAB_TEST(Shard4A, Multi, 8, "Several groups join or leave in one call") {
  sim::Enforce(shardkv_rules::kBalance);
  ShardCluster cluster(world, kController);
  cluster.JoinGids(kBoth);
  CheckGroups(cluster, kBoth);
  Groups three = kBoth;
  three[3] = {301, 302, 303};
  cluster.JoinGids({{3, three[3]}});
  CheckGroups(cluster, three);
  cluster.LeaveGids({1, 3});
  CheckGroups(cluster, kTwo);
  cluster.LeaveGids({2});
  CheckGroups(cluster, {});
}

LAB_TEST(Shard4A, ConcurrentMulti, 6, "Concurrent Joins and Leaves of several groups") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = 10});
  Groups wanted;
  for (int i = 0; i < 10; ++i) wanted[1000 + i] = {i};
  JoinAndLeaveAtOnce(cluster, [&](int i) {
    const Gid gid = 1000 + i;
    cluster.JoinGids({{gid, {i}}, {gid + 1000, {i}}, {gid + 2000, {i}}}, i);
    cluster.LeaveGids({gid + 1000, gid + 2000}, i);
  });
  CheckGroups(cluster, wanted);
}

// Random changes, with a check of each Join and Leave. A controller may keep more than its configurations,
// such as a list of the groups without shards. A mistake in that state shows only in later changes.
class RandomChanges {
 public:
  explicit RandomChanges(ShardCluster& cluster) : cluster_(cluster), config_(cluster.Query()) {}

  // Begins with no groups and a Join of this many. Ends when all groups have left again.
  void Play(uint64_t first_groups) {
    constexpr int kMixedChanges = 5;
    Join(first_groups);
    for (int change = 0; change < kMixedChanges; ++change) {
      const uint64_t kind = Draw(3);
      if (kind == 0) Join(1 + Draw(5));
      if (kind == 1) Leave(1 + Draw(4));
      if (kind == 2) Move();
    }
    while (!joined_.empty()) Leave(1 + Draw(4));
  }

  uint64_t Draw(uint64_t bound) { return cluster_.chance().Choose(bound, "change"); }

 private:
  static constexpr Gid kGids = 30;

  // Moves up to `count` random groups to the other list, and returns them.
  std::vector<Gid> Transfer(uint64_t count, std::vector<Gid>* from, std::vector<Gid>* to) {
    std::vector<Gid> gids;
    while (gids.size() < count && !from->empty()) {
      std::swap((*from)[Draw(from->size())], from->back());
      gids.push_back(from->back());
      to->push_back(from->back());
      from->pop_back();
    }
    return gids;
  }

  void Join(uint64_t count) {
    Groups groups;
    for (const Gid gid : Transfer(count, &absent_, &joined_)) groups[gid] = {static_cast<int>(gid)};
    if (groups.empty()) return;
    cluster_.JoinGids(groups);
    Check();
  }

  void Leave(uint64_t count) {
    if (joined_.empty()) return;
    cluster_.LeaveGids(Transfer(count, &joined_, &absent_));
    Check();
  }

  // Other tests check the result of a Move.
  void Move() {
    if (joined_.empty()) return;
    const auto shard = static_cast<int64_t>(Draw(config_.shards.size()));
    cluster_.Move(shard, joined_[Draw(joined_.size())]);
    config_ = cluster_.Query();
  }

  void Check() {
    const Config before = std::exchange(config_, cluster_.Query());
    CheckMoves(cluster_, before, config_);
  }

  static std::vector<Gid> AllGids() {
    std::vector<Gid> gids(kGids);
    std::iota(gids.begin(), gids.end(), 1);
    return gids;
  }

  ShardCluster& cluster_;
  Config config_;
  std::vector<Gid> joined_;
  std::vector<Gid> absent_ = AllGids();
};

// The first Joins have more groups than shards, fewer, about as many, and over twice as many.
LAB_TEST(Shard4A, MinimalTransfersMulti, 8, "As few moves as possible, several groups at a time") {
  sim::Enforce(shardkv_rules::kBalance);
  sim::Enforce(shardkv_rules::kFewestMoves);
  ShardCluster cluster(world, kController);
  RandomChanges changes(cluster);
  changes.Play(12 + changes.Draw(5));
  changes.Play(2 + changes.Draw(4));
  changes.Play(5 + changes.Draw(4));
  changes.Play(9 + changes.Draw(3));
  changes.Play(21 + changes.Draw(3));
}

LAB_TEST(Shard4A, SameConfigOnServers, 8, "Every server has the same configurations") {
  ShardCluster cluster(world, kController);
  Cluster& servers = cluster.controller();
  for (Gid gid = 1; gid <= 5; ++gid) cluster.JoinGids({{gid, {1}}, {gid + 100, {2}}});
  cluster.LeaveGids({2, 103});
  const Config wanted = cluster.Query();
  CheckBalance(cluster, wanted);  // servers that divide no shards have no ties to disagree about
  for (int round = 0; round < 3; ++round) {
    const int leader = servers.AwaitOneLeader();
    servers.Crash(leader);
    CheckSame(cluster, wanted, cluster.Query(), "before the leader crashed");
    servers.RestartAndConnect(leader);
  }
}

LAB_TEST(Shard4A, Unreliable, 7, "Each call takes effect once, even if messages are lost") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .reliable = false});
  constexpr int kCalls = 15;
  for (Gid gid = 1; gid <= kCalls; ++gid) cluster.JoinGids({{gid, {1}}});
  for (Gid gid = 1; gid <= kCalls; ++gid) cluster.LeaveGids({gid});
  const Config last = cluster.Query();
  if (last.number == 2 * kCalls) return;
  cluster.Fail(
      shardkv_rules::kChangeOnce,
      absl::StrFormat("after %d Joins and %d Leaves, a Query returned configuration %d as the "
                      "newest: each call must create exactly one, even if it is retried",
                      kCalls, kCalls, last.number));
}

LAB_TEST(Shard4A, StaleLeader, 8, "A deposed leader or stale follower serves no stale Query") {
  constexpr int kReaders = 3;
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = 1 + kReaders});
  Gid last_gid = 0;
  const auto enter = [&] {
    // These clerks may remember the leader.
    for (int control = 0; control <= kReaders; ++control) cluster.Query(-1, control);
  };
  const auto check = [&](const StaleServer&) {
    cluster.JoinGids({{++last_gid, {1}}});
    const Config wanted = cluster.Query();
    // The stale server has no configuration with any of these numbers, so it must not answer.
    int reader = 0;
    for (const int64_t number : {int64_t{-1}, wanted.number, wanted.number + 1}) {
      CheckSame(cluster, wanted, cluster.Query(number, ++reader), "before");
    }
  };
  OutlastStaleServers(cluster.controller(), {StaleRole::kFollower, StaleRole::kLeader},
                      {{.enter = enter, .check = check}});
}

// Calls `play` with the work of two clients, each of which lets new groups join.
void PlayWithJoins(sim::World& world, const std::function<void(Cluster&, const Work&)>& play) {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = 2});
  Groups wanted;
  int joining = 0;
  const auto join = [&](int client, int server) {
    const Gid gid = 100 + std::ssize(wanted);
    wanted[gid] = {client};
    cluster.ConnectControl(client, {server});
    ++joining;
    sim::Go("client", [&, client, gid] {
      cluster.JoinGids({{gid, {client}}}, client);
      --joining;
    });
  };
  const auto finish = [&] {
    for (const int client : {0, 1}) cluster.ConnectControl(client, {0, 1, 2});
    while (joining > 0) SleepMillis(5);
  };
  play(cluster.controller(), {join, finish});
  CheckGroups(cluster, wanted);
}

LAB_TEST(Shard4A, Windows, 3, "A message arrives while a lock is released") {
  PlayWithJoins(world, [](Cluster& servers, const Work& work) { SweepService(servers, work, 12); });
}

LAB_TEST(Shard4A, LeadsAgain, 2, "A leader is re-elected after its entries are overwritten") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = ChosenRequests::kClients});
  ControlRequests requests(cluster);
  OverwriteWithEqualRequests(cluster.controller(), requests);
}

LAB_TEST(Shard4A, ResultAtTimeout, 1, "A result arrives just as its request times out") {
  PlayWithJoins(world, DelayResultsUntilTimeout);
}

LAB_TEST(Shard4A, LostProposal, 2, "A leader loses a Join's entry and is re-elected") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = 2});
  Groups wanted = kBoth;
  cluster.JoinGids(kOne, 1);
  bool has_joined = false;
  const auto propose = [&](int leader) {
    cluster.ConnectControl(1, {leader});
    sim::Go("client", [&] {
      cluster.Control(1, {.kind = shardkv::ControlKind::kJoin, .groups = kTwo});
      has_joined = true;
    });
    SleepMillis(200);
    cluster.ConnectControl(1, {});  // no other leader may do the Join
  };
  LoseProposal(cluster.controller(), propose, [&](const std::vector<int>& majority) {
    const Gid gid = 100 + std::ssize(wanted);
    wanted[gid] = {0};
    cluster.ConnectControl(0, majority);
    cluster.JoinGids({{gid, {0}}});
  });
  cluster.ConnectControl(1, {0, 1, 2});
  const absl::Time end = sim::Now() + shardkv_rules::kControlProgress.time();
  while (!has_joined && sim::Now() < end) SleepMillis(5);
  if (!has_joined) {
    cluster.FailForLateControl(
        shardkv_rules::kControlProgress,
        "a Join did not return within " + shardkv_rules::kControlProgress.Shown() +
            ", though the server that lost its entry can reach a majority again");
  }
  CheckGroups(cluster, wanted);
}

}  // namespace
}  // namespace tests
