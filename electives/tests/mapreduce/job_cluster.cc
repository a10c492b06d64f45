// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/job_cluster.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "mapreduce/program.h"
#include "report/known_failure.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/mapreduce/diagnosis/blocked_step.h"
#include "tests/mapreduce/diagnosis/evidence.h"
#include "tests/mapreduce/diagnosis/wrong_data.h"
#include "tests/mapreduce/job_oracle.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

using mapreduce::kCoordinatorNode;
using Power = JobMachine::Power;

std::string ConfigOf(const Workload& workload) {
  mapreduce::JobConfig config{
      .reduces = workload.shape().reduces,
      .timeout_millis = absl::ToInt64Milliseconds(workload.shape().timeout)};
  for (const Workload::Input& input : workload.inputs()) config.inputs.push_back(input.name);
  return labgob::Encode(config);
}

}  // namespace

JobCluster::JobCluster(sim::World& world, const Options& options)
    : BasicCluster(world, {.servers = 1 + options.workers}, /*clients=*/0),
      options_(options),
      may_boot_(Index(size()), false),
      host_(world, network(), [this](const JobStep& step) { HandleStep(step); }),
      picture_(world),
      diagnoser_([this](const sim::Failure& failure, std::optional<sim::NodeId> in_step) {
        const bool has_stopped = in_step.has_value() && !failure.backtrace.empty();
        return has_stopped ? std::optional(DiagnoseStop(*job_, *in_step)) : std::nullopt;
      }) {
  SwitchOn();
}

// ---- Jobs. ----

void JobCluster::Begin(const Workload& workload, int workers) {
  may_boot_.assign(Index(size()), false);
  if (job_ != nullptr) StartOver();
  on_step_ = {};
  on_message_ = {};
  job_.reset(new JobState{.workload = workload,
                          .began = world().now(),
                          .has_good_network = options_.has_good_network,
                          .checks_final_files = options_.checks_final_files,
                          .may_end_early = options_.may_end_early,
                          .machines = std::vector<JobMachine>(Index(size()))});
  for (const Workload::Input& input : workload.inputs())
    job_->files[input.name].text = input.contents;
  sim::Log(sim::Topic::kTest, "a job begins: %d map tasks, %d reduce tasks, timeout %s",
           workload.shape().maps, workload.shape().reduces,
           absl::FormatDuration(workload.shape().timeout));
  situations_ = {};
  polls_before_.clear();
  for (sim::NodeId node = 0; node <= workers; ++node) {
    may_boot_[Index(node)] = true;
    Boot(node);
  }
  picture_.Begin(*job_);
}

void JobCluster::StartWorker(sim::NodeId worker) {
  may_boot_[Index(worker)] = true;
  if (up(worker)) return;
  Boot(worker);
  Connect(worker);
}

void JobCluster::Boot(int server) {
  if (!may_boot_[Index(server)]) return;
  NoticeFaults();
  world().Boot(server, size(), server == kCoordinatorNode ? ConfigOf(job_->workload) : "");
  JobMachine& machine = job_->machines[Index(server)];
  machine = {.power = Power::kRunning,
             .life = world().incarnation(server),
             .booted_at = world().now(),
             .has_failed = machine.has_failed,
             .is_too_late = job_->IsComplete(),
             .busy_until = world().now(),
             .reads = machine.reads};
}

void JobCluster::ResetOracles() { picture_.End(*job_); }

// ---- Waits. ----

bool JobCluster::Await(const std::function<bool()>& condition) {
  CountAsFault();
  NoticeFaults();
  while (!condition()) {
    if (job_->IsOver()) return false;
    const sim::Nanos calm = world().now() - std::max(last_fault_, calm_since());
    if (absl::Nanoseconds(calm) > mapreduce_rules::kProgress.time()) {
      sim::Failure failure = sim::FailureOf(
          mapreduce_rules::kProgress,
          absl::StrFormat("the job has not ended %s after %s", mapreduce_rules::kProgress.Shown(),
                          job_->HasFault() ? "its last fault" : "its start"));
      const sim::KnownFailure known(failure);
      failure.diagnosis = DiagnoseBlockedJob(*job_, world());
      Fail(std::move(failure));
    }
    Tick();
  }
  return true;
}

