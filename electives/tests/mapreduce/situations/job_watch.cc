// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/situations/job_watch.h"

#include <algorithm>
#include <string>
#include <utility>

#include "tests/mapreduce/situations.h"

namespace tests {
namespace {

namespace seen = mapreduce_situations;
using Power = JobMachine::Power;

constexpr sim::Nanos kSecond = 1'000'000'000;

bool Computes(const JobState& job, const Attempt& attempt) {
  return !attempt.has_result() && job.IsAlive(attempt);
}

// Null if no reduce task has begun.
const Attempt* FirstReduce(const JobState& job) {
  const auto first = std::ranges::find_if(
      job.attempts, [](const Attempt& attempt) { return attempt.task.kind == Task::kReduce; });
  return first != job.attempts.end() ? &*first : nullptr;
}

bool IsInWrite(const JobState& job, const Attempt* attempt) {
  return attempt != nullptr && std::ranges::any_of(job.files, [attempt](const auto& file) {
           return file.second.is_partial && file.second.attempt == attempt;
         });
}

void WatchBegin(const JobState& job, const Attempt& attempt, sim::Nanos now) {
  const bool is_map = attempt.task.kind == Task::kMap;
  const sim::Nanos timeout = absl::ToInt64Nanoseconds(job.workload.shape().timeout);
  const JobMachine& worker = job.machines[attempt.worker];
  bool has_worked = false;
  for (const Attempt& other : job.attempts) {
    if (&other == &attempt) continue;
    const bool is_alike = other.task.kind == attempt.task.kind;
    const bool is_here = other.worker == attempt.worker;
    has_worked = has_worked || is_here;
    (is_map ? seen::kParallelMaps : seen::kParallelReduces)
        .ReachIf(is_alike && !is_here && Computes(job, other));
    seen::kSecondReduce.ReachIf(!is_map && is_alike && is_here);
    seen::kWorksAgain.ReachIf(is_here && other.task == attempt.task && other.life != attempt.life);
  }
  seen::kNewWorker.ReachIf(!has_worked && !worker.has_failed &&
                           worker.booted_at > job.attempts.front().began);
  seen::kManyTasks.ReachIf(!is_map && attempt.task.number >= 10 && job.workload.shape().maps > 10);
  seen::kLongPhase.ReachIf(is_map && attempt.number == 1 && now - job.began > timeout);
  seen::kThirdAttempt.ReachIf(attempt.number == 3);
}

void WatchResult(const JobState& job, const JobStep& step, sim::Nanos now) {
  const Attempt& attempt = *step.attempt;
  if (attempt.task.kind == Task::kMap) {
    seen::kEmptyInput.ReachIf(job.workload.inputs()[attempt.task.number].pairs.empty());
  } else {
    const auto& values = job.workload.keys().at(step.request.name).values;
    for (const auto& [value, map] : values) {
      seen::kEqualValues.ReachIf(values.count(value) > 1);
      seen::kEmptyValue.ReachIf(value.empty());
      seen::kAnyBytes.ReachIf(value.find('\0') != std::string::npos);
    }
  }
  if (!attempt.has_result()) return;
  seen::kNearTimeout.ReachIf(!job.HasFault() && absl::Nanoseconds(now - attempt.began) >
                                                    job.workload.shape().timeout * 4 / 5);
  for (const Attempt& other : job.attempts) {
    seen::kOvertakenTask.ReachIf(other.began < attempt.began && Computes(job, other));
  }
}

void WatchWrite(const JobState& job, const JobStep& step) {
  const std::optional<int> partition = job.workload.PartitionOfFile(TargetOf(step.request));
  seen::kEmptyPartition.ReachIf(step.completes && job.workload.KeysOf(*partition).empty());
  seen::kFinalReplaced.ReachIf(partition.has_value() && !step.completes &&
                               step.request.action == mapreduce::Action::kRename);
  if (step.attempt == nullptr) return;
  seen::kLateMap.ReachIf(step.attempt->task.kind == Task::kMap && FirstReduce(job) != nullptr);
  seen::kWorkAfterEnd.ReachIf(job.machines[mapreduce::kCoordinatorNode].has_returned);
  if (!step.request.has_more) return;
  for (const Attempt* other : job.AttemptsAt(step.attempt->task)) {
    const bool runs = job.IsAlive(*other) && job.machines[other->worker].power == Power::kRunning;
    seen::kTwoWriters.ReachIf(other != step.attempt && runs && IsInWrite(job, other));
  }
}

}  // namespace

void JobWatch::Observe(const JobState& job, const JobStep& step, sim::Nanos now) {
  if (step.kind == JobStep::kBegin) WatchBegin(job, *step.attempt, now);
  if (step.kind == JobStep::kResult) WatchResult(job, step, now);
  if (step.kind == JobStep::kWrite) WatchWrite(job, step);
}

void JobWatch::Observe(const JobState& job, const labrpc::Call& call, sim::Nanos now) {
  using State = labrpc::Call::State;
  if (call.state == State::kHandling && call.to == mapreduce::kCoordinatorNode) {
    seen::kRequestsTogether.ReachIf(std::exchange(last_arrival_, now) == now);
  }
  if (call.duplicate) {
    if (call.state != State::kHandling || job.attempts.empty()) return;
    const Attempt* const reduce = FirstReduce(job);
    const bool is_across = reduce != nullptr && call.sent_at < reduce->began;
    seen::kCopyAcrossPhases.ReachIf(is_across);
    seen::kCopyInPhase.ReachIf(!is_across && call.sent_at < job.attempts.back().began);
    return;
  }
  Caller& caller = callers_[call.from];
  if (call.state == State::kRequestSent && !job.has_good_network) {
    seen::kLostRequest.ReachIf(caller.last == State::kRequestSent);
    seen::kLostReply.ReachIf(caller.last == State::kReplySent);
    seen::kLongSilence.ReachIf(caller.unanswered++ >= 10);
  }
  if (call.state == State::kReplied) caller.unanswered = 0;
  caller.last = call.state;
}

void JobWatch::PowerChanged(const JobState& job, sim::NodeId node) {
  const Power power = job.machines[node].power;
  const Attempt* const attempt = job.machines[node].attempt;
  const bool is_in_write = IsInWrite(job, attempt);
  seen::kPauseInWrite.ReachIf(power == Power::kPaused && is_in_write);
  if (power != Power::kCrashed) return;
  callers_.erase(node);
  const auto running = std::ranges::count(job.machines, Power::kRunning, &JobMachine::power);
  seen::kNoWorker.ReachIf(running == 1 && !job.IsComplete());
  if (attempt == nullptr || attempt->is_heard) return seen::kCrashBetweenTasks.Reach();
  const bool is_map = attempt->task.kind == Task::kMap;
  (is_map ? seen::kCrashInMap : seen::kCrashInReduce).ReachIf(!attempt->has_result());
  seen::kCrashInWrite.ReachIf(is_in_write);
  seen::kLateCrash.ReachIf(is_in_write && is_map && FirstReduce(job) != nullptr);
  const SharedFile* const output = job.Find(mapreduce::OutputName(attempt->task.number));
  seen::kCrashBeforeReport.ReachIf(output != nullptr && output->attempt == attempt);
}

void JobWatch::Look(const JobState& job, sim::Nanos now) {
  const bool has_idle_worker =
      std::any_of(job.machines.begin() + 1, job.machines.end(), [now](const JobMachine& worker) {
        return worker.power == Power::kRunning && now - worker.busy_until > kSecond;
      });
  for (const JobMachine& worker : job.machines) {
    if (!has_idle_worker || worker.attempt == nullptr || !Computes(job, *worker.attempt)) continue;
    (worker.attempt->task.kind == Task::kMap ? seen::kWaitForMap : seen::kWaitForReduce).Reach();
  }
}

}  // namespace tests
