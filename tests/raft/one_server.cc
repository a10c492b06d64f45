// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/one_server.h"

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "sim/world/run.h"
#include "tests/harness/prerequisite.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

// A no-op does not count: a Raft may commit it on another path than a command.
bool HasAppliedAnyCommand(const Cluster& cluster) {
  for (int64_t index = 1; index <= cluster.last_committed(); ++index) {
    std::string command;
    if (cluster.CountApplied(index, &command) > 0 && !command.empty()) return true;
  }
  return false;
}

sim::RunResult RunOneServerTrial(const OneServerTrial& trial, int servers) {
  // Other mistakes of conduct must not end the trial, and a flood of calls must not make it slow.
  const sim::RunOptions options = {
      .variation = {.most_events = 100'000, .stop_at = sim::kFirstOutcome}};
  const auto body = [&](sim::World& world) {
    sim::SetStageOfTest(raft_rules::kCommitsAlone.stage);
    world.Run([&] { trial(world, servers); });
  };
  return sim::ChildRun::Start(options, body).Collect();
}

}  // namespace

bool MayUseOneServer() {
  const sim::Rule* const rule = g_missing_prerequisite;
  if (rule == nullptr || sim::IsOfThisStage(*rule)) return true;
  const std::string stage(rule->stage);
  sim::Failure failure = sim::FailureOf(
      *rule, absl::StrFormat("your Raft does not work in a cluster of one server, which stage %s "
                             "teaches. A trial before this test worked with three servers, but not "
                             "with one. The tests of %s show the failure",
                             stage, stage));
  failure.diagnosis.step = rule->where;
  sim::FailUnlessExcused(std::move(failure));
  return false;
}

void EndOneServerTrial(Cluster& cluster, const std::function<void(int leader)>& submit) {
  if (!cluster.runs_raft()) sim::Fail(sim::Verdict::kSkip, "the servers run another protocol");
  submit(cluster.AwaitOneLeader());
  const absl::Time end = sim::Now() + raft_rules::kAgreement.time();
  while (!HasAppliedAnyCommand(cluster)) {
    if (sim::Now() > end) cluster.Fail(raft_rules::kAgreement, "no command was applied");
    SleepMillis(20);
  }
  // The destructors of a service's cluster would go on to check the service.
  sim::Fail(sim::Verdict::kPass, "");
}

const sim::Rule* TryOneServer(const OneServerTrial& trial) {
  const std::string violated = RunOneServerTrial(trial, 1).rule.id;
  const bool lacks_leader = violated == raft_rules::kElection.id;
  if (!lacks_leader && violated != raft_rules::kAgreement.id) return nullptr;
  if (RunOneServerTrial(trial, 3).verdict != sim::Verdict::kPass) return nullptr;
  return lacks_leader ? &raft_rules::kElectsAlone : &raft_rules::kCommitsAlone;
}

const sim::Rule* TryOneRaft(bool steady) {
  return TryOneServer([steady](sim::World& world, int servers) {
    Cluster cluster(world, {.servers = servers, .steady = steady});
    EndOneServerTrial(cluster, [&](int leader) { cluster.Start(leader, cluster.NewCommand()); });
  });
}

}  // namespace tests