void JobCluster::AwaitEnd() {
  Await([] { return false; });
  if (!job_->HasFault() && job_->has_good_network) CheckTasksAreShared();
}

void JobCluster::RunFor(absl::Duration duration) {
  const absl::Time end = sim::Now() + duration;
  while (sim::Now() < end && !job_->IsOver()) Tick();
}

void JobCluster::CheckParallelWork() {
  sim::Log(sim::Topic::kTest,
           "one more job; its only fault is the crash of a worker in a reduce task");
  HealAll();
  network().SetLongDelays(false);
  // The job looks like those with faults. Four maps in a row leave a worker idle for too long.
  const int maps = 4 + static_cast<int>(chance().Choose(3, "maps"));
  const int reduces = 2 + static_cast<int>(chance().Choose(2, "reduces"));
  Workload workload(world(), {.maps = maps, .reduces = reduces, .timeout = absl::Seconds(2)});
  for (int map = 0; map < maps; ++map) {
    workload.SetTime({Task::kMap, map}, absl::Milliseconds(1200 + chance().Choose(300, "time")));
  }
  Begin(workload);
  job_->has_good_network = true;
  bool has_crashed = false;
  OnStep([&](const JobStep& step) {
    const bool begins_reduce =
        step.kind == JobStep::kBegin && step.attempt->task.kind == Task::kReduce;
    if (begins_reduce && !std::exchange(has_crashed, true)) Crash(step.machine);
  });
  // A slow solution may have used up the run's time.
  Await([&] {
    return absl::Nanoseconds(world().options().limit - world().now()) < absl::Seconds(1);
  });
  OnStep({});
  CheckTasksAreShared();  // the crash came after the map tasks
}

// A timeout that is too short repeats some tasks. Only a job that nobody divides repeats all of them on
// all workers.
void JobCluster::CheckTasksAreShared() {
  const int maps = job_->workload.shape().maps;
  std::map<sim::NodeId, std::set<int>> maps_by_worker;
  for (const Attempt& attempt : job_->attempts) {
    if (attempt.task.kind == Task::kMap) maps_by_worker[attempt.worker].insert(attempt.task.number);
  }
  const auto has_run_all = [maps](const auto& worker) { return std::ssize(worker.second) == maps; };
  if (maps < 2 || maps_by_worker.size() < 2) return;
  for (int map = 0; map < maps; ++map) {
    const auto has_run_it = [map](const auto& worker) { return worker.second.contains(map); };
    sim::CountOccasion(mapreduce_rules::kSharesTasks,
                       /*is_done=*/!std::ranges::all_of(maps_by_worker, has_run_it));
  }
  if (!std::ranges::all_of(maps_by_worker, has_run_all)) return;
  const bool is_about_faults = !sim::IsOfLaterStage(mapreduce_rules::kReassignsTasks);
  Fail(is_about_faults ? mapreduce_rules::kReassignsTasks : mapreduce_rules::kSharesTasks,
       "the test saw no task that belongs to one worker",
       {.advice = absl::StrFormat(
            "Each of %d workers has run all %d map tasks, though no worker had failed.",
            maps_by_worker.size(), maps)});
}

void JobCluster::Tick() {
  SleepMillis(20);
  NoticeFaults();
  situations_.Look(*job_, world().now());
  CheckDelays(*job_, world());
  CheckPolling();
}

