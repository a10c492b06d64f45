// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: faults that begin in a phase of a move, and last (tests/kvraft/lasting_faults.h). All that
// does not need the faulty servers must go on meanwhile: operations, moves and log compaction.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/lasting_faults.h"
#include "tests/kvraft/log_load.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/scenarios.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

using labrpc::Call;

// The clients besides kMain.
constexpr int kNewcomer = 1;
constexpr int kLoader = 2;

// The phases that a move has in every design.
enum class MovePhase : uint8_t {
  kAdopted,  // both groups know the configuration, and no message of the move has arrived
  kArrived,  // the new owner has committed the data, and the old owner has not heard of that
};

struct Route {
  int from = 0;
  int to = 0;
};

// Makes a change, and stops its moves on this route in this phase. Other moves do not begin. The
// messages between all groups are held until the caller ends that. A design that never shows the
// phase is stopped somewhere else, so no check may rely on it.
void StopMoves(ShardCluster& cluster, GroupMail& mail, Route route, MovePhase phase,
               const std::function<void()>& change) {
  mail.HoldAfter(0);
  change();
  WaitForStep([&] { return !mail.held().empty(); });
  SleepMillis(300);  // until the other group has polled the controller, too
  if (phase == MovePhase::kAdopted) return;
  // The clients are idle, so the new owner's next entry has the data.
  const Cluster& receiver = cluster.group(route.to);
  const auto has_arrived = [&receiver, before = receiver.last_committed()] {
    return receiver.last_committed() > before;
  };
  mail.Hold([=, &cluster](const Call& call) {
    const std::vector<int> ends = {cluster.GroupOf(call.from), cluster.GroupOf(call.to)};
    return has_arrived() || !std::ranges::is_permutation(ends, std::vector{route.from, route.to});
  });
  mail.Lose();
  WaitForStep(has_arrived);
  SleepMillis(150);  // until the followers know
}

// A new clerk begins with the newest configuration, so only the new owner can answer it.
void AwaitNewOwner(ShardCluster& cluster, const std::string& key, const sim::Rule& rule,
                   std::string_view because, sim::Explanation explanation = {}) {
  cluster.NewClerk(kNewcomer);
  cluster.AwaitDone(*cluster.Begin(kNewcomer, OperationKind::kGet, key), rule, because,
                    std::move(explanation));
}

// ---- A stale server. ----

// Both a new clerk and one that remembers the earlier leaders must reach the key's new owner.
void UseMovedKey(ShardCluster& cluster, const std::string& key, const StaleServer& stale) {
  AwaitNewOwner(cluster, key, kvraft_rules::kProgress, stale.because, stale.explanation);
  cluster.AwaitDone(*cluster.Begin(kMain, OperationKind::kAppend, key, cluster.NewText()),
                    kvraft_rules::kProgress, stale.because, stale.explanation);
}

// A server of group 0 becomes stale in each phase of a move, as the old owner and as the new one.
// Then the shard moves twice more. The server never hears of these moves, and each of them can begin
// only if the one before has ended.
void MoveAroundStaleServers(sim::World& world, StaleRole role) {
  ShardCluster cluster(world, {.groups = 2,
                               .sizes = {3, 1},
                               .clients = 3,
                               .controllers = 1,
                               .max_raft_state = LogLoad::kLimit});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  const std::string staying_key = KeysOf(cluster, 0).front();
  const std::string key = KeysOf(cluster, 1).front();
  LogLoad load(cluster, cluster.group(0), kLoader, staying_key);
  int owner = 1;
  const auto move = [&] {
    owner = 1 - owner;
    MoveKey(cluster, key, owner);
  };
  const auto enter = [&](Route route, MovePhase phase) {
    if (owner != route.from) move();
    AwaitNewOwner(cluster, key, kvraft_rules::kProgress, "all servers are up and connected");
    cluster.Get(kMain, staying_key);  // this clerk may remember the leader
    SleepMillis(200);                 // until the last move has ended
    StopMoves(cluster, mail, route, phase, move);
  };
  const auto check = [&](const StaleServer& stale) {
    mail.StopHolding();
    mail.Lose();
    UseMovedKey(cluster, key, stale);
    for (int moves = 0; moves < 2; ++moves) {
      move();
      UseMovedKey(cluster, key, stale);
    }
    load.RunOneKind(stale.server);
  };
  std::vector<LastingPhase> phases;
  for (const Route route : {Route{0, 1}, Route{1, 0}}) {
    for (const MovePhase phase : {MovePhase::kAdopted, MovePhase::kArrived}) {
      phases.push_back({.enter = std::bind_front(enter, route, phase), .check = check});
    }
  }
  OutlastStaleServers(cluster.group(0), {role}, phases);
  cluster.Get(kMain, key);
  CheckShardsMove(cluster);
}

