// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/recovery.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"

namespace tests {
namespace {

// Each fault hits both followers, because one healthy follower would hide that the other stays slow.
class PassingFaults {
 public:
  struct Fault {
    const char* name;  // completes "after"
    std::function<void()> inject;
  };

  PassingFaults(Cluster& cluster, const Recovery& recovery)
      : cluster_(cluster), recovery_(recovery) {}

  std::vector<Fault> List() {
    using enum labrpc::Call::State;
    std::vector<Fault> faults;
    if (recovery_.network_faults) {
      faults = {{"the loss of one request on each link", [this] { LoseFirst(kRequestSent); }},
                {"the loss of one reply on each link", [this] { LoseFirst(kReplySent); }},
                {"a period without replies from a follower", [this] { SilenceFollowers(); }},
                {"the end of a partition", [this] { PartitionFollowers(); }},
                {"a leader change", [this] { ReplaceLeaderByPartition(cluster_); }}};
    }
    if (recovery_.restarts) {
      faults.push_back({"a restart of the followers", [this] { RestartFollowers(); }});
      faults.push_back({"a restart of all servers", [this] { RestartServers(); }});
    }
    return faults;
  }

 private:
  static constexpr int64_t kHeartbeatMillis = 250;  // longer than any permitted interval
  static constexpr int64_t kOutageMillis = 1500;

  void LoseFirst(labrpc::Call::State state) {
    std::set<std::pair<sim::NodeId, sim::NodeId>> links;
    const MessageLoss loss(cluster_, [&](const labrpc::Call& call) {
      return call.state == state && links.emplace(call.from, call.to).second;
    });
    // First a heartbeat is lost, and then a message that carries work.
    SleepMillis(2 * kHeartbeatMillis);
    links.clear();
    recovery_.operate();
  }

  void ForEachFollower(const std::function<void(int follower)>& inject) {
    const int leader = cluster_.AwaitOneLeader();
    for (int steps = 1; steps < cluster_.size(); ++steps) {
      const int server = cluster_.After(leader, steps);
      if (server != cluster_.AwaitOneLeader()) inject(server);
    }
  }

  // Unlike a partition, this causes no election, so the leader keeps its state about the follower.
  void SilenceFollowers() {
    ForEachFollower([this](int follower) {
      const MessageLoss loss(cluster_, [&](const labrpc::Call& call) {
        return IsReply(call) && call.to == cluster_.NodeOf(follower);
      });
      SleepMillis(kOutageMillis);
    });
  }

  void PartitionFollowers() {
    ForEachFollower([this](int follower) {
      cluster_.Disconnect(follower);
      recovery_.operate();
      SleepMillis(kOutageMillis);
      cluster_.Connect(follower);
    });
  }

  void RestartFollowers() {
    ForEachFollower([this](int follower) {
      cluster_.Crash(follower);
      recovery_.operate();
      cluster_.RestartAndConnect(follower);
    });
  }

  void RestartServers() {
    for (int server = 0; server < cluster_.size(); ++server) cluster_.Crash(server);
    cluster_.HealAll();
  }

  Cluster& cluster_;
  const Recovery& recovery_;
};

// Elections and the repair of logs belong to the fault, so they must be over before the measurement.
std::optional<Overrun> SettleAndMeasure(Cluster& cluster, const Recovery& recovery) {
  cluster.AwaitOneLeader();
  recovery.operate();
  SleepMillis(500);
  return recovery.measure();
}

}  // namespace

MessageLoss::MessageLoss(Cluster& cluster, labrpc::Network::Filter is_lost)
    : network_(cluster.network()) {
  constexpr sim::Nanos kUntilCallFails = 10'000'000;
  network_.Divert([&cluster, is_lost = std::move(is_lost)](const labrpc::Call& call) {
    if (call.from == call.to || !is_lost(call)) return false;
    cluster.world().At(cluster.world().now() + kUntilCallFails,
                       [&cluster, id = call.id] { cluster.network().Lose(id); });
    return true;
  });
}

void CheckRecovery(Cluster& cluster, const Recovery& recovery) {
  // A late election may spoil one measurement, and an adaptive pause needs time to shrink.
  constexpr int kMeasurements = 3;
  constexpr sim::Nanos kLastFault = 60'000'000'000;
  cluster.network().SetLongDelays(false);
  if (SettleAndMeasure(cluster, recovery).has_value()) return;

  PassingFaults injector(cluster, recovery);
  const std::vector<PassingFaults::Fault> faults = injector.List();
  // Servers with slow timers have no time for all faults, so each may be the first.
  const size_t first = cluster.chance().Choose(faults.size(), "first-fault");
  const size_t count = std::min(faults.size(), recovery.most_faults);
  for (size_t i = 0; i < count && cluster.world().now() < kLastFault; ++i) {
    const PassingFaults::Fault& fault = faults[(first + i) % faults.size()];
    fault.inject();
    sim::Log(sim::Topic::kTest, "measuring after %s", fault.name);
    const absl::Time ended = sim::Now();
    int overruns = 0;
    while (const std::optional<Overrun> overrun = SettleAndMeasure(cluster, recovery)) {
      if (++overruns < kMeasurements) continue;
      sim::Failure failure = sim::FailureOf(*overrun->rule, overrun->message, overrun->explanation);
      failure.explanation.Advise(
          absl::StrFormat("This was measured %.0f s after %s, and nothing has failed since. The "
                          "budget was met before that fault.",
                          absl::ToDoubleSeconds(sim::Now() - ended), fault.name));
      failure.diagnosis.is_complete = true;
      cluster.Fail(std::move(failure));
    }
  }
}

std::function<void()> CommitOneCommand(Cluster& cluster) {
  return
      [&cluster] { cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true}); };
}

Measurement AverageDuration(const sim::Rule& rule, std::string what,
                            std::function<void()> operate) {
  return [&rule, what = std::move(what), operate = std::move(operate)]() -> std::optional<Overrun> {
    // A few operations acquit a fast solution. A slower one gets more, which evens out single delays.
    constexpr int kFewest = 6;
    constexpr int kMost = 100;
    const absl::Time began = sim::Now();
    int done = 0;
    while (sim::Now() - began <= kMost * rule.time()) {
      operate();
      ++done;
      if (done >= kFewest && sim::Now() - began <= done * rule.time()) return std::nullopt;
    }
    return Overrun{&rule,
                   absl::StrFormat("%s takes %.1f ms on average", what,
                                   absl::ToDoubleMilliseconds(sim::Now() - began) / done),
                   {.advice = absl::StrFormat("Expected at most %s.", rule.Shown())}};
  };
}

void ReplaceLeaderByPartition(Cluster& cluster) {
  const int leader = cluster.AwaitOneLeader();
  cluster.Disconnect(leader);
  cluster.AwaitOneLeader();
  cluster.Connect(leader);
}

}  // namespace tests
