// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/task_picture.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "viewer/facts.h"

namespace tests {
namespace {

using mapreduce::kCoordinatorNode;

constexpr viewer::Table kTaskBoxes{
    "Tasks", viewer::Form::kBoxes,
    "m is a map task, and r is a reduce task. A box is filled when Map has returned, or when the "
    "final file is complete. The judge cannot see the coordinator's own record."};
constexpr viewer::Table kAttemptBars{
    "Attempts", viewer::Form::kBars,
    "A worker runs a task, from its first call of Map or Reduce to its last write. All attempts at "
    "a task have one colour."};
constexpr viewer::Table kFinalPins{"Final files", viewer::Form::kPins,
                                   "A final file is complete for the first time."};
constexpr viewer::Table kFileRows{"Files", viewer::Form::kRows, "The shared files."};

int64_t ColourOf(const JobState& job, Task task) {
  return 1 + task.number + (task.kind == Task::kMap ? 0 : job.workload.shape().maps);
}

void SetBox(viewer::Recording& recording, const JobState& job, sim::NodeId node, Task task,
            const std::string& text, bool is_filled) {
  viewer::Facts(recording, node)
      .Set(kTaskBoxes, task.Name(),
           {.label = absl::StrCat(task.kind == Task::kMap ? "m" : "r", task.number),
            .text = task.Name() + ": " + text,
            .colour = ColourOf(job, task),
            .is_firm = is_filled});
}

void ShowFile(viewer::Recording& recording, const JobState& job, const std::string& name) {
  viewer::Facts facts(recording, viewer::kService);
  const std::string label = shown::Name(name);
  const SharedFile* const file = job.Find(name);
  if (file == nullptr) return facts.End(kFileRows, label);
  facts.Set(
      kFileRows, label,
      {.label = label,
       .text = absl::StrCat(file->text.size(), " bytes",
                            file->writer == sim::kJudge ? "" : absl::StrCat(" of n", file->writer),
                            file->is_partial ? ", not whole" : ""),
       .is_firm = job.workload.PartitionOfFile(name).has_value()});
}

void ShowFinalFile(viewer::Recording& recording, const JobState& job, const JobStep& step) {
  const std::string& name = TargetOf(step.request);
  const Task task{Task::kReduce, *job.workload.PartitionOfFile(name)};
  recording.Changed(step.machine, viewer::Change::kOperation, "completes the final file " + name);
  viewer::Facts(recording, step.machine)
      .Set(kFinalPins, name, {.label = name, .colour = ColourOf(job, task)});
  for (const sim::NodeId node : {kCoordinatorNode, step.machine}) {
    SetBox(recording, job, node, task, name + " is complete", true);
  }
}

}  // namespace

void TaskPicture::Begin(const JobState& job) {
  drawn_until_.clear();
  last_exchanges_.clear();
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  for (const viewer::Table* table : {&kTaskBoxes, &kAttemptBars, &kFinalPins, &kFileRows}) {
    viewer::AddTable(*recording, *table);
  }
  for (const Task task : job.workload.Tasks()) {
    SetBox(*recording, job, kCoordinatorNode, task, "not begun", false);
  }
  for (const auto& [name, file] : job.files) ShowFile(*recording, job, name);
}

void TaskPicture::End(const JobState& job) {
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  for (const auto& [name, file] : job.files) {
    viewer::Facts(*recording, viewer::kService).End(kFileRows, shown::Name(name));
  }
  for (sim::NodeId node = 0; node < std::ssize(job.machines); ++node) recording->Add("empty", node);
}

void TaskPicture::Show(const JobState& job, const JobStep& step) {
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  if (step.kind == JobStep::kReturn) {
    recording->Changed(step.machine, viewer::Change::kOperation, "returns from Run()");
  }
  if (step.attempt != nullptr) ShowAttempt(*recording, job, step);
  if (step.kind != JobStep::kWrite) return;
  ShowFile(*recording, job, step.request.name);
  if (step.request.action == mapreduce::Action::kRename)
    ShowFile(*recording, job, step.request.text);
  if (step.completes) ShowFinalFile(*recording, job, step);
}

void TaskPicture::ShowAttempt(viewer::Recording& recording, const JobState& job,
                              const JobStep& step) {
  const Attempt& attempt = *step.attempt;
  const Task task = attempt.task;
  const std::string label =
      task.Name() + (attempt.number == 1 ? "" : absl::StrCat(", attempt ", attempt.number));
  const std::string key = absl::StrCat(task.Name(), " ", attempt.number);
  // The end of an attempt is known only afterwards, so each step makes its bar longer.
  const auto until = drawn_until_.try_emplace(&attempt, recording.last_line()).first;
  viewer::Facts(recording, attempt.worker, std::exchange(until->second, recording.last_line()))
      .Set(kAttemptBars, key, {.label = label, .colour = ColourOf(job, task), .is_firm = true});
  const bool computes = step.kind == JobStep::kBegin || step.kind == JobStep::kCall;
  if (!computes) viewer::Facts(recording, attempt.worker).End(kAttemptBars, key);

  const bool has_result = step.kind == JobStep::kResult && attempt.has_result();
  if (step.kind != JobStep::kBegin && !has_result) return;
  recording.Changed(attempt.worker,
                    has_result ? viewer::Change::kReturned : viewer::Change::kOperation,
                    (has_result ? "has the result of " : "begins ") + label);
  const std::string text = absl::StrFormat("attempt %d on n%d %s", attempt.number, attempt.worker,
                                           has_result ? "has its result" : "has begun");
  const bool is_map = task.kind == Task::kMap;
  SetBox(recording, job, attempt.worker, task, text, is_map && has_result);
  SetBox(recording, job, kCoordinatorNode, task, text,
         is_map ? job.mapped.contains(task.number) : job.complete.contains(task.number));
}

void TaskPicture::Show(const labrpc::Call& call) {
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  if (call.state == labrpc::Call::State::kRequestSent) {
    recording->Add("words", call.id, 0, shown::Name(call.method.substr(call.method.find('.') + 1)));
  }
  if (call.state != labrpc::Call::State::kReplySent) return;
  recording->Add("words", call.id, 0, "");
  const std::string exchange = call.method + call.args + call.reply;
  if (std::exchange(last_exchanges_[{call.from, call.to}], exchange) == exchange) {
    recording->Request(call.id, "repeat", 0);
  }
}

}  // namespace tests
