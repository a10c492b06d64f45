// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/job_host.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "tests/harness/plural.h"
#include "tests/mapreduce/job_oracle.h"

namespace tests {
namespace {

using mapreduce::Action;

int64_t CurrentOutput() { return sim::World::Current().traced_outputs().current(); }

// The worker's `attempt` is about to replace the file with this name.
void NoteCollision(JobState* job, const std::string& name, const Attempt* attempt) {
  const SharedFile* const old = job->Find(name);
  const bool replaces_attempt = old != nullptr && old->attempt != nullptr;
  if (job->collision.has_value() || !replaces_attempt || attempt == nullptr) return;
  const bool are_maps = old->attempt->task.kind == Task::kMap && attempt->task.kind == Task::kMap;
  if (are_maps && old->attempt->task != attempt->task)
    job->collision = {name, old->attempt->task, attempt->task, {CurrentOutput(), old->traced}};
}

// Returns false if a Rename or a Remove finds no file.
bool ChangeFiles(JobState* job, sim::NodeId node, const mapreduce::Request& request) {
  if (request.action == Action::kRemove) return job->files.erase(request.name) > 0;
  if (request.action == Action::kRename) {
    auto moved = job->files.extract(request.name);
    if (moved.empty()) return false;
    NoteCollision(job, request.text, moved.mapped().attempt);
    moved.mapped().traced = CurrentOutput();
    job->files[request.text] = std::move(moved.mapped());
    return true;
  }
  const Attempt* const attempt = job->machines[node].attempt;
  if (request.action == Action::kCreate) NoteCollision(job, request.name, attempt);
  const auto [entry, is_new] = job->files.try_emplace(request.name);
  SharedFile& file = entry->second;
  if (request.action == Action::kCreate) {
    file = {.traced = CurrentOutput()};
  } else {
    file.is_mixed |= is_new ? request.action == Action::kExtend : file.attempt != attempt;
    file.text += request.text;
  }
  file.writer = node;
  file.attempt = attempt;
  file.is_partial = request.has_more;
  return true;
}

std::string DescribeChange(const mapreduce::Request& request, bool is_found) {
  const std::string name = InQuotes(request.name);
  const char* const missing = is_found ? "" : ": no such file";
  switch (request.action) {
    case Action::kCreate:
      return absl::StrCat("begins to write ", name, ", which is empty now");
    case Action::kRename:
      return absl::StrCat("renames ", name, " to ", InQuotes(request.text), missing);
    case Action::kRemove:
      return absl::StrCat("removes ", name, missing);
    default:
      return absl::StrFormat("adds %d bytes to %s%s", request.text.size(), name,
                             request.has_more ? "; more will follow" : "");
  }
}

size_t CallsOf(const Workload& workload, Task task) {
  return task.kind == Task::kMap ? 1 : workload.KeysOf(task.number).size();
}

}  // namespace

JobHost::JobHost(sim::World& world, labrpc::Network& network, Observer observer)
    : world_(world),
      network_(network),
      chance_(world.choices("files")),
      observer_(std::move(observer)) {}

void JobHost::Take(JobState* job, sim::NodeId node, mapreduce::Request request) {
  // An open call keeps no bytes that its checks ignore.
  if (request.action != Action::kReduce) request.values = {};
  if (request.action == Action::kReduce) request.text = std::string();
  const Open open{job, node, world_.incarnation(node), std::move(request)};
  ++open.machine().open_calls;
  CheckOpenCalls(*job, node);
  switch (open.request.action) {
    case Action::kRead:
    case Action::kList:
      return Read(open);
    case Action::kCreate:
    case Action::kAppend:
    case Action::kExtend:
    case Action::kRename:
    case Action::kRemove:
      return Change(open);
    case Action::kMap:
    case Action::kReduce:
      return QueueCall(open);
    case Action::kReturn:
      return Return(open);
  }
  sim::Fail(sim::run_rules::kGivenReports,
            absl::StrFormat("n%d sent a request that mapreduce/host.h does not have", node));
}

// ---- Files. ----

void JobHost::Read(const Open& open) {
  const std::string& name = open.request.name;
  JobMachine& machine = open.machine();
  ++machine.reads;
  if (machine.attempt != nullptr && machine.attempt->writes > 0) machine.attempt = nullptr;
  mapreduce::Answer answer;
  if (open.request.action == Action::kList) {
    for (const auto& [other, file] : open.job->files) {
      if (other.starts_with(name)) answer.names.push_back(other);
    }
    Log(open, sim::Topic::kDisk, [&] {
      return absl::StrFormat("lists %s: %s", InQuotes(name), Counted(answer.names.size(), "file"));
    });
  } else {
    const SharedFile* const file = open.job->Find(name);
    if (file != nullptr) answer = {.is_found = true, .text = file->text};
    Log(open, sim::Topic::kDisk, [&] {
      return absl::StrCat("reads ", InQuotes(name), ": ",
                          file ? absl::StrCat(file->text.size(), " bytes") : "no such file");
    });
    constexpr size_t kMostRemembered = 100;
    if (machine.read.size() >= kMostRemembered) machine.read.erase(machine.read.begin());
    machine.last_read = name.substr(0, kMostRemembered);
    machine.read[machine.last_read] = file ? std::optional(*file) : std::nullopt;
  }
  AnswerSoon(open, std::move(answer));
  observer_({.kind = JobStep::kRead, .machine = open.node, .request = open.request});
}

void JobHost::Change(const Open& open) {
  JobState& job = *open.job;
  const bool is_found = job.Find(open.request.name) != nullptr;
  Log(open, sim::Topic::kDisk, [&] { return DescribeChange(open.request, is_found); });
  CheckBeforeChange(job, open.node, open.request);
  const bool has_changed = ChangeFiles(&job, open.node, open.request);
  CheckAfterChange(job, open.node, open.request);
  open.machine().last_read.clear();

  const std::string& name = TargetOf(open.request);
  const std::optional<int> partition = job.workload.PartitionOfFile(name);
  const bool completes = partition.has_value() && IsFinalFileRight(job, *partition) &&
                         job.complete.insert(*partition).second;
  if (completes && std::ssize(job.complete) == job.workload.shape().reduces) {
    job.completed_at = world_.now();
  }
  if (completes && open.node != mapreduce::kCoordinatorNode &&
      job.workload.KeysOf(*partition).empty()) {
    NewAttempt(open, {Task::kReduce, *partition});
  }
  Attempt* const attempt = open.machine().attempt;
  if (attempt != nullptr) {
    ++attempt->writes;
    attempt->is_heard = false;
  }
  AnswerSoon(open, {.is_found = has_changed});
  observer_({JobStep::kWrite, open.node, open.request, attempt, completes});
}

// ---- Map and Reduce. ----

void JobHost::QueueCall(const Open& open) {
  const Task task = CheckCall(*open.job, open.node, open.request);
  const Workload& workload = open.job->workload;
  const sim::Nanos begin = std::max(world_.now(), open.machine().busy_until);
  const sim::Nanos end =
      begin + absl::ToInt64Nanoseconds(workload.TimeOf(task) / CallsOf(workload, task));
  open.machine().busy_until = end;
  At(begin, open, [this, open, task, end] { BeginCall(open, task, end); });
}

void JobHost::BeginCall(const Open& open, Task task, sim::Nanos end) {
  const std::string& argument = open.request.name;
  const auto earlier = std::ranges::find_if(open.job->attempts, [&](const Attempt& attempt) {
    return attempt.task == task && attempt.worker == open.node && attempt.life == open.life &&
           !attempt.arguments.contains(argument);
  });
  const bool is_first = earlier == open.job->attempts.end();
  Attempt* const attempt = is_first ? NewAttempt(open, task) : &*earlier;
  Log(open, sim::Topic::kCmnd, [&] {
    return absl::StrFormat("%s, attempt %d: %s(%s)", task.Name(), attempt->number,
                           task.kind == Task::kMap ? "Map" : "Reduce", InQuotes(argument));
  });
  CheckRepetition(*open.job, *attempt, argument);
  attempt->arguments.insert(argument);
  open.machine().attempt = attempt;
  At(end, open, [this, open, attempt] { EndCall(open, attempt); });
  observer_({is_first ? JobStep::kBegin : JobStep::kCall, open.node, open.request, attempt});
}

void JobHost::EndCall(const Open& open, Attempt* attempt) {
  JobState& job = *open.job;
  mapreduce::Answer answer;
  if (attempt->task.kind == Task::kMap) {
    answer.pairs = job.workload.inputs()[attempt->task.number].pairs;
    job.mapped.emplace(attempt->task.number, world_.now());
  } else {
    answer.text = job.workload.keys().at(open.request.name).result;
    job.reduced.insert(open.request.name);
  }
  Log(open, sim::Topic::kCmnd, [&] {
    return attempt->task.Name() +
           (attempt->task.kind == Task::kMap
                ? absl::StrCat(": Map returns ", Counted(answer.pairs.size(), "pair"))
                : ": Reduce returns " + InQuotes(answer.text));
  });
  if (--attempt->calls_left == 0) open.machine().read.clear();
  AnswerSoon(open, std::move(answer));
  observer_({JobStep::kResult, open.node, open.request, attempt});
}

Attempt* JobHost::NewAttempt(const Open& open, Task task) {
  JobState& job = *open.job;
  job.attempts.push_back({.task = task,
                          .number = 1 + static_cast<int>(job.AttemptsAt(task).size()),
                          .worker = open.node,
                          .life = open.life,
                          .began = world_.now(),
                          .calls_left = CallsOf(job.workload, task)});
  return open.machine().attempt = &job.attempts.back();
}

// ---- All requests. ----

void JobHost::Return(const Open& open) {
  Log(open, sim::Topic::kCmnd, [] { return "Run() returns"; });
  open.machine().has_left_run = true;
  const JobState& job = *open.job;
  const bool is_up_to_last_step = open.node == mapreduce::kCoordinatorNode || job.IsMapped();
  if (job.may_end_early && is_up_to_last_step && !job.IsComplete()) return;
  CheckReturn(*open.job, open.node);
  open.machine().has_returned = true;
  observer_({.kind = JobStep::kReturn, .machine = open.node, .request = open.request});
}

void JobHost::At(sim::Nanos when, const Open& open, std::function<void()> action) {
  world_.At(when, [this, node = open.node, life = open.life, action = std::move(action)] {
    if (world_.up(node) && world_.incarnation(node) == life) action();
  });
}

void JobHost::AnswerSoon(const Open& open, mapreduce::Answer answer) {
  constexpr sim::Nanos kMicrosecond = 1'000;
  const auto micros = 100 + static_cast<sim::Nanos>(chance_.Choose(400, "answer-delay"));
  answer.id = open.request.id;
  At(world_.now() + micros * kMicrosecond, open,
     [this, job = open.job, node = open.node, bytes = labgob::Encode(answer)] {
       --job->machines[node].open_calls;
       network_.Tell(node, mapreduce::kAnswerMethod, bytes);
     });
}

void JobHost::Log(const Open& open, sim::Topic topic, const std::function<std::string()>& text) {
  const mapreduce::Request& request = open.request;
  const auto text_hash = static_cast<int64_t>(sim::HashBytes(request.text));
  world_.trace().Record(world_.now(), open.node, topic,
                        {static_cast<int64_t>(request.action), text_hash}, request.name, text);
}

}  // namespace tests
