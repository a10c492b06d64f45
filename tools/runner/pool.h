// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs jobs on a test program in worker mode. Each worker gets one job at a time, because a worker
// repeats and symbolises its failed runs one after the other. A run is retried if it ends in a framework
// fault, or if its worker dies. Only after several attempts does such a fault become the run's verdict.

#ifndef RAFTLAB_RUNNER_POOL_H_
#define RAFTLAB_RUNNER_POOL_H_

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "runner/results/results.h"
#include "runner/system/process.h"
#include "sim/isolation/fair_clock.h"

namespace runner {

struct PoolOptions {
  std::string program;                 // path of the program
  std::vector<std::string> arguments;  // follow the worker's own arguments
  int jobs = 1;
  int attempts = 3;           // per run
  int most_worker_ends = 10;  // the pool gives up after this many
  // The worker ends each hanging run in less than a minute, and examines a failure up to four
  // times. A worker that is silent for longer than this hangs.
  absl::Duration silence = absl::Minutes(5);
  // If set, decides whether to run a job, at the moment when there is room for the job.
  std::function<bool(size_t)> wanted;
  // If set, sees each job with its answer, unless that is a framework fault.
  std::function<void(const Job&, const tests::Answer&)> on_answer;
  // If set, replaces `jobs` by a number that may grow while the pool runs.
  std::function<int()> jobs_now;
  // Jobs that are unfinished at this time get no run.
  absl::Time deadline = absl::InfiniteFuture();
};

class Pool {
 public:
  // Calls `done` once for each run, in the order in which the runs end. Calls `idle` several
  // times a second.
  Pool(PoolOptions options, std::vector<Job> jobs, std::function<void(Run)> done,
       std::function<void()> idle);

  // Returns Ok when every job is done or the deadline has passed, Cancelled after an interrupt, or
  // Internal, with a sentence, if workers keep dying. After an error, some jobs have no run.
  absl::Status Run();

 private:
  struct Worker {
    Child process;
    size_t job = 0;
    sim::FairClock clock;  // since the start of the job
    std::string unsent;
    std::string unread;
  };

  // Hands waiting jobs to idle workers, and starts further workers as needed.
  absl::Status AssignJobs();
  absl::Status Listen();
  // Returns true if the worker has answered. After an error, the worker is lost. The error is half a
  // sentence: "ended with exit code 1".
  absl::StatusOr<bool> ListenTo(Worker* worker);
  absl::Status TakeAnswer(size_t job, const std::string& line);
  absl::Status WorkerEnded(size_t job, const std::string& how);
  // Queues the job again, or gives up and takes the framework fault `run` as its result.
  void Retry(size_t job, runner::Run run);

  const PoolOptions options_;
  std::vector<Job> jobs_;
  const std::function<void(runner::Run)> done_;
  const std::function<void()> idle_;

  std::deque<size_t> waiting_;
  std::list<Worker> busy_;
  std::list<Worker> spare_;
  std::map<size_t, std::vector<std::string>> faults_;  // of each job's attempts so far
  std::map<std::string, sim::Warning> race_texts_;     // by the race's id
  int worker_ends_ = 0;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_POOL_H_
