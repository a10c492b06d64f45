// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab MA: checks of the page's steps. They give no points, and need none of the later steps. Each stops
// the job as soon as it has got past its step, so that a mistake in a later step fails a later check.

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "mapreduce/job.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/mapreduce/job_cluster.h"
#include "tests/mapreduce/job_oracle.h"
#include "tests/mapreduce/rules.h"

namespace tests {
namespace {

JobCluster::Options UnfinishedJob(int workers) {
  return {.workers = workers, .may_end_early = true};
}

// Waits until `is_past` holds for an event of the job, and crashes all machines right then. Also ends the
// wait if `gives_up` holds.
void RunUntil(JobCluster& cluster, const std::function<bool(const JobStep&)>& is_past,
              const std::function<bool()>& gives_up) {
  cluster.OnStep([&](const JobStep& step) {
    if (!is_past(step)) return;
    for (int machine = 0; machine < cluster.size(); ++machine) cluster.Crash(machine);
  });
  cluster.Await([&] { return !cluster.up(mapreduce::kCoordinatorNode) || gives_up(); });
  cluster.OnStep({});
}

void AwaitAllReduced(JobCluster& cluster) {
  const JobState& job = cluster.job();
  cluster.Await([&job] { return job.reduced.size() == job.workload.keys().size(); });
}

// The values of the map tasks that are in no file, each as in: the value "#1f" for "in-0".
std::vector<std::string> UnstoredValues(const JobState& job) {
  std::vector<std::string> unstored;
  for (const Workload::Input& input : job.workload.inputs()) {
    for (const mapreduce::KeyValue& pair : input.pairs) {
      const auto has_value = [&pair](const auto& file) {
        return absl::StrContains(file.second.text, pair.value);
      };
      if (std::ranges::any_of(job.files, has_value)) continue;
      unstored.push_back(
          absl::StrFormat("the value %s for %s", InQuotes(pair.value), InQuotes(input.name)));
    }
  }
  return unstored;
}

LAB_TEST(StepMA, RunsMaps, 0, "Three workers call Map once for each input file") {
  sim::Enforce(mapreduce_rules::kOnce);
  sim::Enforce(mapreduce_rules::kWaitInPeace);
  JobCluster cluster(world, UnfinishedJob(3));
  Workload workload(world, {.maps = 5});
  workload.SetTime({Task::kMap, 0}, absl::Milliseconds(2500));  // the others have to wait
  cluster.Begin(workload);
  const JobState& job = cluster.job();
  const auto is_past = [&job](const JobStep& step) {
    const bool reads_other_file =
        step.kind == JobStep::kRead && !job.workload.MapOf(step.request.name).has_value();
    return reads_other_file || job.IsMapped();
  };
  RunUntil(cluster, is_past, [] { return false; });
}

LAB_TEST(StepMA, StoresPairs, 0, "The files keep all pairs of all map tasks") {
  JobCluster cluster(world, UnfinishedJob(1));
  cluster.Begin(Workload(world, {.maps = 3, .reduces = 3}));
  const JobState& job = cluster.job();
  const size_t values = UnstoredValues(job).size();
  // This is just before the oracle would miss the reduce tasks.
  const auto is_overdue = [&] {
    const absl::Duration idle = absl::Nanoseconds(world.now() - job.machines[1].busy_until);
    return job.IsMapped() && idle > mapreduce_rules::kParallel.time() - absl::Milliseconds(100);
  };
  RunUntil(
      cluster, [&job](const JobStep& /*step*/) { return UnstoredValues(job).empty(); },
      [&] { return is_overdue() || !job.reduced.empty(); });
  const std::vector<std::string> unstored = UnstoredValues(job);
  const bool has_own_encoding =
      unstored.size() == values && job.files.size() > job.workload.inputs().size();
  if (unstored.empty() || has_own_encoding || !job.reduced.empty()) return;
  cluster.Fail(
      mapreduce_rules::kAllValues,
      absl::StrFormat("Map returned %s, but no file has it, so no reduce task could read it",
                      unstored.front()));
}

LAB_TEST(StepMA, Reduces, 0, "Reduce gets all values of each key, also those of a slow map task") {
  sim::Enforce(mapreduce_rules::kOnce);
  JobCluster cluster(world, UnfinishedJob(2));
  for (const int slow : {0, 2}) {
    Workload workload(world, {.maps = 4, .reduces = 3});
    workload.SetTime({Task::kMap, slow}, absl::Seconds(2));
    cluster.Begin(workload);
    AwaitAllReduced(cluster);
  }
}

LAB_TEST(StepMA, WritesFinalFiles, 0, "Each partition gets its final file, even without keys") {
  constexpr absl::Duration kTimeForFiles = absl::Seconds(20);
  JobCluster cluster(world, UnfinishedJob(2));
  for (const int keys : {0, 1}) {
    cluster.Begin(Workload(world, {.reduces = 3, .keys = keys}));
    AwaitAllReduced(cluster);
    const JobState& job = cluster.job();
    const absl::Time end = sim::Now() + kTimeForFiles;
    if (!cluster.Await([&] { return job.IsComplete() || sim::Now() > end; })) continue;
    for (int partition = 0; partition < job.workload.shape().reduces; ++partition) {
      if (!IsFinalFileRight(job, partition)) FailForOutput(job, partition);
    }
  }
}

}  // namespace
}  // namespace tests
