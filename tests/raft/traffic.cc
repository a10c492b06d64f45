// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/traffic.h"

#include <optional>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

std::optional<Overrun> MeasureIdleRpcs(Cluster& cluster) {
  const sim::Rule& rule = raft_rules::kIdleRpcs;
  const int64_t before = cluster.TotalReceivedRpcs();
  SleepMillis(1000);
  const int64_t rpcs = cluster.TotalReceivedRpcs() - before;
  const int64_t most = rule.count() * cluster.size();
  if (rpcs <= most) return std::nullopt;
  return Overrun{
      &rule, absl::StrFormat("%d RPCs in 1 s without a command; wanted at most %d", rpcs, most)};
}

std::optional<Overrun> MeasureCommandRpcs(Cluster& cluster) {
  const sim::Rule& rule = raft_rules::kCommandRpcs;
  const int leader = cluster.AwaitOneLeader();
  const int64_t before = cluster.TotalReceivedRpcs();
  for (int i = 1; i < rule.count(1); ++i) cluster.Start(leader, cluster.NewCommand());
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int64_t rpcs = cluster.TotalReceivedRpcs() - before;
  if (rpcs <= rule.count()) return std::nullopt;
  return Overrun{&rule, absl::StrFormat("%d RPCs for %d commands on 3 servers; wanted at most %d",
                                        rpcs, rule.count(1), rule.count())};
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
  return Overrun{
      &rule, absl::StrFormat("%d bytes were sent for %d commands of %d bytes; wanted at most %d",
                             bytes, rule.count(1), rule.count(2), rule.count())};
}

}  // namespace

Measurement ReplicationTraffic(Cluster& cluster) {
  return [&cluster] {
    if (auto overrun = MeasureIdleRpcs(cluster)) return overrun;
    if (auto overrun = MeasureCommandRpcs(cluster)) return overrun;
    return MeasureCommandBytes(cluster);
  };
}

}  // namespace tests
