// Part of Raftlab, under the MIT License (see LICENSE).
//
// The coordinator of one job. It decides which worker runs which task.

#ifndef RAFTLAB_MAPREDUCE_COORDINATOR_H_
#define RAFTLAB_MAPREDUCE_COORDINATOR_H_

#include <vector>

#include "absl/base/thread_annotations.h"
#include "labrpc/labrpc.h"
#include "mapreduce/files.h"
#include "mapreduce/job.h"
#include "mapreduce/messages.h"
#include "sim/mutex.h"

namespace mapreduce {

class Coordinator {
 public:
  // `workers` has a connection to each worker that may ever start, by its number. You need it only
  // if the coordinator calls the workers. `files` outlives the coordinator.
  // The constructor must not sleep, call another machine or use the files: do that in Run().
  Coordinator(Job job, std::vector<labrpc::ClientEnd> workers, Files* files);
  Coordinator(const Coordinator&) = delete;
  Coordinator& operator=(const Coordinator&) = delete;

  // Called once, on its own fiber. Returns when all final files are complete. The machine stays on
  // afterwards, so handlers and other fibers go on.
  void Run() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // LAB_GUIDE begin
  // Your handlers here (MA): one gives a task to a worker, and one hears that a task is finished.
  // Each request runs on its own fiber.

  // LAB_GUIDE end
  const Job job_;
  const std::vector<labrpc::ClientEnd> workers_;
  Files* const files_;

  sim::Mutex mu_;
  // Your fields here (MA), each with ABSL_GUARDED_BY(mu_).
  // LAB_GUIDE begin
  // You need the state of each task, and a way to tell Run() that the job is over.
  // LAB_GUIDE end
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_COORDINATOR_H_
