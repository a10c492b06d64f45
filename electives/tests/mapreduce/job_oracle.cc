// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/job_oracle.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "tests/cluster/shown.h"
#include "tests/mapreduce/diagnosis/blocked_step.h"
#include "tests/mapreduce/diagnosis/wrong_data.h"
#include "tests/mapreduce/diagnosis/wrong_time.h"
#include "tests/mapreduce/guesses.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

using mapreduce::Action;
using mapreduce::OutputName;

[[noreturn]] void Break(const sim::Rule& rule, std::string message, sim::Diagnosis diagnosis = {},
                        sim::Explanation explanation = {}) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis = std::move(diagnosis);
  sim::Fail(std::move(failure));
}

// An excused rule may be broken in each step, so the diagnosis is made only for a failure.
void BreakUnlessExcused(const sim::Rule& rule, std::string message,
                        absl::FunctionRef<sim::Diagnosis()> diagnose) {
  if (!sim::Excuse(rule, message)) Break(rule, std::move(message), diagnose());
}

// A program that knows the seed could know the right output, too.
void CheckWorkFor(const JobState& job, int partition) {
  for (const std::string& key : job.workload.KeysOf(partition)) {
    if (job.reduced.contains(key)) continue;
    Break(mapreduce_rules::kWork,
          absl::StrFormat("%s has a result for the key %s, but Reduce has not returned one",
                          OutputName(partition), InQuotes(key)));
  }
}

void CheckFinalFile(const JobState& job, sim::NodeId node, int partition, Action action) {
  if (IsFinalFileRight(job, partition)) return CheckWorkFor(job, partition);
  const SharedFile* const file = job.Find(OutputName(partition));
  const bool was_complete = job.complete.contains(partition);
  if (file == nullptr && !was_complete) return;
  if (!job.checks_final_files && !job.HasAnyReturned()) return;
  const bool is_whole = action == Action::kRename && file && !file->is_partial && !file->is_mixed;
  if (is_whole && !was_complete) FailForOutput(job, partition);
  const char* const deed = file == nullptr ? "removed" : was_complete ? "changed" : "made";
  BreakUnlessExcused(
      job.checks_final_files ? mapreduce_rules::kFinal : mapreduce_rules::kNoEarlyEnd,
      absl::StrFormat("n%d has %s the final file %s, %s", node, deed, OutputName(partition),
                      was_complete ? "which was complete" : "and it is not complete"),
      [&] { return DiagnoseFinalFile(job, partition, action); });
}

Task CheckMap(const JobState& job, sim::NodeId node, const mapreduce::Request& request) {
  const std::optional<int> map = job.workload.MapOf(request.name);
  if (map.has_value() && job.workload.inputs()[*map].contents == request.text) {
    return {Task::kMap, *map};
  }
  Break(mapreduce_rules::kMapInput,
        absl::StrFormat(
            "n%d calls Map(%s, %s), but %s", node, InQuotes(request.name), InQuotes(request.text),
            map.has_value() ? "this file has other contents" : "that is not an input file"),
        {.step = mapreduce_guesses::kWrongInput.Text()});
}

Task CheckReduce(const JobState& job, sim::NodeId node, const mapreduce::Request& request) {
  const auto key = job.workload.keys().find(request.name);
  if (key == job.workload.keys().end()) {
    Break(mapreduce_rules::kAllValues,
          absl::StrFormat("n%d calls Reduce for the key %s, which Map has never returned", node,
                          InQuotes(request.name)),
          DiagnoseUnknownBytes(job, node));
  }
  std::vector<std::string> right;
  for (const auto& [value, map] : key->second.values) right.push_back(value);
  if (!std::ranges::is_permutation(request.values, right)) {
    Break(mapreduce_rules::kAllValues,
          absl::StrFormat("n%d calls Reduce for the key %s with wrong values", node,
                          InQuotes(request.name)),
          DiagnoseValues(job, node, request),
          {.advice = absl::StrFormat("It passed %d, and the map tasks produce %d.",
                                     request.values.size(), right.size())});
  }
  for (const auto& [value, map] : key->second.values) {
    if (job.mapped.contains(map)) continue;
    Break(mapreduce_rules::kWork,
          absl::StrFormat("n%d calls Reduce with a value of map %d, whose Map has not returned",
                          node, map));
  }
  return {Task::kReduce, key->second.partition};
}

