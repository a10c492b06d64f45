// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: Raft's state and the service's snapshot stay consistent after a crash at any moment.
// Section 7, Figure 13.

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/faults/crash_sweep.h"

namespace tests {
namespace {

using enum Cluster::CrashPoint;

LAB_TEST(Raft2D, CrashSweepSnapshot, 7, "Servers crash around a snapshot") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CrashSweep sweep(cluster);
  const auto before = [&] {
    sweep.Elect();
    sweep.CutOff2();
    sweep.Commit(7);
    sweep.Wait(absl::Milliseconds(150));  // until n1 has applied them too
  };
  const auto scenario = [&] {
    sweep.Commit(4);  // the ninth entry causes a snapshot
    sweep.Wait(absl::Milliseconds(150));
  };
  sweep.RunOnTwo("leader's Snapshot()", "follower's Snapshot()",
                 {.before = before, .scenario = scenario});
  cluster.CheckCompaction();
}

LAB_TEST(Raft2D, CrashSweepInstall, 7, "Servers crash around the installation of a snapshot") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  const int64_t lag = MeasureLag(cluster);
  CrashSweep sweep(cluster);
  int64_t last = 0;
  const auto before = [&] {
    sweep.Elect();
    sweep.CutOff2();
    for (int64_t i = 0; i < lag; ++i) cluster.Start(0, cluster.NewCommand());
    sweep.Commit(13);
    sweep.Wait(absl::Milliseconds(150));
    last = cluster.last_committed();
  };
  const auto scenario = [&] {
    cluster.Connect(2);
    sweep.Await(absl::Seconds(2), [&] { return cluster.CountApplied(last) == 3; });
    sweep.Commit(1);
  };
  sweep.Run({
      {.about = "follower's InstallSnapshot",
       .victim = 2,
       .point = kMessage,
       .before = before,
       .scenario = scenario,
       .most = 10},
      {.about = "follower's InstallSnapshot",
       .victim = 2,
       .point = kSave,
       .before = before,
       .scenario = scenario,
       .most = 10},
      {.about = "leader's InstallSnapshot",
       .victim = 0,
       .point = kMessage,
       .before = before,
       .scenario = scenario,
       .most = 10},
  });
  cluster.CheckInstallation();
}

}  // namespace
}  // namespace tests
