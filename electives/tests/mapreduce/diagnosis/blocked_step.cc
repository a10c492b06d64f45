// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/diagnosis/blocked_step.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/waits.h"
#include "tests/mapreduce/diagnosis/evidence.h"
#include "tests/mapreduce/diagnosis/wrong_data.h"
#include "tests/mapreduce/guesses.h"

namespace tests {
namespace {

using mapreduce::kCoordinatorNode;

constexpr sim::Nanos kLongSilence = 2'500'000'000;

bool HasBegun(const JobState& job, Task::Kind kind) {
  return std::ranges::any_of(job.attempts,
                             [kind](const Attempt& it) { return it.task.kind == kind; });
}

bool IsSilent(const JobState& job, sim::NodeId node, sim::Nanos now) {
  const JobMachine& machine = job.machines[node];
  const sim::Nanos last = machine.last_call.has_value() ? machine.last_call->sent_at : 0;
  return now - std::max(last, machine.busy_until) > kLongSilence;
}

// After its return, the fiber of Run() waits for the test, which says nothing about the solution.
void AddOwnWaits(const JobState& job, sim::World& world, sim::NodeId node,
                 sim::Diagnosis* diagnosis) {
  AddWaits(world, node, diagnosis);
  if (!job.machines[node].has_left_run) return;
  const std::string of_run = absl::StrFormat("On n%d, \"Run\"", node);
  std::erase_if(diagnosis->seen, [&](const std::string& it) { return it.starts_with(of_run); });
}

// Tells what the worker does in place of a task.
void AddWorker(const JobState& job, sim::World& world, sim::NodeId worker,
               sim::Diagnosis* diagnosis) {
  AddLastCall(job, worker, diagnosis);
  if (!IsSilent(job, worker, world.now())) return;
  AddOwnWaits(job, world, worker, diagnosis);
  AddOwnWaits(job, world, kCoordinatorNode, diagnosis);
}

std::optional<sim::NodeId> FindRunningWorker(const JobState& job) {
  for (sim::NodeId node = 1; node < std::ssize(job.machines); ++node) {
    if (job.machines[node].power == JobMachine::Power::kRunning) return node;
  }
  return std::nullopt;
}

std::string GuessForTask(const JobState& job, Task task) {
  const std::vector<const Attempt*> attempts = job.AttemptsAt(task);
  if (job.attempts.empty() && !job.HasFault()) return mapreduce_guesses::kNothingYet.Text();
  if (attempts.empty()) return "";
  const Attempt& last = *attempts.back();
  const bool is_running = job.machines[last.worker].power == JobMachine::Power::kRunning;
  return job.IsAlive(last) && is_running ? "" : mapreduce_guesses::kNoTakeOver.Text();
}

// A task that healthy workers finish again and again.
std::optional<Task> FindEndlessTask(const JobState& job, sim::Nanos now) {
  if (job.attempts.empty()) return std::nullopt;
  const Attempt& last = job.attempts.back();
  const sim::Nanos recently = now - 2 * absl::ToInt64Nanoseconds(job.workload.shape().timeout);
  const auto heard = std::ranges::count_if(job.AttemptsAt(last.task), &Attempt::is_heard);
  return last.began > recently && heard >= 3 ? std::optional(last.task) : std::nullopt;
}

std::optional<Task> FindUnfinishedTask(const JobState& job) {
  const bool is_reducing = HasBegun(job, Task::kReduce);
  const std::vector<Task> tasks = job.workload.Tasks();
  const auto open = std::ranges::find_if(tasks, [&](Task task) {
    return task.kind == Task::kMap ? !is_reducing && !MayBeReported(job, task)
                                   : !job.complete.contains(task.number);
  });
  if (open != tasks.end()) return *open;
  if (job.machines[kCoordinatorNode].has_returned) return std::nullopt;
  const auto silent = std::ranges::find_if(tasks, [&job](Task task) {
    return task.kind == Task::kReduce && !job.AttemptsAt(task).empty() && !MayBeReported(job, task);
  });
  return silent != tasks.end() ? std::optional(*silent) : std::nullopt;
}

sim::Diagnosis DiagnoseMissingEnd(const JobState& job, sim::World& world) {
  const sim::NodeId node = job.FindLingering().value_or(kCoordinatorNode);
  sim::Diagnosis diagnosis{.seen = {"All final files are complete."}};
  if (node == kCoordinatorNode) {
    if (const auto worker = FindRunningWorker(job)) AddLastCall(job, *worker, &diagnosis);
    AddWaits(world, node, &diagnosis);
  } else {
    diagnosis.seen.push_back("The coordinator's Run() has returned.");
    AddWorker(job, world, node, &diagnosis);
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseEndlessTask(const JobState& job, Task task) {
  sim::Diagnosis diagnosis;
  diagnosis.step = mapreduce_guesses::kFinishedAgain.Text();
  AddAttempts(job, task, &diagnosis);
  return diagnosis;
}

void AddHandlersWithoutCaller(const JobState& job, sim::Diagnosis* diagnosis) {
  constexpr int kMany = 8;
  const auto busiest = std::ranges::max_element(job.machines, {}, &JobMachine::unanswered);
  if (busiest->unanswered < kMany) return;
  diagnosis->seen.insert(
      diagnosis->seen.begin(),
      absl::StrFormat("n%d has got %d requests, and has not replied while their callers waited.",
                      busiest - job.machines.begin(), busiest->unanswered));
}

}  // namespace

sim::Diagnosis DiagnoseBlockedJob(const JobState& job, sim::World& world) {
  const std::optional<Task> endless = FindEndlessTask(job, world.now());
  const std::optional<Task> task = FindUnfinishedTask(job);
  sim::Diagnosis diagnosis = endless.has_value() ? DiagnoseEndlessTask(job, *endless)
                             : task.has_value()  ? DiagnoseBlockedTask(job, world, *task)
                                                 : DiagnoseMissingEnd(job, world);
  AddHandlersWithoutCaller(job, &diagnosis);
  return diagnosis;
}

sim::Diagnosis DiagnoseBlockedTask(const JobState& job, sim::World& world, Task task) {
  if (task.kind == Task::kReduce && !job.complete.contains(task.number) &&
      !IsOpen(job, task.number)) {
    return DiagnoseOutput(job, task.number);
  }
  const std::vector<const Attempt*> attempts = job.AttemptsAt(task);
  sim::Diagnosis diagnosis{.seen = {"The first blocked task is " + task.Name() + "."},
                           .step = GuessForTask(job, task)};
  AddAttempts(job, task, &diagnosis);
  const std::optional<sim::NodeId> worker = FindRunningWorker(job);
  if (!worker.has_value()) return diagnosis;
  if (std::optional<sim::Diagnosis> read = DiagnoseLastRead(job, *worker)) return *std::move(read);
  AddWorker(job, world, *worker, &diagnosis);
  const std::optional<labrpc::Call>& call = job.machines[*worker].last_call;
  if (!job.has_good_network && IsSilent(job, *worker, world.now()) && call.has_value() &&
      call->from == *worker && call->state != labrpc::Call::State::kReplied &&
      call->state != labrpc::Call::State::kHandling) {
    diagnosis.step = mapreduce_guesses::kNoRetry.Text();
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseIdleWorker(const JobState& job, sim::World& world, sim::NodeId worker,
                                  Task task) {
  if (std::optional<sim::Diagnosis> read = DiagnoseLastRead(job, worker)) return *std::move(read);
  const std::optional<Task> first = FindUnfinishedTask(job);
  if (task.kind == Task::kReduce && first.has_value() && first->kind == Task::kMap) {
    return DiagnoseBlockedTask(job, world, *first);
  }
  sim::Diagnosis diagnosis{.step = GuessForTask(job, task)};
  AddAttempts(job, task, &diagnosis);
  AddWorker(job, world, worker, &diagnosis);
  return diagnosis;
}

}  // namespace tests
