// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/diagnosis/wrong_data.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "tests/mapreduce/diagnosis/evidence.h"

namespace tests {
namespace {

constexpr char kDraftStep[] =
    "the worker's writing of files: each attempt must write under a name that no other attempt "
    "uses, and only a whole file may get the name that readers use";
constexpr char kFormatStep[] =
    "the format of the intermediate files: a key or a value must come back with the same bytes. "
    "Then the pairs that the map task stores, and the reduce task's arguments for Reduce";
constexpr char kPartitionStep[] =
    "the partition of a key: a map task must call PartitionOf() with the job's number of reduce "
    "tasks. Then the numbers that the coordinator puts into a task, and the names of the files";
constexpr char kCollectStep[] =
    "the worker's reduce task: it must collect all values of each key before it calls Reduce, also "
    "equal ones";

// A map task that the reduce tasks should have waited for.
std::optional<sim::Diagnosis> FindOpenMap(const JobState& job) {
  for (const Task task : job.workload.Tasks()) {
    if (task.kind != Task::kMap || MayBeReported(job, task)) continue;
    sim::Diagnosis diagnosis{
        .step =
            "the coordinator's change from the maps to the reduces: each map task must be "
            "finished, and its worker may report it only after its last write"};
    if (job.AttemptsAt(task).empty()) {
      diagnosis.step =
          "the coordinator's list of map tasks, from its constructor on: each must be finished "
          "before the change from the maps to the reduces. Then the worker's report, and its "
          "execution of a map task";
    }
    AddAttempts(job, task, &diagnosis);
    return diagnosis;
  }
  return std::nullopt;
}

std::optional<sim::Diagnosis> FindFlaw(const JobState& job, sim::NodeId reader,
                                       const std::string& name, const SharedFile& file) {
  if (!file.is_partial && !file.is_mixed) return std::nullopt;
  sim::Diagnosis diagnosis = FindOpenMap(job).value_or(sim::Diagnosis{.step = kDraftStep});
  if (file.is_mixed) diagnosis = {.step = kDraftStep};
  if (diagnosis.seen.empty() && file.attempt != nullptr) {
    AddAttempts(job, file.attempt->task, &diagnosis);
  }
  diagnosis.seen.insert(
      diagnosis.seen.begin(),
      absl::StrFormat("n%d has read %s. %s", reader, InQuotes(name),
                      file.is_mixed
                          ? "Its bytes are not those of one attempt: two attempts used one name."
                          : absl::StrFormat("n%d had written only a part of it.", file.writer)));
  return diagnosis;
}

std::optional<sim::Diagnosis> FindFlawedRead(const JobState& job, sim::NodeId reader) {
  for (const auto& [name, file] : job.machines[reader].read) {
    if (!file.has_value()) continue;
    if (auto diagnosis = FindFlaw(job, reader, name, *file)) return diagnosis;
  }
  return std::nullopt;
}

// The names of the files with this value, among those that the worker has read.
std::vector<std::string> ReadFilesWith(const JobMachine& worker, const std::string& value) {
  std::vector<std::string> names;
  for (const auto& [name, file] : worker.read) {
    if (file.has_value() && absl::StrContains(file->text, value)) names.push_back(name);
  }
  return names;
}

bool HasReadFileOf(const JobMachine& worker, Task task) {
  return std::ranges::any_of(worker.read, [task](const auto& read) {
    const std::optional<SharedFile>& file = read.second;
    return file.has_value() && file->attempt != nullptr && file->attempt->task == task;
  });
}

sim::Diagnosis DiagnoseMissingValue(const JobState& job, sim::NodeId worker,
                                    const std::string& value, int map) {
  const Task task{Task::kMap, map};
  sim::Diagnosis diagnosis{
      .seen = {absl::StrFormat("The value %s of %s is missing.", InQuotes(value), task.Name())}};
  const std::vector<std::string> read = ReadFilesWith(job.machines[worker], value);
  const auto holder = std::ranges::find_if(
      job.files, [&value](const auto& file) { return absl::StrContains(file.second.text, value); });
  if (!MayBeReported(job, task)) {
    diagnosis.step = FindOpenMap(job)->step;
    AddAttempts(job, task, &diagnosis);
  } else if (value.empty()) {
    diagnosis.step = kFormatStep;
  } else if (!read.empty()) {
    diagnosis.seen.push_back(absl::StrFormat("n%d has read it in %s.", worker, InQuotes(read[0])));
    diagnosis.step = kCollectStep;
  } else if (holder != job.files.end()) {
    diagnosis.seen.push_back(absl::StrFormat("It is in %s now, and n%d has not read it there.",
                                             InQuotes(holder->first), worker));
    diagnosis.step = HasReadFileOf(job.machines[worker], task) && !job.HasFault()
                         ? kPartitionStep
                         : "the worker's reduce task: it must read its partition of each map task. "
                           "Then the number of map tasks that the coordinator puts into a task. "
                           "Then the files' names, and the moment of the report";
  } else {
    diagnosis.seen.push_back("No file has these bytes.");
    AddAttempts(job, task, &diagnosis);
    diagnosis.step =
        "the worker's map task: it must store each pair, in a file that no other task replaces or "
        "removes. Then the names of these files, and the writing of a file";
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseRepeatedValue(const JobState& job, sim::NodeId worker,
                                     const std::string& value, int map) {
  const Task task{Task::kMap, map};
  sim::Diagnosis diagnosis{
      .seen = {absl::StrFormat("The value %s of %s is there too often.", InQuotes(value),
                               task.Name())},
      .step =
          "the worker's reduce task: it must take the pairs of exactly one attempt at each map "
          "task, and keep none from an earlier task. Then the map task: it must store each pair "
          "once"};
  for (const std::string& name : ReadFilesWith(job.machines[worker], value)) {
    diagnosis.seen.push_back(absl::StrFormat("n%d has read it in %s.", worker, InQuotes(name)));
  }
  AddAttempts(job, task, &diagnosis);
  return diagnosis;
}

std::vector<std::string> LinesOf(const std::string& text) {
  return absl::StrSplit(text, '\n', absl::SkipEmpty());
}

// The first of these lines that the others lack.
std::optional<std::string> FindOnlyIn(const std::vector<std::string>& these,
                                      const std::vector<std::string>& others) {
  const auto only = std::ranges::find_if(these, [&](const std::string& line) {
    return std::ranges::count(these, line) > std::ranges::count(others, line);
  });
  return only != these.end() ? std::optional(*only) : std::nullopt;
}

std::optional<std::string> FindOtherFinalFile(const JobState& job, const std::string& own,
                                              const std::string& line) {
  for (const auto& [name, file] : job.files) {
    if (name == own || !job.workload.PartitionOfFile(name).has_value()) continue;
    if (std::ranges::count(LinesOf(file.text), line) > 0) return name;
  }
  return std::nullopt;
}

// The partition whose right output is this text. An empty text fits too many.
std::optional<int> FindPartitionWith(const JobState& job, const std::string& text) {
  for (int partition = 0; !text.empty() && partition < job.workload.shape().reduces; ++partition) {
    if (job.workload.Output(partition) == text) return partition;
  }
  return std::nullopt;
}

sim::Diagnosis DiagnoseMissingOutput(const JobState& job, int partition) {
  const Task task{Task::kReduce, partition};
  sim::Diagnosis diagnosis{.seen = {mapreduce::OutputName(partition) + " does not exist."},
                           .step =
                               "the worker's reduce task: it must make the file "
                               "OutputName(partition), also for a partition without keys"};
  if (job.HasFault()) {
    diagnosis.step +=
        ". If it does: the coordinator's record of finished tasks. A repeated or late report "
        "finishes no other task";
  } else if (job.AttemptsAt(task).empty()) {
    diagnosis.step +=
        ". Then the coordinator's list of reduce tasks, and its record of finished tasks";
  } else {
    diagnosis.step += ". Then its writing of a file";
  }
  if (!job.workload.KeysOf(partition).empty()) AddAttempts(job, task, &diagnosis);
  return diagnosis;
}

// Returns a diagnosis if the missing file is the fault of its writer.
std::optional<sim::Diagnosis> FindUnstoredFile(const JobState& job, const std::string& name) {
  const auto is_of_worker = [](const auto& file) { return file.second.writer != sim::kJudge; };
  if (std::ranges::none_of(job.files, is_of_worker)) {
    return sim::Diagnosis{.seen = {"The folder has no file that a worker has written."},
                          .step =
                              "the worker's map task, and its writing of a file. Then the numbers "
                              "that the coordinator puts into a task"};
  }
  const auto draft = job.files.upper_bound(name);
  if (draft == job.files.end() || !is_of_worker(*draft) || !draft->first.starts_with(name) ||
      absl::ascii_isdigit(static_cast<unsigned char>(draft->first[name.size()]))) {
    return std::nullopt;
  }
  return sim::Diagnosis{.seen = {"But there is a file " + InQuotes(draft->first) + "."},
                        .step = "the worker's writing of a file: a draft must get its final name"};
}

}  // namespace

bool IsOpen(const JobState& job, int partition) {
  const SharedFile* const file = job.Find(mapreduce::OutputName(partition));
  const Task task{Task::kReduce, partition};
  if (file != nullptr) return file->is_partial;
  // If all other partitions are complete, a partition without keys is forgotten and not late.
  if (job.workload.KeysOf(partition).empty()) {
    return std::ranges::any_of(job.workload.keys(), [&job](const auto& key) {
      return !job.complete.contains(key.second.partition);
    });
  }
  return !MayBeReported(job, task);
}

sim::Diagnosis DiagnoseValues(const JobState& job, sim::NodeId worker,
                              const mapreduce::Request& request) {
  if (auto flaw = FindFlawedRead(job, worker)) return *std::move(flaw);
  const auto& right = job.workload.keys().at(request.name).values;
  for (const std::string& value : request.values) {
    if (right.contains(value)) continue;
    sim::Diagnosis diagnosis = DiagnoseUnknownBytes(job, worker);
    diagnosis.seen = {"Map has not returned the value " + InQuotes(value) + " for this key."};
    return diagnosis;
  }
  for (const auto& [value, map] : right) {
    const auto found = static_cast<size_t>(std::ranges::count(request.values, value));
    if (found < right.count(value)) return DiagnoseMissingValue(job, worker, value, map);
    if (found > right.count(value)) return DiagnoseRepeatedValue(job, worker, value, map);
  }
  return {};
}

sim::Diagnosis DiagnoseUnknownBytes(const JobState& job, sim::NodeId worker) {
  return FindFlawedRead(job, worker).value_or(sim::Diagnosis{.step = kFormatStep});
}

std::optional<sim::Diagnosis> DiagnoseLastRead(const JobState& job, sim::NodeId node) {
  const JobMachine& machine = job.machines[node];
  const auto last = machine.read.find(machine.last_read);
  if (last == machine.read.end()) return std::nullopt;
  // A program may look whether a final file exists.
  if (job.workload.PartitionOfFile(last->first).has_value()) return std::nullopt;
  if (last->second.has_value()) return FindFlaw(job, node, last->first, *last->second);
  sim::Diagnosis diagnosis{
      .step =
          "the names of the files that a map task writes and a reduce task reads, also for a "
          "partition without pairs. Then the numbers that the coordinator puts into a task"};
  if (job.HasFault()) diagnosis.step += ". A late worker needs its files, too";
  if (job.attempts.empty()) {
    diagnosis = {.seen = {"No worker has called Map."},
                 .step =
                     "the first task that the coordinator makes: it must be a map task, with the "
                     "name of its input. Then the worker's execution of that task"};
  } else if (last->first.empty()) {
    diagnosis.step =
        "the task that the coordinator makes: its phase and its input. Then the worker's choice "
        "between a map task and a reduce task";
  } else {
    diagnosis = FindOpenMap(job).value_or(FindUnstoredFile(job, last->first).value_or(diagnosis));
  }
  diagnosis.seen.insert(diagnosis.seen.begin(),
                        absl::StrFormat("n%d has tried to read %s, which did not exist.", node,
                                        InQuotes(last->first)));
  return diagnosis;
}

sim::Diagnosis DiagnoseStop(const JobState& job, sim::NodeId node) {
  if (std::optional<sim::Diagnosis> read = DiagnoseLastRead(job, node)) return *std::move(read);
  if (node == mapreduce::kCoordinatorNode) {
    return {.step =
                "the code that has crashed. Then the list of tasks that the coordinator makes for "
                "each phase, also in its constructor. Then the arguments that the worker sends"};
  }
  const JobMachine& worker = job.machines[node];
  const auto last = worker.read.find(worker.last_read);
  if (last == worker.read.end() || !last->second.has_value() || last->second->attempt == nullptr) {
    return {.step =
                "the code that has crashed. Then the fields that the coordinator puts into a task"};
  }
  const SharedFile& file = *last->second;
  return {.seen = {absl::StrFormat("n%d has last read %s. n%d wrote it for %s: %s", node,
                                   InQuotes(last->first), file.writer, file.attempt->task.Name(),
                                   InQuotes(file.text))},
          .step =
              "the code that has crashed, and the reading of a file. If they are right: the bytes "
              "that the worker's map task stores, and its writing of a file"};
}

sim::Diagnosis DiagnoseOutput(const JobState& job, int partition) {
  const std::string name = mapreduce::OutputName(partition);
  const SharedFile* const file = job.Find(name);
  if (file == nullptr) return DiagnoseMissingOutput(job, partition);
  sim::Diagnosis diagnosis;
  const std::vector<std::string> lines = LinesOf(file->text);
  const std::vector<std::string> right = LinesOf(job.workload.Output(partition));
  const std::optional<std::string> missing = FindOnlyIn(right, lines);
  const std::optional<std::string> extra = FindOnlyIn(lines, right);
  if (missing.has_value())
    diagnosis.seen.push_back("It lacks the line " + InQuotes(*missing) + ".");
  if (extra.has_value())
    diagnosis.seen.push_back("It has the extra line " + InQuotes(*extra) + ".");
  diagnosis.step =
      "the worker's reduce task: the lines that it makes from the results of Reduce. Then its "
      "writing of a file";
  if (const std::optional<int> meant = FindPartitionWith(job, file->text);
      meant.has_value() && *meant != partition) {
    diagnosis.seen.push_back("It has the right lines of " + mapreduce::OutputName(*meant) + ".");
    diagnosis.step =
        "the name of the final file in the worker's reduce task. Then the names of the "
        "intermediate files, and the map task's choice of a partition";
    return diagnosis;
  }
  if (!missing.has_value() && !extra.has_value()) {
    diagnosis.seen.push_back(lines == right
                                 ? "Its lines are right, but each needs exactly one line break."
                                 : "Its lines are right, but their order is wrong.");
  }
  if (const auto other =
          missing.has_value() ? FindOtherFinalFile(job, name, *missing) : std::nullopt) {
    diagnosis.seen.push_back("The missing line is in " + InQuotes(*other) + ".");
    diagnosis.step = kPartitionStep;
    return diagnosis;
  }
  const std::vector<std::string> keys = job.workload.KeysOf(partition);
  for (const std::string& key : keys) {
    if (job.reduced.contains(key)) continue;
    diagnosis.seen.push_back("No worker has got a result of Reduce for " + InQuotes(key) + ".");
    diagnosis.step =
        "the worker's reduce task: it must read the pairs of each map task, and reduce each key. "
        "Then the map task: it must store each pair, and divide the pairs by PartitionOf()";
    return FindFlawedRead(job, file->writer).value_or(FindOpenMap(job).value_or(diagnosis));
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseFinalFile(const JobState& job, int partition, mapreduce::Action action) {
  const SharedFile* const file = job.Find(mapreduce::OutputName(partition));
  const bool is_renamed = action == mapreduce::Action::kRename;
  const bool is_removed = file == nullptr && (is_renamed || action == mapreduce::Action::kRemove);
  sim::Diagnosis diagnosis{.step = kDraftStep};
  if (is_removed) {
    diagnosis.step =
        "the removal of files: a final file must stay. Rename replaces a file by itself";
  } else if (!is_renamed) {
    diagnosis.seen = {"The file is written under its final name. A reader would see only a part."};
  } else if (file->is_mixed || file->is_partial) {
    diagnosis.seen = {
        "It was renamed from a file that two attempts have used, or that was not whole."};
  } else {
    diagnosis = DiagnoseOutput(job, partition);
    if (job.HasFault())
      diagnosis.step =
          "the reduce task of a late worker: if its intermediate files are gone or "
          "different, it must not replace the final file";
  }
  AddAttempts(job, {Task::kReduce, partition}, &diagnosis);
  return diagnosis;
}

}  // namespace tests
