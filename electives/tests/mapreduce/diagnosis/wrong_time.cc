// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/diagnosis/wrong_time.h"

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/mapreduce/diagnosis/evidence.h"
#include "tests/mapreduce/guesses.h"

namespace tests {

sim::Diagnosis DiagnoseRepetition(const JobState& job, const Attempt& first,
                                  const Attempt& second) {
  constexpr sim::Nanos kAtOnce = 1'000'000'000;
  const sim::Nanos gap = second.began - first.began;
  sim::Diagnosis diagnosis;
  AddAttempts(job, first.task, &diagnosis);
  const bool is_within_one_task =
      first.worker == second.worker && first.writes == 0 && !first.is_heard;
  if (is_within_one_task) return diagnosis;
  diagnosis.servers = CoordinatorFirst(job);
  diagnosis.step =
      (first.is_heard ? mapreduce_guesses::kFinishedAgain : mapreduce_guesses::kRunningAgain)
          .Text();
  if (!first.is_heard && gap >= kAtOnce && job.checks_final_files) {
    diagnosis.seen.push_back(
        absl::StrFormat("The attempts are %s apart, and the job's timeout is %s.", shown::Time(gap),
                        absl::FormatDuration(job.workload.shape().timeout)));
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseEarlyEnd(const JobState& job, sim::NodeId node, int partition) {
  sim::Diagnosis diagnosis;
  AddAttempts(job, {Task::kReduce, partition}, &diagnosis);
  if (!job.HasFault() && job.IsMapped() && job.reduced.empty()) {
    diagnosis.seen.emplace_back(
        "Map has returned for each input, and no worker has called Reduce.");
  } else if (node != mapreduce::kCoordinatorNode) {
    diagnosis.step = mapreduce_guesses::kWorkerLeaves.Text();
  } else if (!job.attempts.empty()) {
    diagnosis.step = mapreduce_guesses::kEarlyEnd.Text();
  }
  diagnosis.servers = {mapreduce::kCoordinatorNode, node};
  AddLastCall(job, node, &diagnosis);
  return diagnosis;
}

}  // namespace tests
