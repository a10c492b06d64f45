// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab M as a test sees it: the coordinator on n0, the workers on the other machines, and their
// shared files. A test may run several jobs, one after the other. The oracles check each of them.
//
//   JobCluster cluster(world, {.workers = 3});
//   cluster.Begin(Workload(world, {.maps = 8, .reduces = 10}));
//   cluster.AwaitEnd();

#ifndef RAFTLAB_TESTS_MAPREDUCE_JOB_CLUSTER_H_
#define RAFTLAB_TESTS_MAPREDUCE_JOB_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "report/diagnoser.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/mapreduce/job_host.h"
#include "tests/mapreduce/job_state.h"
#include "tests/mapreduce/situations/job_watch.h"
#include "tests/mapreduce/task_picture.h"
#include "tests/mapreduce/workload.h"

namespace tests {

class JobCluster : public BasicCluster {
 public:
  struct Options {
    int workers = 1;
    bool checks_final_files = false;  // at every moment, as in MB
    // REQUIRES: false if the test loses, delays or repeats a message, or cuts a link.
    bool has_good_network = true;
    bool may_end_early = false;  // see JobState
  };
  JobCluster(sim::World& world, const Options& options);

  // Ends any earlier job, and boots the coordinator and the first `workers` workers.
  void Begin(const Workload& workload, int workers);
  void Begin(const Workload& workload) { Begin(workload, size() - 1); }
  // Boots a worker that has crashed or has not started. Does nothing if it is on.
  void StartWorker(sim::NodeId worker);
  const JobState& job() const { return *job_; }

  // Waits until the condition holds, and returns true; or until the job is over, and returns false.
  // Fails the run if neither happens in time. REQUIRES: a worker runs and reaches the coordinator.
  bool Await(const std::function<bool()>& condition);
  void AwaitEnd();
  // Waits for this time, or until the job is over. The job need not make progress.
  void RunFor(absl::Duration duration);
  // Heals all faults, and runs one more job that needs several workers at once. Without this, a solution
  // of MB could give the whole job to one worker. Then one worker crashes and stays off, so the others
  // must finish its work. REQUIRES: at least two workers.
  void CheckParallelWork();
  // The time limit of Await begins again. A crash, a boot, a pause and a cut do this by themselves.
  void CountAsFault() { last_fault_ = world().now(); }

  // Each sets a function that sees the further events of this job. It must not wait. It may cause
  // any fault after a step, but no crash when it sees a message.
  void OnStep(JobHost::Observer observer) { on_step_ = std::move(observer); }
  void OnMessage(labrpc::Network::Observer observer) { on_message_ = std::move(observer); }

 private:
  void Boot(int server) override;
  void HandleOutput(int server, sim::Output& output) override;
  void HandleMessage(const labrpc::Call& call) override;
  void ResetOracles() override;
  std::vector<std::string> DescribeServers() const override;

  void HandleStep(const JobStep& step);
  // Brings the crashes and pauses into the job's state.
  void NoticeFaults();
  // Lets a short time pass, and checks the rules about time.
  void Tick();
  void CheckPolling();
  // Fails the run if all workers have run all map tasks. REQUIRES: no fault has met a map task.
  void CheckTasksAreShared();

  const Options options_;
  std::unique_ptr<JobState> job_;
  std::vector<bool> may_boot_;
  JobHost host_;
  JobWatch situations_;
  TaskPicture picture_;
  sim::Diagnoser diagnoser_;
  JobHost::Observer on_step_;
  labrpc::Network::Observer on_message_;
  sim::Nanos last_fault_ = 0;
  sim::Nanos counted_since_ = 0;
  std::vector<int64_t> polls_before_;  // calls and reads of each machine at `counted_since_`
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_JOB_CLUSTER_H_
