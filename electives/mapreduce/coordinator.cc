// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/coordinator.h"

#include <algorithm>
#include <utility>

#include "sim/sim.h"

namespace mapreduce {

Coordinator::Coordinator(Job job, std::vector<labrpc::ClientEnd> /*workers*/, Files* /*files*/)
    : job_(std::move(job)), tasks_(job_.inputs.size()) {
  labrpc::Service service("Coordinator");
  service.Handle("Ask", this, &Coordinator::Ask);
  service.Handle("Report", this, &Coordinator::Report);
  labrpc::Serve(service);
}

void Coordinator::Run() {
  sim::MutexLock lock(&mu_);
  while (phase_ != Phase::kOver) job_over_.Wait(&mu_);
}

AskReply Coordinator::Ask(const AskArgs& /*args*/) {
  sim::MutexLock lock(&mu_);
  if (phase_ == Phase::kOver) return {.is_over = true};
  const auto free = std::ranges::find_if(tasks_, IsFree);
  if (free == tasks_.end()) return {};
  return {.task = Assign(static_cast<int>(free - tasks_.begin()))};
}

ReportReply Coordinator::Report(const ReportArgs& args) {
  sim::MutexLock lock(&mu_);
  // [MB] A late report of map 2 must not finish reduce 2.
  if (args.phase != phase_) return {};
  tasks_[args.number].status = Status::kFinished;
  const auto is_finished = [](const TaskState& task) { return task.status == Status::kFinished; };
  if (std::ranges::all_of(tasks_, is_finished)) BeginNextPhase();
  return {};
}

bool Coordinator::IsFree(const TaskState& task) {
  // [MB] The worker may be dead or slow, or the assignment may be lost. Nobody can tell.
  if (task.status == Status::kRunning) return sim::Now() >= task.deadline;
  return task.status == Status::kWaiting;
}

Assignment Coordinator::Assign(int number) {
  tasks_[number].status = Status::kRunning;
  tasks_[number].deadline = sim::Now() + job_.timeout;  // [MB]
  return {.phase = phase_,
          .number = number,
          .input = phase_ == Phase::kMap ? job_.inputs[number] : "",
          .maps = static_cast<int>(job_.inputs.size()),
          .reduces = job_.reduces};
}

void Coordinator::BeginNextPhase() {
  if (phase_ == Phase::kMap) {
    phase_ = Phase::kReduce;
    tasks_.assign(job_.reduces, TaskState());
  } else {
    phase_ = Phase::kOver;
    job_over_.WakeAll();
  }
}

}  // namespace mapreduce
