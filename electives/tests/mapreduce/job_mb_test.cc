// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab MB: jobs with slow tasks and with random faults. The oracles (job_oracle.h) check all rules in
// each test, and each final file at every moment.

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "report/known_failure.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/cluster/shown.h"
#include "tests/harness/registry.h"
#include "tests/mapreduce/diagnosis/blocked_step.h"
#include "tests/mapreduce/job_cluster.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

constexpr absl::Duration kTimeOfTrouble = absl::Seconds(30);

absl::Duration UpTo(JobCluster& cluster, absl::Duration longest) {
  const auto millis = static_cast<uint64_t>(absl::ToInt64Milliseconds(longest));
  return absl::Milliseconds(1 + cluster.chance().Choose(millis, "duration"));
}

sim::NodeId AnyWorker(JobCluster& cluster) {
  return 1 + static_cast<int>(cluster.chance().Choose(cluster.size() - 1, "worker"));
}

Workload AnyWorkload(JobCluster& cluster) {
  Workload::Shape shape{.longest = absl::Milliseconds(900), .timeout = absl::Seconds(2)};
  sim::Choices& chance = cluster.chance();
  if (chance.Chance(1, 2, "index")) shape.application = Workload::Application::kIndex;
  shape.maps = 3 + static_cast<int>(chance.Choose(4, "maps"));
  shape.reduces = 2 + static_cast<int>(chance.Choose(4, "reduces"));
  shape.keys = 6 * static_cast<int>(chance.Choose(2, "keys"));
  return Workload(cluster.world(), shape);
}

// Calls `trouble` again and again, for this time or until the job is over. `on_step` sees the steps
// in this time. Then ends all faults, and waits for the end of the job.
void Trouble(JobCluster& cluster, absl::Duration time, const std::function<void()>& trouble,
             const JobHost::Observer& on_step) {
  const absl::Time end = sim::Now() + time;
  cluster.OnStep(on_step);
  while (sim::Now() < end && !cluster.job().IsOver()) {
    trouble();
    cluster.RunFor(UpTo(cluster, absl::Milliseconds(600)));
  }
  sim::Log(sim::Topic::kTest, "all faults end");
  cluster.OnStep({});
  cluster.HealAll();
  cluster.AwaitEnd();
}

// Runs one job after the other. The faults end only in the last one.
void RunWithTrouble(JobCluster& cluster, const std::function<void()>& trouble,
                    const JobHost::Observer& on_step = {}) {
  for (const absl::Time end = sim::Now() + kTimeOfTrouble; sim::Now() < end;) {
    cluster.Begin(AnyWorkload(cluster));
    Trouble(cluster, end - sim::Now(), trouble, on_step);
  }
}

// Each crashed or paused worker comes back with this chance.
void ReviveSome(JobCluster& cluster, uint64_t percent) {
  for (sim::NodeId worker = 1; worker < cluster.size(); ++worker) {
    if (!cluster.chance().Chance(percent, 100, "revive")) continue;
    cluster.StartWorker(worker);
    cluster.Resume(worker);
  }
}

void SpoilNetwork(JobCluster& cluster) {
  labrpc::Network& network = cluster.network();
  network.SetReliable(false);
  network.SetDuplication(100);
  network.SetLongReordering(cluster.chance().Chance(1, 4, "reorder"));
}

void CauseAnyFault(JobCluster& cluster) {
  const sim::NodeId worker = AnyWorker(cluster);
  switch (cluster.chance().Choose(10, "fault")) {
    case 1:
      return cluster.Crash(worker);
    case 2:
      return cluster.CrashAfter(worker, JobCluster::CrashPoint::kMessage, 1);
    case 3:
      return cluster.Pause(worker);
    case 4:
      return cluster.CutOneWay(worker, mapreduce::kCoordinatorNode);
    case 5:
      return cluster.CutOneWay(mapreduce::kCoordinatorNode, worker);
    default:
      return cluster.MendPair(worker, mapreduce::kCoordinatorNode);
  }
}