LAB_TEST(Shard4B, StaleServer, 2, "A stale follower blocks no move and no client") {
  MoveAroundStaleServers(world, StaleRole::kFollower);
}

LAB_TEST(Shard4B, DeposedInMove, 2, "A deposed leader blocks no move and no client") {
  MoveAroundStaleServers(world, StaleRole::kLeader);
}

// Groups and clerks learn of a move from the controller's majority.
LAB_TEST(Shard4B, StaleController, 1, "A stale server of the controller blocks no move") {
  ShardCluster cluster(world, {.groups = 2, .sizes = {1, 1}, .clients = 2});
  cluster.Join({0, 1});
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  const auto enter = [] { SleepMillis(300); };  // the groups may remember the leader
  const auto check = [&](const StaleServer& stale) {
    owner = 1 - owner;
    MoveKey(cluster, key, owner);
    UseMovedKey(cluster, key, stale);
  };
  OutlastStaleServers(cluster.controller(), {StaleRole::kFollower, StaleRole::kLeader},
                      {{.enter = enter, .check = check}});
  CheckShardsMove(cluster);
}

// ---- A whole group is down. ----

// Two groups join group 0 or leave it in one change, and one of them goes down during the moves.
class GroupOutage {
 public:
  explicit GroupOutage(ShardCluster& cluster) : cluster_(cluster), mail_(cluster) {
    cluster_.Join({kHub});
    for (int number = 0; number < kKeys; ++number) {
      const std::string key = KeyOf(number);
      writes_[key] = RecordRequests(cluster_.group(kHub), [&] {
        cluster_.Put(kMain, key, cluster_.NewText(kLongestWriteWithSnapshots));
      });
      cluster_.Put(kMain, key, cluster_.NewText());  // short values make cheap snapshots
    }
  }

  // REQUIRES: Joins and Leaves alternate, and a Join comes first.
  void Play(bool joins, MovePhase phase) {
    const Route route = joins ? Route{kHub, kVictim} : Route{kVictim, kHub};
    StopMoves(cluster_, mail_, route, phase, [&] { joins ? Join() : Leave(); });
    cluster_.CrashGroup(kVictim);
    CheckWhileCallsHang();
    const absl::Duration longest_pause = AwaitRetries();
    old_mail_ = RecordRequests(cluster_.group(kHub), [&] { Recover(longest_pause); });
    std::erase_if(old_mail_, [this](const Call& it) { return cluster_.GroupOf(it.from) < 0; });
  }

  // The next change shows that the last moves have ended.
  void End() {
    if (cluster_.Query().groups.size() == 1) {
      Join();
    } else {
      Leave();
    }
    for (int key = 0; key < kKeys; ++key) cluster_.Get(kMain, KeyOf(key));
  }

 private:
  static constexpr int kHub = 0;
  static constexpr int kBystander = 1;
  static constexpr int kVictim = 2;

  void Join() {
    cluster_.Join({kBystander, kVictim});
    for (const int group : {kHub, kBystander, kVictim}) keys_[group] = KeysOf(cluster_, group);
  }
  void Leave() { cluster_.Leave({kBystander, kVictim}); }

  // Each call to the victim takes the longest time that the network allows, and then fails.
  void CheckWhileCallsHang() {
    labrpc::Network& network = cluster_.network();
    const auto longest =
        static_cast<sim::Nanos>(network.model().long_unreachable_millis) * 1'000'000;
    mail_.Hold([this](const Call& call) { return cluster_.GroupOf(call.to) == kVictim; });
    mail_.Lose();
    const Meanwhile timeouts([&] {
      SleepMillis(20);
      for (const Call& call : mail_.held()) {
        if (cluster_.controller().world().now() - call.sent_at >= longest) network.Lose(call.id);
      }
    });
    for (const std::string& key : keys_[kBystander]) {
      AwaitNewOwner(cluster_, key, shardkv_rules::kMoveEnds,
                    "its shard moves between groups 100 and 101, which are up and connected",
                    {.advice = "Only group 102 is down, and each call to it takes 7 s to fail."});
    }
    CheckSpeed();
    LogLoad load(cluster_, cluster_.group(kHub), kLoader, keys_[kHub].front());
    load.RunAllKinds();
    load.RunCopies("old writes to a shard that is moving", writes_[keys_[kVictim].front()]);
    load.RunCopies("messages of an earlier move", old_mail_);
  }

