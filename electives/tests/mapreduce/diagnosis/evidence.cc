// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/diagnosis/evidence.h"

#include <algorithm>
#include <numeric>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/harness/plural.h"

namespace tests {
namespace {

std::string FateOf(const JobState& job, const Attempt& attempt) {
  const std::string work =
      !attempt.has_result() ? "It had no result yet"
      : attempt.writes == 0
          ? "It got its result, and had changed no file before this moment"
          : absl::StrFormat("It got its result, and changed files %s", Times(attempt.writes));
  if (attempt.is_heard) return work + ". Then the coordinator heard from this worker.";
  if (!job.IsAlive(attempt)) return work + ". Then the worker crashed.";
  if (job.machines[attempt.worker].power == JobMachine::Power::kPaused) {
    return work + ". Then the worker was paused.";
  }
  return attempt.has_result() ? work + ". The coordinator has not heard from this worker since."
                              : "It has no result yet.";
}

}  // namespace

void AddAttempts(const JobState& job, Task task, sim::Diagnosis* diagnosis) {
  constexpr size_t kMostTold = 3;
  const std::vector<const Attempt*> attempts = job.AttemptsAt(task);
  if (attempts.empty()) {
    const char* const deed = task.kind == Task::kMap ? "called Map"
                             : job.workload.KeysOf(task.number).empty()
                                 ? "made the empty final file"
                                 : "called Reduce";
    diagnosis->seen.push_back(absl::StrFormat("No worker has %s for %s.", deed, task.Name()));
  }
  for (size_t i = attempts.size() - std::min(attempts.size(), kMostTold); i < attempts.size();
       ++i) {
    const Attempt& attempt = *attempts[i];
    diagnosis->seen.push_back(absl::StrFormat("n%d began attempt %d of %s at %s. %s",
                                              attempt.worker, attempt.number, task.Name(),
                                              shown::Time(attempt.began), FateOf(job, attempt)));
  }
}

void AddLastCall(const JobState& job, sim::NodeId node, sim::Diagnosis* diagnosis) {
  const std::optional<labrpc::Call>& call = job.machines[node].last_call;
  if (!call.has_value()) {
    diagnosis->seen.push_back(absl::StrFormat("n%d has made no remote call, and got none.", node));
    return;
  }
  std::string end = "It has no reply.";
  if (call->state == labrpc::Call::State::kReplySent) end = "Its reply has not arrived.";
  if (call->state == labrpc::Call::State::kReplied)
    end = "The reply: " + shown::Fields(call->reply);
  diagnosis->seen.push_back(absl::StrFormat(
      "The last call of n%d to n%d, at %s: %s with %s. %s", call->from, call->to,
      shown::Time(call->sent_at), shown::Name(call->method), shown::Fields(call->args), end));
}

std::vector<sim::NodeId> CoordinatorFirst(const JobState& job) {
  std::vector<sim::NodeId> nodes(job.machines.size());
  std::iota(nodes.begin(), nodes.end(), mapreduce::kCoordinatorNode);
  return nodes;
}

bool MayBeReported(const JobState& job, Task task) {
  return std::ranges::any_of(job.AttemptsAt(task), &Attempt::is_heard);
}

}  // namespace tests