void JobCluster::CheckPolling() {
  const bool is_counting = !polls_before_.empty();
  const absl::Duration counted = absl::Nanoseconds(world().now() - counted_since_);
  if (!options_.has_good_network || (is_counting && counted < absl::Seconds(1))) return;
  polls_before_.resize(Index(size()));
  counted_since_ = world().now();
  for (sim::NodeId node = 0; node < size(); ++node) {
    const int64_t all = network().sent(node) + job_->machines[Index(node)].reads;
    const int64_t polls = all - std::exchange(polls_before_[Index(node)], all);
    if (!is_counting) continue;
    const int64_t rate = absl::Seconds(polls) / counted;
    if (rate <= mapreduce_rules::kWaitInPeace.count()) continue;
    sim::Failure failure =
        sim::FailureOf(mapreduce_rules::kWaitInPeace,
                       absl::StrFormat("n%d has made %d calls and reads in a second", node, rate));
    failure.diagnosis.servers = {node};
    AddLastCall(*job_, node, &failure.diagnosis);
    sim::FailUnlessExcused(std::move(failure));
  }
}

// ---- Events. ----

void JobCluster::NoticeFaults() {
  for (sim::NodeId node = 0; node < size(); ++node) {
    JobMachine& machine = job_->machines[Index(node)];
    const Power power = !up(node)      ? Power::kCrashed
                        : paused(node) ? Power::kPaused
                                       : Power::kRunning;
    if (machine.power == Power::kNotStarted || machine.power == power) continue;
    machine.power = power;
    machine.has_failed = true;
    situations_.PowerChanged(*job_, node);
  }
}

void JobCluster::HandleOutput(int server, sim::Output& output) {
  if (output.kind != sim::Output::Kind::kEvent) return;
  absl::StatusOr<mapreduce::Request> request = labgob::Decode<mapreduce::Request>(output.bytes);
  if (!request.ok()) FailForBytes(server, "a call of the files, Map or Reduce", request.status());
  NoticeFaults();
  host_.Take(job_.get(), server, *std::move(request));
}

void JobCluster::HandleStep(const JobStep& step) {
  situations_.Observe(*job_, step, world().now());
  picture_.Show(*job_, step);
  if (on_step_) on_step_(step);
  NoticeFaults();
}

void JobCluster::HandleMessage(const labrpc::Call& call) {
  for (const sim::NodeId node : {call.from, call.to}) {
    if (!call.duplicate) job_->machines[Index(node)].last_call = call;
  }
  int& unanswered = job_->machines[Index(call.to)].unanswered;
  if (call.state == labrpc::Call::State::kHandling) ++unanswered;
  if (call.state == labrpc::Call::State::kReplySent) --unanswered;
  const bool is_heard =
      call.state == labrpc::Call::State::kHandling
          ? call.to == kCoordinatorNode
          : call.state == labrpc::Call::State::kReplied && call.from == kCoordinatorNode;
  Attempt* const attempt = job_->machines[Index(std::max(call.from, call.to))].attempt;
  if (is_heard && attempt != nullptr && attempt->has_result()) attempt->is_heard = true;
  situations_.Observe(*job_, call, world().now());
  picture_.Show(call);
  if (on_message_) on_message_(call);
}

std::vector<std::string> JobCluster::DescribeServers() const {
  std::vector<std::string> lines;
  for (sim::NodeId node = 0; job_ != nullptr && node < size(); ++node) {
    const JobMachine& machine = job_->machines[Index(node)];
    const char* const power = machine.power == Power::kNotStarted ? "not started"
                              : up(node)                          ? DescribeLinks(node)
                                                                  : "crashed";
    const auto last = std::find_if(
        job_->attempts.rbegin(), job_->attempts.rend(),
        [node](const Attempt& it) { return it.worker == node && !it.arguments.empty(); });
    lines.push_back(absl::StrFormat(
        "n%d  %-11s  %s%s%s", node, node == kCoordinatorNode ? "coordinator" : "worker", power,
        last == job_->attempts.rend() ? "" : ", last Map() or Reduce(): " + last->task.Name(),
        machine.has_returned ? ", Run() has returned" : ""));
  }
  return lines;
}

}  // namespace tests
