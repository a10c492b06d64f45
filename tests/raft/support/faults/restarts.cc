// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/restarts.h"

#include <algorithm>
#include <array>

#include "tests/raft/directed.h"
#include "tests/raft/recovery.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

// One play of the scenario.
class Restart {
 public:
  Restart(Cluster& servers, const BusyWork& work, int save)
      : servers_(servers), work_(work), save_(save) {}

  void AsLeader() { CrashDuringBurst(leader_); }
  void AsFollower() { CrashDuringBurst(follower_); }

  void AsLaggingFollower() {
    servers_.Disconnect(follower_);
    work_.fill({leader_, third_});
    servers_.Connect(follower_);
    CrashDuringBurst(follower_);
  }

  // It has saved the entries, and learns of their commit all at once.
  void AsApplyingFollower() {
    SpreadUncommittedEntries();
    PlanCrash(follower_);
    AwaitCrash();
  }

  // The leader sends it entries that it already has, or a snapshot that its log covers.
  void AsUnheardFollower() {
    SpreadUncommittedEntries();
    servers_.Disconnect(follower_);
    work_.write({leader_, third_});
    PlanCrash(follower_);
    servers_.Connect(follower_);
    AwaitCrash();
  }

  // Entries replace the end of its log, or a snapshot that ends beyond its log or inside it.
  void AsDeposedLeader() { Depose(work_.begin, work_.write); }
  void AsDeposedLeaderFarBehind() { Depose(work_.begin, work_.fill); }
  void AsDeposedLeaderWithLongLog() { Depose(work_.flood ? work_.flood : work_.begin, work_.fill); }

  void AsCandidateOrVoter() {
    work_.begin(leader_);
    SleepMillis(5);
    servers_.Disconnect(leader_);
    PlanCrash(follower_);
    const absl::Time end = sim::Now() + raft_rules::kElection.time();
    while (servers_.up(victim_) && !servers_.Leads(follower_) && !servers_.Leads(third_) &&
           sim::Now() < end)
      SleepMillis(50);
    AwaitCrash();
  }

  // Returns false if the server had too few saves to crash.
  bool Recover() {
    const bool has_crashed = !servers_.up(victim_);
    servers_.HealAll();
    if (has_crashed && servers_.size() > 1) ForceLeader(servers_, victim_, work_.write);
    work_.check();
    servers_.HealAll();
    return has_crashed;
  }

 private:
  void PlanCrash(int server) {
    victim_ = server;
    servers_.CrashAfter(server, Cluster::CrashPoint::kSave, save_);
  }

  void SpreadUncommittedEntries() {
    const MessageLoss loss(servers_, [this](const labrpc::Call& call) {
      return IsReply(call) && !IsOfService(call) && call.from == servers_.NodeOf(leader_);
    });
    work_.begin(leader_);
    SleepMillis(60);
  }

  void CrashDuringBurst(int server) {
    PlanCrash(server);
    work_.begin(leader_);
    AwaitCrash();
  }

  void Depose(const std::function<void(int)>& propose, const WriteAt& overwrite) {
    servers_.Disconnect(leader_);
    propose(leader_);
    overwrite({follower_, third_});
    PlanCrash(leader_);
    servers_.Connect(leader_);
    AwaitCrash();
  }

  // A service may take its snapshot a second after the entry.
  void AwaitCrash() {
    const absl::Time end = sim::Now() + absl::Milliseconds(1300);
    while (servers_.up(victim_) && sim::Now() < end) SleepMillis(20);
  }

  Cluster& servers_;
  const BusyWork& work_;
  const int save_;
  const int leader_ = servers_.AwaitOneLeader();
  const int follower_ = servers_.After(leader_);
  const int third_ = servers_.After(leader_, 2);
  int victim_ = leader_;
};

struct Condition {
  const char* name;
  void (Restart::*play)();
};

constexpr std::array kConditions = {
    Condition{"a leader", &Restart::AsLeader},
    Condition{"a follower that has missed entries", &Restart::AsLaggingFollower},
    Condition{"a deposed leader", &Restart::AsDeposedLeader},
    Condition{"a follower", &Restart::AsFollower},
    Condition{"a deposed leader with a long log", &Restart::AsDeposedLeaderWithLongLog},
    Condition{"a follower whose replies were lost", &Restart::AsUnheardFollower},
    Condition{"a deposed leader that is far behind", &Restart::AsDeposedLeaderFarBehind},
    Condition{"a candidate or voter", &Restart::AsCandidateOrVoter},
};

// This leaves the slowest permitted timers enough time for the last play.
constexpr sim::Nanos kLastPlay = 60'000'000'000;

void SweepSaves(Cluster& servers, const BusyWork& work, const Condition& condition) {
  for (int save = 1; servers.world().now() < kLastPlay; ++save) {
    Restart restart(servers, work, save);
    sim::Log(sim::Topic::kTest, "%s restarts after save number %d", condition.name, save);
    (restart.*condition.play)();
    if (!restart.Recover()) return;
  }
}

}  // namespace

BusyWork BurstsOfCommands(Cluster& cluster, int64_t lag) {
  constexpr int64_t kBurst = raft_rules::kLogSize.count(1) + 1;  // includes a snapshot
  const auto give = [&cluster](int server, int64_t commands) {
    for (int64_t i = 0; i < commands; ++i) cluster.Start(server, cluster.NewCommand());
  };
  const std::function<void()> commit = CommitOneCommand(cluster);
  // A command for a deposed leader would only waste time.
  const auto write = [=, &cluster](const std::vector<int>& majority) {
    for (int server = 0; server < cluster.size(); ++server) {
      std::ranges::count(majority, server) > 0 ? cluster.Connect(server)
                                               : cluster.Disconnect(server);
    }
    commit();
  };
  const auto fill = [=, &cluster](const std::vector<int>&) {
    commit();
    for (int server = 0; server < cluster.size(); ++server) {
      if (cluster.connected(server) && cluster.Leads(server)) give(server, kBurst + lag);
    }
    commit();
  };
  return {.begin = [give](int server) { give(server, kBurst); },
          .write = write,
          .fill = fill,
          .check = commit,
          .flood = [give, lag](int server) { give(server, 3 * kBurst + lag); }};
}

void RestartAfterEachSave(Cluster& servers, const BusyWork& work) {
  constexpr int kRoundsOfSnapshots = 3;
  constexpr uint64_t kStride = 3;  // neighbouring seeds play different conditions
  sim::World& world = servers.world();
  servers.network().SetLongDelays(false);
  const bool is_alone = servers.size() == 1;
  // Only the schedule of fibers decides whether a service's snapshot is torn, so that part repeats.
  const bool repeats_snapshots = servers.has_service() && !is_alone;
  for (int i = 0; repeats_snapshots && i < kRoundsOfSnapshots && world.now() < kLastPlay / 3; ++i) {
    SweepSaves(servers, work, {"a follower that applies a batch", &Restart::AsApplyingFollower});
  }
  for (uint64_t turn = kStride * world.options().seed; world.now() < kLastPlay; ++turn) {
    SweepSaves(servers, work, kConditions.at(is_alone ? 0 : turn % kConditions.size()));
  }
}

}  // namespace tests
