// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab MB: one fault at an exact moment. Most tests first run a small job without a fault, and count
// its writes or its messages. Then they run the job again for each of these, with the fault there.
// So they fit any solution, and need not understand its messages or its files.

#include <functional>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/mapreduce/job_cluster.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

using Message = labrpc::Call::State;

// This worker begins each job alone. The spare one starts after the fault.
constexpr sim::NodeId kVictim = 1;
constexpr sim::NodeId kSpare = 2;
constexpr absl::Duration kShortTimeout = absl::Seconds(2);

struct Counts {
  int writes = 0;        // of the victim
  int reads = 0;         // of the victim
  int sent = 0;          // messages of the victim
  int requests = 0;      // of all machines
  int all_messages = 0;  // requests and replies
};

bool IsVictimsWrite(const JobStep& step) {
  return step.kind == JobStep::kWrite && step.machine == kVictim;
}

bool IsVictimsRead(const JobStep& step) {
  return step.kind == JobStep::kRead && step.machine == kVictim;
}

bool BeginsReduce(const JobStep& step) {
  return step.kind == JobStep::kBegin && step.attempt->task.kind == Task::kReduce;
}

bool Leaves(const labrpc::Call& call) {
  return call.state == Message::kRequestSent || call.state == Message::kReplySent;
}

Counts RunWithoutFault(JobCluster& cluster, const Workload& workload) {
  Counts counts;
  cluster.Begin(workload, /*workers=*/1);
  cluster.OnStep([&counts](const JobStep& step) {
    counts.writes += IsVictimsWrite(step);
    counts.reads += IsVictimsRead(step);
  });
  cluster.OnMessage([&counts](const labrpc::Call& call) {
    // A coordinator may call the spare worker in vain.
    if (!Leaves(call) || call.to == kSpare) return;
    ++counts.all_messages;
    counts.requests += call.state == Message::kRequestSent;
    counts.sent += (call.state == Message::kRequestSent ? call.from : call.to) == kVictim;
  });
  cluster.AwaitEnd();
  return counts;
}

// Begins the job once for each k from 1 to `count`, in a random order, and calls `run`. A slow
// solution does not get through all of them in one run, so other seeds try the other ones.
void ForEach(int count, JobCluster& cluster, const Workload& workload,
             const std::function<void(int k)>& run) {
  constexpr sim::Nanos kLastBeginning = 65'000'000'000;
  std::vector<int> left(static_cast<size_t>(count));
  std::iota(left.begin(), left.end(), 1);
  while (!left.empty() && cluster.world().now() < kLastBeginning) {
    std::swap(left.back(), left[cluster.chance().Choose(left.size(), "point")]);
    cluster.Begin(workload, /*workers=*/1);
    run(left.back());
    left.pop_back();
  }
}

// After the victim's crash, either it restarts, or the spare worker starts.
void ReplaceVictim(JobCluster& cluster) {
  if (!cluster.Await([&] { return !cluster.up(kVictim); })) return;
  cluster.StartWorker(cluster.chance().Chance(1, 2, "restart") ? kVictim : kSpare);
  cluster.AwaitEnd();
}

// After the victim's pause, the spare worker goes on. The victim resumes at the end at the latest.
void OvertakeVictim(JobCluster& cluster) {
  if (!cluster.Await([&] { return cluster.paused(kVictim); })) return;
  cluster.StartWorker(kSpare);
  cluster.Await([&] { return cluster.job().machines[mapreduce::kCoordinatorNode].has_returned; });
  // The coordinator may remove files now.
  cluster.RunFor(absl::Milliseconds(50));
  cluster.Resume(kVictim);
  cluster.AwaitEnd();
}

