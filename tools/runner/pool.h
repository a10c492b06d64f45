// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs jobs on one test program in worker mode, which forks a child for each job and runs several
// at once. A run is retried if it ends in a framework fault, or if the worker dies during the run.
// Only after several attempts does a framework fault become the run's verdict.

#ifndef RAFTLAB_RUNNER_POOL_H_
#define RAFTLAB_RUNNER_POOL_H_

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "runner/results/results.h"
#include "runner/system/process.h"

namespace grading {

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
};

class Pool {
 public:
  // Calls `done` once for each run, in the order in which the runs end. Calls `idle` several
  // times a second.
  Pool(PoolOptions options, std::vector<Job> jobs, std::function<void(Run)> done,
       std::function<void()> idle);

  // Returns Ok when every job is done, Cancelled after an interrupt, or Internal, with a sentence,
  // if the worker keeps dying. After an error, some jobs have no run.
  absl::Status Run();

 private:
  struct Progress {
    int attempts = 0;
    std::vector<std::string> faults;
  };

  absl::Status StartWorker();
  void SendJobs();
  absl::Status Listen();
  absl::Status TakeLines();
  absl::Status TakeLine(const std::string& line);
  // The worker has died or must be killed. `how` is half a sentence ("ended with exit code 1").
  absl::Status WorkerEnded(const std::string& how);
  // Puts the job back into `queue`, or gives up and takes `run` as its result.
  void Retry(size_t job, const std::string& fault, grading::Run run, std::deque<size_t>* queue);

  const PoolOptions options_;
  std::vector<Job> jobs_;
  const std::function<void(grading::Run)> done_;
  const std::function<void()> idle_;

  std::deque<size_t> waiting_;   // not sent yet
  std::deque<size_t> suspects_;  // were running when a worker died; each gets its own worker
  std::set<size_t> under_way_;   // sent, not answered yet
  std::vector<Progress> progress_;
  std::optional<Child> worker_;
  bool alone_ = false;         // this worker runs a single suspect
  bool input_closed_ = false;  // this worker gets no more jobs; retries are for the next one
  std::string unsent_;
  std::string unread_;
  absl::Time last_heard_;
  int worker_ends_ = 0;
};

}  // namespace grading

#endif  // RAFTLAB_RUNNER_POOL_H_
