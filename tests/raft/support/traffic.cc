// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/traffic.h"

#include <optional>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

std::optional<Overrun> MeasureIdleRpcs(Cluster& cluster) {
  const sim::Rule& rule = raft_rules::kIdleRpcs;
  const int64_t before = cluster.TotalReceivedRpcs();
  SleepMillis(1000);
  const int64_t rpcs = cluster.TotalReceivedRpcs() - before;
  const int64_t most = rule.count() * cluster.size();
  if (rpcs <= most) return std::nullopt;
  return Overrun{&rule,
                 absl::StrFormat("%d RPCs in 1 s without a command", rpcs),
                 {.advice = absl::StrFormat("Expected at most %d.", most)}};
}

std::optional<Overrun> MeasureCommandRpcs(Cluster& cluster) {
  const sim::Rule& rule = raft_rules::kCommandRpcs;
  const int leader = cluster.AwaitOneLeader();
  const int64_t before = cluster.TotalReceivedRpcs();
  for (int i = 1; i < rule.count(1); ++i) cluster.Start(leader, cluster.NewCommand());
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int64_t rpcs = cluster.TotalReceivedRpcs() - before;
  if (rpcs <= rule.count()) return std::nullopt;
  return Overrun{&rule,
                 absl::StrFormat("%d RPCs for %d commands on 3 servers", rpcs, rule.count(1)),
                 {.advice = absl::StrFormat("Expected at most %d.", rule.count())}};
}

std::optional<Overrun> MeasureCommandBytes(Cluster& cluster) {
  // Large commands make each later save expensive, so stop early if the first ones keep their share.
  constexpr int kFewest = 3;
  const sim::Rule& rule = raft_rules::kBytes;
  const int64_t before = cluster.network().bytes();
  int64_t bytes = 0;
  for (int done = 1; done <= rule.count(1); ++done) {
    std::string command = cluster.NewCommand();
    command.resize(static_cast<size_t>(rule.count(2)), 'x');
    cluster.AwaitAgreement(command, {.expected = 3, .retry = true});
    bytes = cluster.network().bytes() - before;
    if (done >= kFewest && bytes <= rule.count() * done / rule.count(1)) return std::nullopt;
  }
  return Overrun{&rule,
                 absl::StrFormat("%d bytes were sent for %d commands of %d bytes", bytes,
                                 rule.count(1), rule.count(2)),
                 {.advice = absl::StrFormat("Expected at most %d.", rule.count())}};
}

std::optional<Overrun> MeasureIdleTraffic(Cluster& cluster) {
  constexpr int kSeconds = 3;
  const int64_t bytes_before = cluster.network().bytes();
  const int64_t installs_before = cluster.installs();
  SleepMillis(int64_t{1000} * (kSeconds - 1));
  if (auto overrun = MeasureIdleRpcs(cluster)) return overrun;
  const int64_t installs = cluster.installs() - installs_before;
  if (installs > 0 && !sim::IsOff(raft_rules::kFewInstalls)) {
    return Overrun{&raft_rules::kFewInstalls,
                   absl::StrFormat("%d InstallSnapshots were sent in %d s without a command",
                                   installs, kSeconds)};
  }
  const int64_t bytes = cluster.network().bytes() - bytes_before;
  if (bytes <= raft_rules::kBytes.count()) return std::nullopt;
  return Overrun{&raft_rules::kBytes,
                 absl::StrFormat("%d bytes were sent in %d s without a command", bytes, kSeconds)};
}

// Holds the follower's first refusal, or its first success, until it has caught up.
void RepairWithLateReply(Cluster& cluster, int64_t lag, bool is_refusal) {
  const auto agree = [&cluster](size_t bytes, int servers) {
    cluster.AwaitAgreement(cluster.NewCommand().append(bytes, 'x'),
                           {.expected = servers, .retry = true});
  };
  const int follower = cluster.After(cluster.AwaitOneLeader());
  cluster.Disconnect(follower);
  for (int i = 0; i < raft_rules::kBytes.count(1); ++i) agree(raft_rules::kBytes.count(2), 2);
  const int leader = cluster.AwaitOneLeader();
  for (int64_t i = 0; i < lag; ++i) cluster.Start(leader, cluster.NewCommand());
  agree(0, 2);

  labrpc::Network& network = cluster.network();
  std::optional<uint64_t> held;
  network.Hold([&](const labrpc::Call& call) {
    const bool is_append = IsReply(call, kAppendEntries);
    if (held.has_value() || call.to != follower || !(is_append || IsReply(call, kInstallSnapshot)))
      return false;
    if (is_refusal != (is_append && !ReadAppendReply(call).success)) return false;
    held = call.id;
    // No later than the unreliable network delivers a reply, for a leader that waits for it.
    constexpr sim::Nanos kLatest = 2'000'000'000;
    cluster.world().At(cluster.world().now() + kLatest,
                       [&network, id = call.id] { network.Release(id); });
    return true;
  });
  cluster.Disconnect(leader);
  cluster.Connect(follower);
  for (int i = 0; i < (is_refusal ? 1 : 4); ++i) agree(raft_rules::kBytes.count(2), 2);
  network.Hold({});
  if (held.has_value()) network.Release(*held);
  cluster.Connect(leader);
}

}  // namespace

Measurement ReplicationTraffic(Cluster& cluster) {
  return [&cluster] {
    if (auto overrun = MeasureIdleRpcs(cluster)) return overrun;
    if (auto overrun = MeasureCommandRpcs(cluster)) return overrun;
    return MeasureCommandBytes(cluster);
  };
}

void CheckTrafficAfterLateReplies(Cluster& cluster, int64_t lag) {
  constexpr int kMeasurements = 3;  // the repair itself may still fall into the first ones
  cluster.network().SetLongDelays(false);
  const size_t bytes = 4 * raft_rules::kBytes.count(2);
  cluster.AwaitAgreement(cluster.NewCommand().append(bytes, 'x'), {.expected = 3, .retry = true});
  if (MeasureIdleTraffic(cluster).has_value()) return;  // the tests without a fault report that
  for (const bool is_refusal : {true, false}) {
    RepairWithLateReply(cluster, lag, is_refusal);
    int overruns = 0;
    while (const std::optional<Overrun> overrun = MeasureIdleTraffic(cluster)) {
      if (++overruns < kMeasurements) continue;
      sim::Failure failure = sim::FailureOf(*overrun->rule, overrun->message, overrun->explanation);
      failure.explanation.Advise(
          absl::StrFormat("A follower's %s arrived late, after that follower had caught up, and "
                          "nothing has failed since.",
                          is_refusal ? "rejection" : "successful reply"));
      failure.diagnosis.step = raft_guesses::kTooFarBack.Text();
      cluster.Fail(std::move(failure));
    }
  }
}

}  // namespace tests