LAB_TEST(JobMB, CrashAfterEachWrite, 10, "A worker crashes after each of its writes") {
  sim::Enforce(mapreduce_rules::kFinal);
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).writes, cluster, workload, [&](int k) {
    sim::Log(sim::Topic::kTest, "n%d will crash after its write number %d", kVictim, k);
    cluster.OnStep([&](const JobStep& step) {
      if (IsVictimsWrite(step) && --k == 0) cluster.Crash(kVictim);
    });
    ReplaceVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, CrashAfterEachMessage, 8, "A worker crashes after each of its messages") {
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).sent, cluster, workload, [&](int k) {
    sim::Log(sim::Topic::kTest, "n%d will crash after its message number %d", kVictim, k);
    cluster.CrashAfter(kVictim, JobCluster::CrashPoint::kMessage, k);
    ReplaceVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, LateWorker, 10, "A worker pauses after each of its writes and resumes late") {
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).writes, cluster, workload, [&](int k) {
    sim::Log(sim::Topic::kTest, "n%d will pause after its write number %d", kVictim, k);
    // A late map task comes back when the reduces begin, and a late reduce task after the job.
    bool has_reduced = false;
    cluster.OnStep([&](const JobStep& step) {
      if (IsVictimsWrite(step) && --k == 0) cluster.Pause(kVictim);
      if (BeginsReduce(step) && !std::exchange(has_reduced, true)) cluster.Resume(kVictim);
    });
    OvertakeVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, LateReader, 6, "A worker pauses after each of its reads, until the job is over") {
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).reads, cluster, workload, [&](int k) {
    sim::Log(sim::Topic::kTest, "n%d will pause after its read number %d", kVictim, k);
    cluster.OnStep([&](const JobStep& step) {
      if (IsVictimsRead(step) && --k == 0) cluster.Pause(kVictim);
    });
    OvertakeVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, LateWorkerCrashes, 8, "A late map task crashes while the reduce tasks read") {
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(
      world,
      {.maps = 1, .reduces = 3, .shortest = absl::Milliseconds(50), .timeout = kShortTimeout});
  // About half of the writes belong to the map task.
  ForEach((RunWithoutFault(cluster, workload).writes + 1) / 2, cluster, workload, [&](int k) {
    sim::Log(sim::Topic::kTest, "n%d will be late, and crash after its write number %d", kVictim,
             k);
    cluster.OnStep([&](const JobStep& step) {
      if (step.kind == JobStep::kBegin && cluster.job().attempts.size() == 1)
        cluster.Pause(kVictim);
      if (BeginsReduce(step)) cluster.Resume(kVictim);
      if (IsVictimsWrite(step) && cluster.up(kSpare) && --k == 0) cluster.Crash(kVictim);
    });
    OvertakeVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, SideBySide, 8, "A late worker and its replacement write at the same time") {
  sim::Enforce(mapreduce_rules::kFinal);
  constexpr int kRounds = 10;
  JobCluster cluster(world, {.workers = 2, .checks_final_files = true});
  const Workload workload(world, {.maps = 1, .reduces = 1, .keys = 1, .timeout = kShortTimeout});
  ForEach(kRounds, cluster, workload, [&](int k) {
    const Task task{k % 2 == 0 ? Task::kMap : Task::kReduce, 0};
    // The replacement gets its result, and is ahead by this many writes.
    int lead = (k - 1) / 2;
    cluster.OnStep([&](const JobStep& step) {
      if (step.attempt == nullptr || step.attempt->task != task) return;
      if (step.kind == JobStep::kBegin && step.attempt->number == 1) cluster.Pause(kVictim);
      if (step.machine == kSpare && step.attempt->has_result() && lead-- == 0)
        cluster.Resume(kVictim);
    });
    OvertakeVictim(cluster);
  });
  cluster.CheckParallelWork();
}

LAB_TEST(JobMB, LoseEachMessage, 8, "Each request and each reply is lost once") {
  JobCluster cluster(world, {.workers = 1, .checks_final_files = true, .has_good_network = false});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).all_messages, cluster, workload, [&](int k) {
    cluster.network().Hold([&](const labrpc::Call& call) {
      if (--k != 0 || !world.FaultHappens()) return false;
      cluster.CountAsFault();
      // The network holds the message as soon as this function has returned.
      world.At(world.now(), [&cluster, id = call.id] { cluster.network().Lose(id); });
      return true;
    });
    cluster.AwaitEnd();
    cluster.network().Hold({});
  });
}

LAB_TEST(JobMB, RepeatEachRequest, 8, "Each request arrives again during later tasks") {
  constexpr int kCopies = 4;
  JobCluster cluster(world, {.workers = 1, .checks_final_files = true, .has_good_network = false});
  const Workload workload(world, {.timeout = kShortTimeout});
  ForEach(RunWithoutFault(cluster, workload).requests, cluster, workload, [&](int k) {
    std::optional<labrpc::Call> request;
    int copies = 0;
    cluster.OnMessage([&](const labrpc::Call& call) {
      if (call.state == Message::kRequestSent && --k == 0) request = call;
    });
    cluster.OnStep([&](const JobStep& step) {
      if (step.kind != JobStep::kBegin || !request.has_value()) return;
      if (++copies > kCopies || !world.FaultHappens()) return;
      cluster.CountAsFault();
      cluster.network().Repeat(*request);
    });
    // One more copy arrives together with the request, so that two handlers run side by side.
    cluster.network().Hold([&, left = k](const labrpc::Call& call) mutable {
      if (call.state != Message::kRequestSent || --left != 0 || !world.FaultHappens()) return false;
      cluster.CountAsFault();
      world.At(world.now(), [&cluster, call] {
        if (cluster.network().Release(call.id)) cluster.network().Repeat(call);
      });
      return true;
    });
    cluster.AwaitEnd();
    cluster.network().Hold({});
  });
}

LAB_TEST(JobMB, LongCut, 6, "A worker cannot reach the coordinator for a long time") {
  JobCluster cluster(world, {.workers = 1, .checks_final_files = true, .has_good_network = false});
  const Workload workload(world, {.timeout = kShortTimeout});
  const auto is_cut = [&] { return !cluster.connected(kVictim); };
  // The cut comes before the first message, in the first task, or after the last final file.
  for (int moment = 0; moment < 3; ++moment) {
    cluster.Begin(workload);
    if (moment == 0) cluster.Disconnect(kVictim);
    cluster.OnStep([&](const JobStep& step) {
      const bool is_time = moment == 1 ? step.kind == JobStep::kBegin : cluster.job().IsComplete();
      if (is_time && !is_cut()) cluster.Disconnect(kVictim);
    });
    cluster.Await(is_cut);
    cluster.OnStep({});
    cluster.RunFor(absl::Seconds(15));
    cluster.Connect(kVictim);
    cluster.AwaitEnd();
  }
}

}  // namespace
}  // namespace tests
