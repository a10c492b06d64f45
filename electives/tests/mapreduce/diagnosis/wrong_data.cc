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
#include "tests/mapreduce/guesses.h"

namespace tests {
namespace {

namespace guesses = mapreduce_guesses;

const sim::EventMark kLastRequestToCoordinator = {mapreduce::kCoordinatorNode,
                                                  sim::EventMark::On::kRequest};

// A map task that the reduce tasks should have waited for.
std::optional<sim::Diagnosis> FindOpenMap(const JobState& job) {
  for (const Task task : job.workload.Tasks()) {
    if (task.kind != Task::kMap || MayBeReported(job, task)) continue;
    sim::Diagnosis diagnosis{.step = guesses::kEarlyReduce.Text(),
                             .servers = CoordinatorFirst(job),
                             .marks = {kLastRequestToCoordinator}};
    AddAttempts(job, task, &diagnosis);
    return diagnosis;
  }
  return std::nullopt;
}

std::optional<sim::Diagnosis> FindFlaw(const JobState& job, sim::NodeId reader,
                                       const std::string& name, const SharedFile& file) {
  if (!file.is_partial && !file.is_mixed) return std::nullopt;
  sim::Diagnosis diagnosis =
      FindOpenMap(job).value_or(sim::Diagnosis{.step = guesses::kPartialFile.Text()});
  if (file.is_mixed) diagnosis = {.step = guesses::kPartialFile.Text()};
  if (diagnosis.marks.empty()) diagnosis.traced_outputs = {file.traced};
  if (diagnosis.seen.empty() && file.attempt != nullptr) {
    AddAttempts(job, file.attempt->task, &diagnosis);
  }
  diagnosis.seen.insert(
      diagnosis.seen.begin(),
      absl::StrFormat("n%d has read %s. %s", reader, InQuotes(name),
                      file.is_mixed
                          ? "Two attempts have written under this name."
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
    diagnosis.step = guesses::kEarlyReduce.Text();
    diagnosis.servers = CoordinatorFirst(job);
    diagnosis.marks = {kLastRequestToCoordinator};
    AddAttempts(job, task, &diagnosis);
  } else if (value.empty()) {
    diagnosis.step = guesses::kWrongFormat.Text();
  } else if (!read.empty()) {
    diagnosis.seen.push_back(absl::StrFormat("n%d has read it in %s.", worker, InQuotes(read[0])));
    diagnosis.step = guesses::kWrongValues.Text();
  } else if (holder != job.files.end()) {
    diagnosis.seen.push_back(absl::StrFormat("It is in %s now, and n%d has not read it there.",
                                             InQuotes(holder->first), worker));
    diagnosis.step =
        (HasReadFileOf(job.machines[worker], task) && !job.HasFault() ? guesses::kWrongPartition
                                                                      : guesses::kWrongFiles)
            .Text();
  } else {
    diagnosis.seen.push_back("No file has these bytes.");
    AddAttempts(job, task, &diagnosis);
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseRepeatedValue(const JobState& job, sim::NodeId worker,
                                     const std::string& value, int map) {
  const Task task{Task::kMap, map};
  sim::Diagnosis diagnosis{.seen = {absl::StrFormat("The value %s of %s is there too often.",
                                                    InQuotes(value), task.Name())},
                           .step = guesses::kWrongFiles.Text()};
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
  sim::Diagnosis diagnosis{.seen = {mapreduce::OutputName(partition) + " does not exist."}};
  if (!job.workload.KeysOf(partition).empty()) AddAttempts(job, task, &diagnosis);
  return diagnosis;
}

// Returns a diagnosis if the missing file is the fault of its writer.
std::optional<sim::Diagnosis> FindUnstoredFile(const JobState& job, const std::string& name) {
  const auto is_of_worker = [](const auto& file) { return file.second.writer != sim::kJudge; };
  if (std::ranges::none_of(job.files, is_of_worker)) {
    return sim::Diagnosis{.seen = {"The folder has no file that a worker has written."}};
  }
  const auto draft = job.files.upper_bound(name);
  if (draft == job.files.end() || !is_of_worker(*draft) || !draft->first.starts_with(name) ||
      absl::ascii_isdigit(static_cast<unsigned char>(draft->first[name.size()]))) {
    return std::nullopt;
  }
  return sim::Diagnosis{.seen = {"But there is a file " + InQuotes(draft->first) + "."},
                        .step = guesses::kPartialFile.Text()};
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
  if (const auto& collision = job.collision;
      collision.has_value() && job.machines[worker].read.contains(collision->name)) {
    return {.seen = {absl::StrFormat("n%d has read %s, which both %s and %s have written.", worker,
                                     InQuotes(collision->name), collision->first.Name(),
                                     collision->second.Name())},
            .step = guesses::kSharedName.Text(),
            .traced_outputs = collision->traced_outputs};
  }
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
  return FindFlawedRead(job, worker).value_or(sim::Diagnosis{.step = guesses::kWrongFormat.Text()});
}

std::optional<sim::Diagnosis> DiagnoseLastRead(const JobState& job, sim::NodeId node) {
  const JobMachine& machine = job.machines[node];
  const auto last = machine.read.find(machine.last_read);
  if (last == machine.read.end()) return std::nullopt;
  // A program may look whether a final file exists.
  if (job.workload.PartitionOfFile(last->first).has_value()) return std::nullopt;
  if (last->second.has_value()) return FindFlaw(job, node, last->first, *last->second);
  sim::Diagnosis diagnosis;
  if (job.attempts.empty()) {
    diagnosis.seen = {"No worker has called Map."};
  } else if (!last->first.empty()) {
    diagnosis = FindOpenMap(job).value_or(FindUnstoredFile(job, last->first).value_or(diagnosis));
  }
  diagnosis.seen.insert(diagnosis.seen.begin(),
                        absl::StrFormat("n%d has tried to read %s, which did not exist.", node,
                                        InQuotes(last->first)));
  return diagnosis;
}

sim::Diagnosis DiagnoseStop(const JobState& job, sim::NodeId node) {
  if (std::optional<sim::Diagnosis> read = DiagnoseLastRead(job, node)) return *std::move(read);
  const JobMachine& worker = job.machines[node];
  const auto last = worker.read.find(worker.last_read);
  if (last == worker.read.end() || !last->second.has_value() || last->second->attempt == nullptr) {
    return {.servers = {node}};
  }
  const SharedFile& file = *last->second;
  return {.seen = {absl::StrFormat("n%d has last read %s. n%d wrote it for %s: %s", node,
                                   InQuotes(last->first), file.writer, file.attempt->task.Name(),
                                   InQuotes(file.text))}};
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
  diagnosis.step = guesses::kWrongOutput.Text();
  if (const std::optional<int> meant = FindPartitionWith(job, file->text);
      meant.has_value() && *meant != partition) {
    diagnosis.seen.push_back("It has the right lines of " + mapreduce::OutputName(*meant) + ".");
    diagnosis.step.clear();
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
    diagnosis.step = guesses::kWrongPartition.Text();
    return diagnosis;
  }
  const std::vector<std::string> keys = job.workload.KeysOf(partition);
  for (const std::string& key : keys) {
    if (job.reduced.contains(key)) continue;
    diagnosis.seen.push_back("No worker has got a result of Reduce for " + InQuotes(key) + ".");
    diagnosis.step = guesses::kWrongFiles.Text();
    return FindFlawedRead(job, file->writer).value_or(FindOpenMap(job).value_or(diagnosis));
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseFinalFile(const JobState& job, int partition, mapreduce::Action action) {
  const SharedFile* const file = job.Find(mapreduce::OutputName(partition));
  const bool is_renamed = action == mapreduce::Action::kRename;
  const bool is_removed = file == nullptr && (is_renamed || action == mapreduce::Action::kRemove);
  sim::Diagnosis diagnosis{.step = guesses::kPartialOutput.Text()};
  if (is_removed) {
    diagnosis = {.seen = {"A final file must stay. Rename replaces a file by itself."}};
  } else if (!is_renamed) {
    diagnosis.seen = {"The file is written under its final name. A reader would see only a part."};
  } else if (file->is_mixed || file->is_partial) {
    diagnosis.seen = {
        "It was renamed from a file that two attempts have used, or that was not whole."};
  } else {
    diagnosis = DiagnoseOutput(job, partition);
  }
  AddAttempts(job, {Task::kReduce, partition}, &diagnosis);
  return diagnosis;
}

}  // namespace tests
