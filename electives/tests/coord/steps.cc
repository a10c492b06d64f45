// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/steps.h"

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"
#include "tests/raft/scenarios.h"

namespace tests {

int64_t RandomMillis(CoordCluster& cluster, uint64_t most) {
  return static_cast<int64_t>(cluster.chance().Choose(most, "pause"));
}

void FillLog(CoordCluster& cluster, int client) {
  for (int i = 0; i < 2; ++i) {
    cluster.Do(client, coord::Set("/", cluster.NewText() + std::string(kSmallRaftState, 'z')));
  }
  cluster.Do(client, coord::Set("/", cluster.NewText()));
}

OldRequests::OldRequests(CoordCluster& cluster) : network_(cluster.servers().network()) {
  network_.Hold([this](const labrpc::Call& call) {
    if (IsRequest(call) && IsOfService(call)) requests_.push_back(call);
    return false;
  });
}

void OldRequests::Repeat() {
  Stop();
  for (const labrpc::Call& request : requests_) network_.RepeatAfterRestart(request);
  SleepMillis(300);
}

void SweepWork(CoordCluster& cluster, const std::function<void(int client)>& work) {
  const auto begin = [&](int client, int server) {
    cluster.ConnectClient(client, {server});
    cluster.BeginOnce(client, [&work, client] { work(client); });
  };
  SweepService(cluster.servers(), {begin, [&] { cluster.EndWork(); }}, 12);
}

void CheckLives(CoordCluster& cluster, int client, const sim::Rule& rule, std::string_view why) {
  if (cluster.Do(client, coord::Sync()).code != coord::Code::kSessionEnded) return;
  cluster.FailWithDiagnosis(
      rule, absl::StrFormat("client %d's session has ended, though %s", client, why),
      coord_diagnosis::OfClients({client}));
}

void CheckQuiet(CoordCluster& cluster, int client) {
  const labrpc::Network& network = cluster.servers().network();
  const int64_t before = network.sent(cluster.NodeOf(client));
  SleepMillis(1000);
  const int64_t calls = network.sent(cluster.NodeOf(client)) - before;
  if (calls <= coord_rules::kQuietClerk.count()) return;
  cluster.FailWithDiagnosis(
      coord_rules::kQuietClerk,
      absl::StrFormat(
          "client %d was idle for a second with at most one watch, but its clerk made %d calls",
          client, calls),
      coord_diagnosis::OfMessageAlone());
}

void AwaitEvent(CoordCluster& cluster, int client, const std::string& path, std::string_view why,
                sim::Explanation explanation) {
  constexpr absl::Duration kLongest = coord_rules::kEventSoon.time();
  const absl::Time end = sim::Now() + kLongest;
  while (!cluster.HasHeard(client, path)) {
    if (sim::Now() > end) {
      cluster.FailWithDiagnosis(
          coord_rules::kEventSoon,
          absl::StrFormat("client %d has heard no event of \"%s\" for %s, though %s", client, path,
                          absl::FormatDuration(kLongest), why),
          coord_diagnosis::OfClients({client}), std::move(explanation));
    }
    SleepMillis(50);
  }
}

}  // namespace tests
