// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4A: situations that rarely arise by chance. Some tests control every message between the
// controller's servers (directed.h). Messages between clerks and servers always arrive.

#include <optional>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/harness/prerequisite.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/one_server.h"
#include "tests/shardkv/control_requests.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

using labrpc::Call;
using shardkv::Groups;

// Delivers all messages between a clerk and a server.
Director::Exception DeliverControls(ShardCluster& cluster) {
  const int servers = cluster.controller().size();
  return [servers](const Call& call) -> std::optional<Fate> {
    if (call.from >= servers) return Fate::kDeliver;
    return std::nullopt;
  };
}

// A Join that a client calls while the test goes on.
class PendingJoin {
 public:
  PendingJoin(ShardCluster& cluster, int control, Gid gid) : gid_(gid) {
    sim::Go("control", [this, &cluster, control] {
      const shardkv::ControlArgs args{.kind = shardkv::ControlKind::kJoin,
                                      .groups = {{gid_, {static_cast<int>(gid_)}}}};
      done_ = cluster.Control(control, args).has_value();
    });
  }
  PendingJoin(const PendingJoin&) = delete;

  bool done() const { return done_; }
  void AwaitDone(ShardCluster& cluster) const {
    const int64_t looks = shardkv_rules::kControlProgressSoon.time() / absl::Milliseconds(10);
    for (int look = 0; look < looks && !done_; ++look) SleepMillis(10);
    if (done_) return;
    cluster.FailForLateControl(
        shardkv_rules::kControlProgressSoon,
        absl::StrFormat("the Join of group %d did not return within %s, though all servers of the "
                        "controller are connected again",
                        gid_, shardkv_rules::kControlProgressSoon.Shown()));
  }

 private:
  const Gid gid_;
  bool done_ = false;
};

void CheckNumber(ShardCluster& cluster, int64_t calls, std::string_view how) {
  const Config last = cluster.Query();
  if (last.number == calls) return;
  cluster.Fail(shardkv_rules::kChangeOnce,
               absl::StrFormat("a Query returned configuration %d as the newest after %d calls, "
                               "%s: each must take effect exactly once",
                               last.number, calls, how),
               {.advice = SentenceOf(last)});
}

[[maybe_unused]] const bool kNeedOneController = RegisterPrerequisite({"Shard4"}, [] {
  return TryOneServer([](sim::World& world, int servers) {
    ShardCluster cluster(world, {.groups = 0, .clients = 0, .controllers = servers});
    EndOneServerTrial(cluster.controller(), [&](int /*leader*/) {
      sim::Go("join", [&cluster] {
        cluster.Control(0, {.kind = shardkv::ControlKind::kJoin, .groups = {{1, {1}}}});
      });
    });
  });
});

LAB_TEST(Shard4A, SingleServer, 2, "A single-server controller") {
  constexpr int kCalls = 20;
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controllers = 1});
  cluster.Query();
  cluster.controller_timer().Reset();
  const absl::Time began = sim::Now();
  for (Gid gid = 1; gid <= kCalls; ++gid) cluster.JoinGids({{gid, {1}}});
  const absl::Duration each = (sim::Now() - began) / kCalls;
  const sim::Rule& rule = shardkv_rules::kSingleController;
  const bool is_fast = cluster.controller_timer().AreSharesWithinBudgets(each, kCalls, rule);
  CheckNumber(cluster, kCalls, "on a single server");
  // This server leads again after its restart, so it takes every old request.
  cluster.RestartAndRepeatRequests(cluster.controller());
  CheckNumber(cluster, kCalls, "with duplicates of their requests after a restart");
  if (cluster.controller().size() > 1 || is_fast) return;
  cluster.FailForSpeed(
      shardkv_rules::kSingleController, began, began + kCalls * each,
      absl::StrFormat(
          "a Join took %.1f ms on average on a single server, which can commit immediately",
          absl::ToDoubleMilliseconds(each)),
      {.advice = absl::StrFormat("Expected less than %s plus the delay allowed for Raft.",
                                 rule.Shown())});
}