// The first task that could begin and has not, and the time since which it could.
std::optional<std::pair<Task, sim::Nanos>> FindWaitingTask(const JobState& job) {
  sim::Nanos all_mapped = job.began;
  for (const auto& [map, time] : job.mapped) all_mapped = std::max(all_mapped, time);
  std::optional<std::pair<Task, sim::Nanos>> first;
  for (const Task task : job.workload.Tasks()) {
    // A partition without keys needs no call of Reduce, so a worker at such a task would seem idle.
    if (task.kind == Task::kReduce && job.workload.KeysOf(task.number).empty()) return std::nullopt;
    if (first.has_value() || !job.AttemptsAt(task).empty()) continue;
    if (task.kind == Task::kMap) return std::pair(task, job.began);
    if (job.IsMapped()) first = {task, all_mapped};
  }
  return first;
}

}  // namespace

bool IsFinalFileRight(const JobState& job, int partition) {
  const SharedFile* const file = job.Find(OutputName(partition));
  return file != nullptr && file->text == job.workload.Output(partition);
}

void FailForOutput(const JobState& job, int partition) {
  const std::string name = OutputName(partition);
  if (job.Find(name) == nullptr)
    Break(mapreduce_rules::kOutput, absl::StrFormat("the final file %s does not exist", name));
  Break(mapreduce_rules::kOutput,
        absl::StrFormat("the final file %s differs from the output of a sequential run", name),
        DiagnoseOutput(job, partition));
}

void CheckOpenCalls(const JobState& job, sim::NodeId node) {
  if (job.machines[node].open_calls <= mapreduce_rules::kOpenCalls.count()) return;
  Break(mapreduce_rules::kOpenCalls,
        absl::StrFormat("n%d has %d file, Map and Reduce calls in progress", node,
                        job.machines[node].open_calls));
}

void CheckBeforeChange(const JobState& job, sim::NodeId node, const mapreduce::Request& request) {
  sim::World::Current().evidence().traced_outputs.Reword(
      request.action == Action::kRename ? "renames a file to " + InQuotes(request.text)
                                        : "changes the file " + InQuotes(request.name));
  for (const std::string& name : {request.name, TargetOf(request)}) {
    if (job.workload.MapOf(name).has_value()) {
      Break(mapreduce_rules::kInputsStay,
            absl::StrFormat("n%d changes the input file %s", node, InQuotes(name)));
    }
    if (name.empty() || std::ssize(name) > mapreduce_rules::kFileLimits.count(2)) {
      Break(mapreduce_rules::kFileLimits,
            absl::StrFormat("n%d uses a name of %d bytes: %s", node, name.size(), InQuotes(name)));
    }
  }
  // Append creates a missing file before it adds the first piece.
  const std::optional<int> partition = job.workload.PartitionOfFile(request.name);
  const bool adds = request.action == Action::kAppend || request.action == Action::kExtend;
  if (adds && job.checks_final_files && partition.has_value() && !request.text.empty() &&
      job.Find(request.name) == nullptr) {
    BreakUnlessExcused(mapreduce_rules::kFinal,
                       absl::StrFormat("n%d has made the final file %s, and it is not complete",
                                       node, request.name),
                       [&] { return DiagnoseFinalFile(job, *partition, request.action); });
  }
}

void CheckAfterChange(const JobState& job, sim::NodeId node, const mapreduce::Request& request) {
  if (std::ssize(job.files) > mapreduce_rules::kFileLimits.count()) {
    Break(mapreduce_rules::kFileLimits, absl::StrFormat("n%d raised the file count to %d: %s", node,
                                                        job.files.size(), InQuotes(request.name)));
  }
  const SharedFile* const file = job.Find(request.name);
  if (file != nullptr && std::ssize(file->text) > (mapreduce_rules::kFileLimits.count(1) << 10)) {
    Break(mapreduce_rules::kFileLimits, absl::StrFormat("n%d has made %s %d bytes long", node,
                                                        InQuotes(request.name), file->text.size()));
  }
  for (const std::string& name : {request.name, TargetOf(request)}) {
    const std::optional<int> partition = job.workload.PartitionOfFile(name);
    if (partition.has_value()) CheckFinalFile(job, node, *partition, request.action);
  }
}