  void CheckSpeed() {
    const sim::Rule& rule = shardkv_rules::kServedMeanwhile;
    const std::string& key = keys_[kHub].front();
    cluster_.Get(kMain, key);
    const absl::Time began = sim::Now();
    for (int pair = 0; pair < rule.count(1) / 2; ++pair) {
      cluster_.Put(kMain, key, cluster_.NewText());
      cluster_.Get(kMain, key);
      SleepUpTo(cluster_, 50);
    }
    const absl::Duration took = sim::Now() - began;
    if (took <= rule.time()) return;
    cluster_.FailForSpeed(
        rule, began, sim::Now(),
        absl::StrFormat("%d operations on a shard that does not move took %s, while group 100 "
                        "waited for group 102, which is down",
                        rule.count(1), shown::Duration(took)),
        {.advice = absl::StrFormat(
             "Expected at most %s. Such requests must not wait for another group.", rule.Shown())});
  }

  // Calls to the victim now fail quickly, so a loop uses up its tries. If its pauses keep growing,
  // the outage lasts until the next pause is too long for a move. Returns the longest pause.
  absl::Duration AwaitRetries() {
    mail_.StopHolding();
    mail_.Lose();
    const absl::Time began = sim::Now();
    absl::Time last_call = began;
    absl::Duration longest_pause;
    while (sim::Now() - began < absl::Seconds(3) + 4 * longest_pause) {
      if (!SleepAndSeeMail()) continue;
      const absl::Time now = sim::Now();
      longest_pause = std::max(longest_pause, now - std::exchange(last_call, now));
      if (longest_pause < 0.7 * shardkv_rules::kMoveEnds.time()) continue;
      SleepMillis(1000);  // until this try has failed
      break;
    }
    return longest_pause;
  }

  // Sleeps for a moment. Returns true if a message between groups has left meanwhile.
  bool SleepAndSeeMail() {
    const uint64_t before = mail_.messages();
    SleepMillis(50);
    return mail_.messages() != before;
  }

  // The next outage must not meet an unfinished move, which could rightly hold up the later ones.
  void Recover(absl::Duration longest_pause) {
    cluster_.RestartGroup(kVictim);
    cluster_.AwaitLeaderOf(kVictim);
    for (const std::string& key : keys_[kVictim]) {
      AwaitNewOwner(cluster_, key, shardkv_rules::kMoveEnds,
                    "group 102 is up again, and its moves only have to be retried");
    }
    // These clerks must not take the victim for an owner when it goes down again.
    for (const int client : {kMain, kLoader}) cluster_.Get(client, keys_[kVictim].front());
    // Some group retries an unfinished move, and each try ends within a second.
    const absl::Duration silence = absl::Milliseconds(1500) + 2 * longest_pause;
    const absl::Time end = sim::Now() + shardkv_rules::kMoveEnds.time();
    for (absl::Time last_call = sim::Now(); sim::Now() < std::min(end, last_call + silence);) {
      if (SleepAndSeeMail()) last_call = sim::Now();
    }
  }

  ShardCluster& cluster_;
  GroupMail mail_;
  std::map<int, std::vector<std::string>> keys_;     // by group, after the last Join
  std::map<std::string, std::vector<Call>> writes_;  // by key, from the time before all moves
  std::vector<Call> old_mail_;                       // to group 0, from the last round
};

LAB_TEST(Shard4B, ServedMeanwhile, 2, "A group serves, moves and compacts while another is down") {
  constexpr sim::Nanos kLastRound = 45'000'000'000;  // slow servers play fewer rounds
  ShardCluster cluster(
      world,
      {.sizes = {3, 1, 3}, .clients = 3, .controllers = 1, .max_raft_state = LogLoad::kLimit});
  GroupOutage outage(cluster);
  std::vector<MovePhase> phases = {MovePhase::kAdopted, MovePhase::kArrived};
  if (cluster.chance().Chance(1, 2, "arrived-first")) std::ranges::reverse(phases);
  for (const MovePhase phase : phases) {
    for (const bool joins : {true, false}) {
      if (world.now() < kLastRound) outage.Play(joins, phase);
    }
  }
  outage.End();
  CheckShardsMove(cluster);
}

}  // namespace
}  // namespace tests