// Crashes the worker of the task's attempt with this number, and waits for the next attempt.
void CheckTakeOver(JobCluster& cluster, Task task, size_t attempt) {
  const auto attempts = [&] { return cluster.job().AttemptsAt(task); };
  if (!cluster.Await([&] { return attempts().size() >= attempt; })) return;
  const sim::NodeId worker = attempts().back()->worker;
  cluster.Crash(worker);
  const sim::Nanos crashed_at = cluster.world().now();
  const absl::Duration limit =
      cluster.job().workload.shape().timeout + mapreduce_rules::kTakeOver.time();
  const absl::Time end = sim::Now() + limit;
  if (!cluster.Await([&] { return attempts().size() > attempt || sim::Now() > end; })) return;
  if (attempts().size() > attempt || cluster.up(worker)) return;
  sim::Failure failure = sim::FailureOf(
      mapreduce_rules::kTakeOver,
      absl::StrFormat("n%d crashed in %s at %s, and no idle worker has begun this task %s later",
                      worker, task.Name(), shown::Time(crashed_at), absl::FormatDuration(limit)),
      {.advice = absl::StrFormat("The job's timeout is %s.",
                                 absl::FormatDuration(cluster.job().workload.shape().timeout))});
  const sim::KnownFailure known(failure);
  failure.diagnosis = DiagnoseBlockedTask(cluster.job(), cluster.world(), task);
  cluster.Fail(std::move(failure));
}

// Runs a job in which this task is slow, and another worker is idle. Describes a second attempt that
// has not waited for the timeout.
std::optional<sim::Failure> FindHastyAttempt(JobCluster& cluster, Task task) {
  constexpr absl::Duration kTimeout = absl::Seconds(20);
  Workload patient(cluster.world(), {.timeout = kTimeout});
  patient.SetTime(task, absl::Seconds(17));
  cluster.Begin(patient);
  cluster.Await([] { return false; });
  const std::vector<const Attempt*> attempts = cluster.job().AttemptsAt(task);
  if (attempts.size() < 2) return std::nullopt;
  const absl::Duration waited = absl::Nanoseconds(attempts[1]->began - attempts[0]->began);
  if (waited >= kTimeout * mapreduce_rules::kReassignsTasks.count() / 100) return std::nullopt;
  return sim::FailureOf(
      mapreduce_rules::kKeepWork,
      absl::StrFormat("n%d began %s at %s, and n%d began it again at %s", attempts[0]->worker,
                      task.Name(), shown::Time(attempts[0]->began), attempts[1]->worker,
                      shown::Time(attempts[1]->began)),
      {.advice = absl::StrFormat("No worker has failed, and the job's timeout is %s.",
                                 absl::FormatDuration(kTimeout))});
}

// The only worker crashes in each task of this kind, and restarts at once. That soon uses up any backup
// attempts. Returns true if the worker then has to wait for a task, and gets one in the end.
bool ReassignsAfterWaiting(JobCluster& cluster, Task::Kind kind) {
  constexpr sim::NodeId kWorker = 1;
  constexpr int kMostCrashes = 10;
  constexpr absl::Duration kTaskTime = absl::Milliseconds(100);
  constexpr absl::Duration kShortestWait = absl::Milliseconds(250);
  const Workload workload(cluster.world(), {.shortest = kTaskTime, .longest = kTaskTime});
  cluster.Begin(workload, /*workers=*/1);
  const auto& attempts = cluster.job().attempts;
  const auto await = [&](const std::function<bool()>& condition) {
    const absl::Time end =
        sim::Now() + workload.shape().timeout + mapreduce_rules::kTakeOver.time();
    cluster.Await([&] { return condition() || sim::Now() > end; });
    return condition();
  };
  absl::Duration first_wait;  // a worker may pause before any request, which is not a timeout
  for (int crashes = 0; crashes < kMostCrashes; ++crashes) {
    const absl::Time booted = sim::Now();
    const size_t before = attempts.size();
    if (!await([&] { return attempts.size() > before; })) return false;
    const absl::Duration waited = sim::Now() - booted;
    if (crashes == 0) first_wait = waited;
    if (waited >= first_wait + kShortestWait) return true;
    if (!await([&] { return attempts.back().task.kind == kind; })) return false;
    cluster.Crash(kWorker);
    cluster.StartWorker(kWorker);
  }
  return false;
}

// A coordinator that gives a running task to any idle worker survives each crash without a timeout.
// Backup tasks, a short timeout, or a timeout for only one kind of task are ordinary mistakes.
void CheckWaitsForTimeouts(JobCluster& cluster) {
  std::vector<sim::Failure> hasty;
  bool has_timeout = false;
  for (const Task::Kind kind : {Task::kMap, Task::kReduce}) {
    const std::optional<sim::Failure> attempt = FindHastyAttempt(cluster, {kind, 1});
    if (attempt.has_value()) hasty.push_back(*attempt);
    if (!has_timeout) has_timeout = !attempt.has_value() || ReassignsAfterWaiting(cluster, kind);
  }
  sim::CountOccasion(mapreduce_rules::kReassignsTasks, /*is_done=*/has_timeout);
  if (hasty.empty()) return;
  if (has_timeout && sim::IsOff(mapreduce_rules::kKeepWork)) return;
  if (has_timeout) cluster.Fail(hasty.back());
  cluster.Fail(mapreduce_rules::kReassignsTasks, "the test saw no timeout",
               {.advice = hasty.back().WholeMessage()});
}