Task CheckCall(const JobState& job, sim::NodeId node, const mapreduce::Request& request) {
  sim::World::Current().evidence().traced_outputs.Reword(
      request.action == Action::kMap ? "calls Map()" : "calls Reduce()");
  if (node == mapreduce::kCoordinatorNode) {
    Break(mapreduce_rules::kWork, "the coordinator calls Map or Reduce");
  }
  return request.action == Action::kMap ? CheckMap(job, node, request)
                                        : CheckReduce(job, node, request);
}

void CheckRepetition(const JobState& job, const Attempt& attempt, const std::string& argument) {
  if (!job.has_good_network || job.machines[attempt.worker].has_failed) return;
  for (const Attempt* earlier : job.AttemptsAt(attempt.task)) {
    if (job.machines[earlier->worker].has_failed || !earlier->arguments.contains(argument))
      continue;
    // kKeepWork includes kOnce. Stage MB uses only the former, so that a repetition costs once.
    const bool is_about_faults = job.HasFault() || sim::IsOfThisStage(mapreduce_rules::kKeepWork);
    BreakUnlessExcused(
        is_about_faults ? mapreduce_rules::kKeepWork : mapreduce_rules::kOnce,
        absl::StrFormat("n%d runs %s again, although n%d has begun it at %s and has had no fault",
                        attempt.worker, attempt.task.Name(), earlier->worker,
                        shown::Time(earlier->began)),
        [&] { return DiagnoseRepetition(job, *earlier, attempt); });
  }
}

void CheckReturn(const JobState& job, sim::NodeId node) {
  std::vector<int> wrong;
  for (int partition = 0; partition < job.workload.shape().reduces; ++partition) {
    if (!IsFinalFileRight(job, partition)) wrong.push_back(partition);
  }
  for (const int partition : wrong) {
    if (!IsOpen(job, partition)) continue;
    Break(mapreduce_rules::kNoEarlyEnd,
          absl::StrFormat("Run() has returned on %s, but the final file %s %s",
                          node == mapreduce::kCoordinatorNode
                              ? "the coordinator"
                              : absl::StrFormat("the worker n%d", node),
                          OutputName(partition),
                          job.Find(OutputName(partition)) ? "is not complete" : "does not exist"),
          DiagnoseEarlyEnd(job, node, partition));
  }
  if (!wrong.empty()) FailForOutput(job, wrong.front());
  for (int map = 0; map < job.workload.shape().maps; ++map) {
    if (job.mapped.contains(map)) continue;
    Break(mapreduce_rules::kWork,
          absl::StrFormat("Run() has returned on n%d, but Map has not returned for the file %s",
                          node, job.workload.inputs()[map].name));
  }
}

void CheckDelays(const JobState& job, sim::World& world) {
  if (job.HasFault()) return;
  const auto since = [&world](sim::Nanos moment) {
    return absl::Nanoseconds(world.now() - moment);
  };
  if (job.IsComplete() && !job.IsOver() && since(job.completed_at) > mapreduce_rules::kEnd.time()) {
    BreakUnlessExcused(
        mapreduce_rules::kEnd,
        absl::StrFormat("all final files have been complete for %s, but Run() has not returned on "
                        "n%d",
                        mapreduce_rules::kEnd.Shown(), *job.FindLingering()),
        [&] { return DiagnoseBlockedJob(job, world); });
  }
  for (sim::NodeId node = 1; node < std::ssize(job.machines); ++node) {
    const JobMachine& worker = job.machines[node];
    if (worker.power != JobMachine::Power::kRunning) continue;
    if (since(worker.busy_until) <= mapreduce_rules::kParallel.time()) continue;
    const auto waiting = FindWaitingTask(job);
    if (!waiting.has_value() || since(waiting->second) <= mapreduce_rules::kParallel.time()) return;
    Break(mapreduce_rules::kParallel,
          absl::StrFormat("the worker n%d has been idle for %s, while %s could begin", node,
                          mapreduce_rules::kParallel.Shown(), waiting->first.Name()),
          DiagnoseIdleWorker(job, world, node, waiting->first));
  }
}

}  // namespace tests
