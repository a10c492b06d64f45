// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/diagnosis/wrong_time.h"

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/mapreduce/diagnosis/evidence.h"

namespace tests {

sim::Diagnosis DiagnoseRepetition(const JobState& job, const Attempt& first,
                                  const Attempt& second) {
  constexpr sim::Nanos kAtOnce = 1'000'000'000;
  const sim::Nanos gap = second.began - first.began;
  sim::Diagnosis diagnosis;
  AddAttempts(job, first.task, &diagnosis);
  if (first.worker == second.worker && first.writes == 0 && !first.is_heard) {
    diagnosis.step = "the worker's task: it must call Map once, or Reduce once for each key";
  } else if (first.is_heard) {
    diagnosis.step =
        "the worker's report, and the coordinator's record of it: a finished task must "
        "stay finished. Then the coordinator's choice of a task, with its number and input. Then "
        "the change to the next phase";
  } else if (gap < kAtOnce || !job.checks_final_files) {
    diagnosis.step =
        "the coordinator's choice of a task: it must record each new attempt under the "
        "same lock, and a running task is not free. Then the deadline of an attempt, if it has one";
  } else {
    diagnosis.seen.push_back(
        absl::StrFormat("The attempts are %s apart, and the job's timeout is %s.", shown::Time(gap),
                        absl::FormatDuration(job.workload.shape().timeout)));
    diagnosis.step =
        "the coordinator's timeout: each attempt gets the job's whole timeout, from "
        "the moment when it is given out";
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseEarlyEnd(const JobState& job, sim::NodeId node, int partition) {
  sim::Diagnosis diagnosis;
  AddAttempts(job, {Task::kReduce, partition}, &diagnosis);
  if (job.attempts.empty() && !job.machines[node].last_call.has_value()) {
    diagnosis.step = "Run(): it must wait for the end of the job";
  } else if (!job.HasFault() && job.IsMapped() && job.reduced.empty()) {
    diagnosis.seen.emplace_back(
        "Map has returned for each input, and no worker has called Reduce.");
    diagnosis.step =
        "the coordinator's change from the maps to the reduces, and the worker's execution of a "
        "reduce task; or the condition that ends Run()";
  } else if (node == mapreduce::kCoordinatorNode) {
    diagnosis.step =
        "the coordinator's record of finished tasks: each reduce task needs its own report, after "
        "its last write. Then the list of reduce tasks that it makes after the maps. Then the "
        "worker's execution of that task";
    if (!job.has_good_network || job.HasFault()) {
      diagnosis.step +=
          ". A repeated report, or a late report of a map task, finishes no other task";
    }
  } else {
    diagnosis.step =
        "the end of the worker's Run(), and the coordinator's answer: neither a moment "
        "without a free task nor a call without a reply is the end of the job";
  }
  AddLastCall(job, node, &diagnosis);
  return diagnosis;
}

}  // namespace tests
