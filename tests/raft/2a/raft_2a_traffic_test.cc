// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: the rate of heartbeats during faults and after them. A follower that returns must hear its
// leader before its election timer expires (section 5.6), so a leader may not back off.

#include <map>
#include <optional>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"

namespace tests {
namespace {

// Counts requests of any method, because a heartbeat by another RPC has a rule of its own.
std::optional<Overrun> MeasureHeartbeats(Cluster& cluster, int leader) {
  constexpr int64_t kSeconds = 3;
  const sim::Rule& rule = raft_rules::kHeartbeatRate;
  const auto before = cluster.GetState(leader);
  std::map<int, int64_t> requests;
  cluster.network().Hold([&](const labrpc::Call& call) {
    if (IsRequest(call) && call.from == leader) ++requests[call.to];
    return false;
  });
  sim::SleepFor(absl::Seconds(kSeconds));
  cluster.network().Hold({});
  const auto after = cluster.GetState(leader);
  const bool has_led = before->is_leader && after->is_leader && before->term == after->term;
  if (!has_led) return std::nullopt;

  for (const int follower : {cluster.After(leader), cluster.After(leader, 2)}) {
    // A heartbeat may just miss each end of the period.
    if (requests[follower] + 2 >= rule.count() * kSeconds) continue;
    const Overrun overrun = {
        &rule,
        absl::StrFormat("the leader n%d sent n%d %d heartbeat(s) in %d s", leader, follower,
                        requests[follower], kSeconds),
        {.advice = absl::StrFormat("Expected at least %d per second.", rule.count())}};
    if (requests[follower] < rule.count(1) * kSeconds) return overrun;
    cluster.world().Warn(sim::kJudge, {.text = overrun.explanation.After(overrun.message),
                                       .subject = std::string(rule.id)});
  }
  return std::nullopt;
}

void CheckHeartbeatsToUnreachable(Cluster& cluster) {
  const int leader = cluster.AwaitOneLeader();
  const int away = cluster.After(leader);
  sim::Log(sim::Topic::kTest, "all messages from and to n%d are lost", away);
  const MessageLoss loss(
      cluster, [away](const labrpc::Call& call) { return call.from == away || call.to == away; });
  SleepMillis(5000);  // a backoff needs time to grow
  if (const auto overrun = MeasureHeartbeats(cluster, leader)) {
    sim::Failure failure =
        sim::FailureOf(raft_rules::kHeartbeatRate, overrun->message, overrun->explanation);
    failure.explanation.Advise(
        absl::StrFormat("n%d is unreachable, but may return at any moment.", away));
    failure.diagnosis = {.servers = {leader}, .is_complete = true};
    cluster.Fail(failure);
  }
}

LAB_TEST(Raft2A, HeartbeatsAfterFaults, 1, "Heartbeats keep their rate during and after faults") {
  Cluster cluster(world, {.servers = 3});
  const auto measure = [&] { return MeasureHeartbeats(cluster, cluster.AwaitOneLeader()); };
  CheckRecovery(cluster, {.measure = measure});
  CheckHeartbeatsToUnreachable(cluster);
}

}  // namespace
}  // namespace tests
