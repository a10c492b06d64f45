// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/one_server.h"

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "report/run.h"
#include "sim/world/excuses.h"
#include "tests/harness/prerequisite.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

// Keys of World::stats(), by which a trial that has crashed still shows how far it got.
constexpr char kTrialHasLeader[] = "trial has a leader";
constexpr char kTrialUsesService[] = "trial uses a service";

// A service that breaks on a request to a single server has a mistake of its own stage.
bool ShowsOmissionOfRaft(const sim::RunResult& trial) {
  const std::string& rule = trial.rule.id;
  if (rule == raft_rules::kElection.id || rule == raft_rules::kAgreement.id) return true;
  const bool has_stopped = trial.verdict == sim::Verdict::kCrash ||
                           trial.verdict == sim::Verdict::kDeadlock ||
                           trial.verdict == sim::Verdict::kHang;
  const bool is_in_raft = !trial.places.empty() && trial.places.front().starts_with("raft/");
  return has_stopped && (is_in_raft || !trial.stats.contains(kTrialUsesService));
}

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
      *rule,
      absl::StrFormat("your Raft does not work in a cluster of one server, which stage %s teaches",
                      stage),
      {.advice = absl::StrFormat("A check before this test passed with three servers, but not with "
                                 "one. Run the %s tests to see the failure.",
                                 stage)});
  failure.diagnosis.is_complete = true;
  sim::FailUnlessExcused(std::move(failure));
  return false;
}

void EndOneServerTrial(Cluster& cluster, const std::function<void(int leader)>& submit) {
  if (!cluster.runs_raft()) sim::Fail(sim::Verdict::kSkip, "the servers run another protocol");
  const int leader = cluster.AwaitOneLeader();
  cluster.world().stats()[kTrialHasLeader] = 1;
  if (cluster.has_service()) cluster.world().stats()[kTrialUsesService] = 1;
  submit(leader);
  const absl::Time end = sim::Now() + raft_rules::kAgreement.time();
  while (!HasAppliedAnyCommand(cluster)) {
    if (sim::Now() > end) cluster.Fail(raft_rules::kAgreement, "no command was applied");
    SleepMillis(20);
  }
  // The destructors of a service's cluster would go on to check the service.
  sim::Fail(sim::Verdict::kPass, "");
}

const sim::Rule* TryOneServer(const OneServerTrial& trial) {
  const sim::RunResult alone = RunOneServerTrial(trial, 1);
  if (!ShowsOmissionOfRaft(alone)) return nullptr;
  if (RunOneServerTrial(trial, 3).verdict != sim::Verdict::kPass) return nullptr;
  const bool lacks_leader = !alone.stats.contains(kTrialHasLeader);
  return lacks_leader ? &raft_rules::kElectsAlone : &raft_rules::kCommitsAlone;
}

const sim::Rule* TryOneRaft(bool steady) {
  return TryOneServer([steady](sim::World& world, int servers) {
    Cluster cluster(world, {.servers = servers, .steady = steady});
    if (steady && servers == 1) {
      cluster.AwaitOneLeader();
      const int64_t term = cluster.CheckTerms();
      sim::SleepFor(raft_rules::kStepDown.time());
      const bool still_leads = cluster.Leads(0) && cluster.CheckTerms() == term;
      if (!still_leads) cluster.Fail(raft_rules::kElection, "the only server stepped down");
    }
    EndOneServerTrial(cluster, [&](int leader) { cluster.Start(leader, cluster.NewCommand()); });
  });
}

}  // namespace tests