// A copy of an old call arrives after newer calls of the same client have been carried out.
LAB_TEST(Shard4A, LateDuplicates, 4, "Late duplicates of older calls") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = ChosenRequests::kClients});
  cluster.network().SetDuplication(1000);
  cluster.JoinGids({{1, {1}}, {2, {2}}});
  int64_t calls = 1;
  Gid owner = 1;
  for (int round = 0; round < 15; ++round) {
    owner = 3 - owner;
    cluster.Move(round % 3, owner);
    round % 2 == 0 ? cluster.JoinGids({{3, {3}}}) : cluster.LeaveGids({3});
    calls += 2;
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(200, "pause")));
  }
  SleepMillis(1500);  // until the last copies have arrived
  CheckNumber(cluster, calls, "on a network that delivers every request twice");
  cluster.network().SetDuplication(0);
  ControlRequests requests(cluster);
  OverlapSimilarRequests(cluster.controller(), requests);
  cluster.RestartOnSomeSeeds();
}

LAB_TEST(Shard4A, ManyClients, 2, "A late duplicate after calls by many other clients") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = kManyClients});
  cluster.JoinGids({{1, {1}}});
  for (int control = 0; control < kCopiedClients; ++control) cluster.Query(-1, control);
  cluster.network().SetDuplication(1000);
  for (int control = 0; control < kCopiedClients; ++control) {
    cluster.JoinGids({{2 + control, {2 + control}}}, control);
  }
  cluster.network().SetDuplication(0);
  for (int wave = 0; wave < kWavesOfClerks; ++wave) {
    int working = kManyClients - kCopiedClients;
    for (int control = kCopiedClients; control < kManyClients; ++control) {
      cluster.NewControl(control);
      sim::Go("control", [&, control] {
        cluster.Move(0, 1, control);
        --working;
      });
    }
    while (working > 0) SleepMillis(5);
  }
  SleepMillis(1100);  // until the copies have arrived
  CheckNumber(cluster, 1 + kCopiedClients + kWavesOfClerks * (kManyClients - kCopiedClients),
              "with late duplicates of some calls among the calls of many clients");
  cluster.RestartOnSomeSeeds();
}

LAB_TEST(Shard4A, LongOutage, 2, "Half a minute without a majority") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0});
  cluster.JoinGids({{1, {1}}});
  cluster.controller().Crash(0);
  cluster.controller().Crash(1);
  const PendingJoin join(cluster, 0, 2);
  SleepMillis(30'000);
  if (join.done()) {
    cluster.Fail(shardkv_rules::kChangeCommitted,
                 "a Join returned while two of three servers were down: a clerk must retry until "
                 "its call succeeds, however long that takes");
  }
  EndOutage(cluster.controller());
  join.AwaitDone(cluster);
  CheckNumber(cluster, 2, "though a Join waited 30 s for a majority");
  cluster.RestartOnSomeSeeds();
}

// The Students' Guide calls this "re-appearing indices". Another leader replaces the entry that a
// call waits for. The call must not take the new entry at this index for its own.
LAB_TEST(Shard4A, IndexComesAgain, 4, "Another entry takes the index of a pending call") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0, .controls = ChosenRequests::kClients});
  ControlRequests requests(cluster);
  ReplaceWaitingEntries(cluster.controller(), requests);
  cluster.RestartOnSomeSeeds();
}

// A clerk repeats its call, and the leader accepts it each time. In the end all of these
// entries are committed.
LAB_TEST(Shard4A, RepeatedCalls, 4, "A call that waited for a majority takes effect once") {
  ShardCluster cluster(world, {.groups = 0, .clients = 0});
  Cluster& servers = cluster.controller();
  Director director(servers);
  const auto controls = DeliverControls(cluster);
  int64_t calls = 0;
  for (Gid gid = 1; gid <= 4; ++gid) {
    cluster.Query();
    const int leader = servers.AwaitOneLeader();
    director.Follow(leader, {}, controls);
    const PendingJoin join(cluster, 0, gid);
    SleepMillis(4000);
    director.Elect(leader, {servers.After(leader)}, controls);
    director.Heal();
    join.AwaitDone(cluster);
    ++calls;
    SleepMillis(500);
    CheckNumber(cluster, calls, "though each Join waited 4 s for a majority");
  }
  cluster.RestartOnSomeSeeds();
}

}  // namespace
}  // namespace tests
