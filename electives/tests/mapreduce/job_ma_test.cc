// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab MA: jobs without faults. The oracles (job_oracle.h) check all rules in each test. So a test
// only chooses a job in which a mistake shows, and waits for its end.

#include "sim/world/excuses.h"
#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/mapreduce/job_cluster.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

LAB_TEST(JobMA, OneWorker, 8, "One worker runs a small job") {
  sim::Enforce(mapreduce_rules::kEnd);
  JobCluster cluster(world, {.workers = 1});
  cluster.Begin(Workload(world, {.maps = 1, .reduces = 1}));
  cluster.AwaitEnd();
  cluster.Begin(Workload(world, {.maps = 3, .reduces = 2}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, Wc, 12, "A word count matches the sequential result") {
  JobCluster cluster(world, {.workers = 3});
  cluster.Begin(Workload(world, {.maps = 8, .reduces = 10, .keys = 40}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, Indexer, 10, "An index has keys and values with unusual bytes") {
  JobCluster cluster(world, {.workers = 2});
  cluster.Begin(Workload(
      world, {.application = Workload::Application::kIndex, .maps = 5, .reduces = 3, .keys = 30}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, FewKeys, 8, "An input file and most partitions are empty") {
  JobCluster cluster(world, {.workers = 2});
  cluster.Begin(Workload(world, {.maps = 3, .reduces = 10, .keys = 1, .has_empty_input = true}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, MapParallel, 10, "All workers run map tasks at the same time") {
  JobCluster cluster(world, {.workers = 3});
  Workload workload(world, {.maps = 3, .reduces = 1});
  // If one task waits for another one, a worker is idle for too long.
  for (int map = 0; map < 3; ++map) workload.SetTime({Task::kMap, map}, absl::Seconds(5));
  cluster.Begin(workload);
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, ReduceParallel, 10, "All workers run reduce tasks at the same time") {
  JobCluster cluster(world, {.workers = 3});
  Workload workload(world, {.maps = 2, .reduces = 3});
  for (int part = 0; part < 3; ++part) workload.SetTime({Task::kReduce, part}, absl::Seconds(5));
  cluster.Begin(workload);
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, JobCount, 10, "No task runs twice") {
  sim::Enforce(mapreduce_rules::kOnce);
  JobCluster cluster(world, {.workers = 4});
  cluster.Begin(Workload(
      world, {.maps = 8, .reduces = 3, .shortest = absl::Seconds(2), .longest = absl::Seconds(5)}));
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, UnevenTasks, 8, "One slow map task delays only the reduce tasks") {
  JobCluster cluster(world, {.workers = 2});
  for (const int slow : {0, 1, 4}) {
    Workload workload(world, {.maps = 5, .reduces = 2});
    workload.SetTime({Task::kMap, slow}, absl::Seconds(8));
    cluster.Begin(workload);
    cluster.AwaitEnd();
  }
}

LAB_TEST(JobMA, EarlyExit, 10, "No machine finishes before the output is complete") {
  JobCluster cluster(world, {.workers = 4});
  for (int slow = 0; slow < 3; ++slow) {
    Workload workload(world, {.maps = 3, .reduces = 3});
    workload.SetTime({Task::kReduce, slow}, absl::Seconds(6));
    cluster.Begin(workload);
    cluster.AwaitEnd();
  }
}

LAB_TEST(JobMA, NewWorkers, 6, "Workers start while the job runs") {
  JobCluster cluster(world, {.workers = 4});
  const Workload workload(
      world, {.maps = 4, .reduces = 3, .shortest = absl::Seconds(6), .longest = absl::Seconds(7)});
  // The last worker never starts.
  cluster.Begin(workload, /*workers=*/0);
  for (const sim::NodeId worker : {2, 1, 3}) {
    cluster.RunFor(absl::Seconds(1));
    cluster.StartWorker(worker);
  }
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, ManyTasks, 8, "Many short tasks, and requests that arrive together") {
  JobCluster cluster(world, {.workers = 5});
  const absl::Duration time = absl::Milliseconds(5);
  cluster.Begin(Workload(world, {.maps = 12, .reduces = 12, .shortest = time, .longest = time}));
  // Each request takes up to 5 ms, and arrives together with others. So their handlers overlap.
  cluster.network().Hold([&](const labrpc::Call& call) {
    constexpr sim::Nanos kBeat = 5'000'000;
    if (call.state != labrpc::Call::State::kRequestSent) return false;
    world.At((world.now() / kBeat + 1) * kBeat,
             [&cluster, id = call.id] { cluster.network().Release(id); });
    return true;
  });
  cluster.AwaitEnd();
}

LAB_TEST(JobMA, Windows, 3, "A message arrives while a lock is released") {
  JobCluster cluster(world, {.workers = 3});
  // Tasks of equal length end together, so the requests of the workers meet.
  const auto begin = [&] {
    Workload workload(world, {.maps = 3, .reduces = 3});
    for (const auto kind : {Task::kMap, Task::kReduce}) {
      for (int task = 0; task < 3; ++task) workload.SetTime({kind, task}, absl::Milliseconds(50));
    }
    cluster.Begin(workload);
  };
  Sweep(cluster).Run({{.about = "three workers run a job",
                       .before = begin,
                       .play = [&] { cluster.RunFor(absl::Seconds(3)); },
                       .after = [&] { cluster.AwaitEnd(); },
                       .allows = OnlyStops}},
                     8);
}

}  // namespace
}  // namespace tests