LAB_TEST(JobMB, SlowTasks, 4, "A slow task is not reassigned before its timeout") {
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  CheckWaitsForTimeouts(cluster);
  sim::Enforce(mapreduce_rules::kKeepWork);  // earlier, it would end the run before the count
  // The maps together take longer than the timeout, and one worker waits for the last one.
  const absl::Duration time = absl::Milliseconds(5100);
  cluster.Begin(Workload(
      world,
      {.maps = 5, .reduces = 1, .shortest = time, .longest = time, .timeout = absl::Seconds(6)}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMB, TakeOver, 12, "An idle worker takes over the task of a crashed worker") {
  JobCluster cluster(world, {.workers = 4, .checks_final_files = true});
  const std::pair<Task, int> rounds[] = {{{Task::kMap, 1}, 10}, {{Task::kReduce, 0}, 2}};
  for (const auto& [task, timeout] : rounds) {
    Workload workload(world, {.maps = 2, .reduces = 2, .timeout = absl::Seconds(timeout)});
    workload.SetTime(task, absl::Milliseconds(1500));
    cluster.Begin(workload);
    CheckTakeOver(cluster, task, 1);
    CheckTakeOver(cluster, task, 2);
    cluster.AwaitEnd();
  }
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, OneWayCut, 4, "A worker receives messages, but those it sends are lost") {
  JobCluster cluster(world, {.workers = 1, .checks_final_files = true, .has_good_network = false});
  // A coordinator may call n1 again and again. The worker must not keep a task for each call.
  const absl::Duration time = absl::Milliseconds(1500);
  cluster.Begin(Workload(world, {.shortest = time, .longest = time, .timeout = absl::Seconds(2)}));
  cluster.CutOneWay(1, mapreduce::kCoordinatorNode);
  cluster.RunFor(absl::Seconds(15));
  cluster.MendPair(1, mapreduce::kCoordinatorNode);
  cluster.AwaitEnd();
}

LAB_TEST(JobMB, CrashWorker, 10, "Workers crash in a third of tasks and pause in another third") {
  JobCluster cluster(world, {.workers = 3, .checks_final_files = true});
  const auto on_step = [&](const JobStep& step) {
    if (step.kind != JobStep::kBegin) return;
    const uint64_t fate = cluster.chance().Choose(3, "fate");
    if (fate == 1) cluster.Crash(step.machine);
    if (fate == 2) cluster.Pause(step.machine);
  };
  RunWithTrouble(
      cluster, [&] { ReviveSome(cluster, 15); }, on_step);
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, Unreliable, 8, "Messages are lost, delayed and duplicated") {
  JobCluster cluster(world, {.workers = 3, .checks_final_files = true, .has_good_network = false});
  RunWithTrouble(cluster, [&] { SpoilNetwork(cluster); });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, AllFaults, 10, "All faults at once") {
  JobCluster cluster(world, {.workers = 4, .checks_final_files = true, .has_good_network = false});
  cluster.network().SetLongDelays(cluster.chance().Chance(1, 3, "long-delays"));
  const auto trouble = [&] {
    SpoilNetwork(cluster);
    CauseAnyFault(cluster);
    ReviveSome(cluster, 20);
  };
  const auto on_step = [&](const JobStep& step) {
    if (step.kind != JobStep::kWrite || step.machine == mapreduce::kCoordinatorNode) return;
    const uint64_t fate = cluster.chance().Choose(60, "fate");
    if (fate == 1) cluster.Crash(step.machine);
    if (fate == 2 || fate == 3) cluster.Pause(step.machine);
  };
  // Each fault may leave a waiting handler without its caller, and each such handler may cost a
  // timeout. So a job has faults only for a short time, which begins in any phase.
  for (const absl::Time end = sim::Now() + kTimeOfTrouble; sim::Now() < end;) {
    cluster.Begin(AnyWorkload(cluster));
    cluster.RunFor(UpTo(cluster, absl::Milliseconds(1500)));
    Trouble(cluster, absl::Seconds(5), trouble, on_step);
  }
  cluster.CheckParallelWork();
}

}  // namespace
}  // namespace tests
