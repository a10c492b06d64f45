// Part of Raftlab, under the MIT License (see LICENSE).
//
// Hands out the tasks of one job: first all maps, then all reduces. It knows tasks, and no workers.
// [MB] A task without a report is free again after the timeout. Its first worker may still be alive,
// so the report of any attempt finishes the task.

#ifndef RAFTLAB_MAPREDUCE_COORDINATOR_H_
#define RAFTLAB_MAPREDUCE_COORDINATOR_H_

#include <cstdint>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "mapreduce/files.h"
#include "mapreduce/job.h"
#include "mapreduce/messages.h"
#include "sim/mutex.h"

namespace mapreduce {

class Coordinator {
 public:
  Coordinator(Job job, std::vector<labrpc::ClientEnd> workers, Files* files);
  Coordinator(const Coordinator&) = delete;
  Coordinator& operator=(const Coordinator&) = delete;

  // Returns when all final files are complete. The handlers go on answering.
  void Run() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  enum class Status : uint8_t { kWaiting, kRunning, kFinished };
  struct TaskState {
    Status status = Status::kWaiting;
    absl::Time deadline;  // [MB]
  };

  AskReply Ask(const AskArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  ReportReply Report(const ReportArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  static bool IsFree(const TaskState& task);
  Assignment Assign(int number) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void BeginNextPhase() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const Job job_;

  sim::Mutex mu_;
  sim::CondVar job_over_;
  Phase phase_ ABSL_GUARDED_BY(mu_) = Phase::kMap;
  std::vector<TaskState> tasks_ ABSL_GUARDED_BY(mu_);  // of this phase
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_COORDINATOR_H_
