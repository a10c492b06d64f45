// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: a server saves its state before it makes a promise, so a crash at any moment breaks none.
// Figure 2, "Persistent state" (updated on stable storage before responding to RPCs).

#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/faults/crash_sweep.h"

namespace tests {
namespace {

using enum Cluster::CrashPoint;

// n0 is elected and commits some commands with n1 alone. If one of them forgets the commands, that
// server and n2 are a majority that lacks them.
void ElectAndCommit(CrashSweep& sweep) {
  sweep.Elect();
  sweep.CutOff2();
  sweep.Commit(3);
  sweep.Wait(absl::Milliseconds(250));  // time for some heartbeats
}

LAB_TEST(Raft2C, CrashSweepLeader, 7, "A leader crashes after each of its messages and saves") {
  sim::Enforce(raft_rules::kSaveEntries);
  Cluster cluster(world, {.servers = 3});
  CrashSweep sweep(cluster);
  const auto scenario = [&] { ElectAndCommit(sweep); };
  sweep.Run({
      {.about = "leader's messages", .victim = 0, .point = kMessage, .scenario = scenario},
      {.about = "leader's saves", .victim = 0, .point = kSave, .scenario = scenario},
  });
}

LAB_TEST(Raft2C, CrashSweepFollower, 7, "A follower crashes after each of its messages and saves") {
  sim::Enforce(raft_rules::kSaveEntries);
  Cluster cluster(world, {.servers = 3});
  CrashSweep sweep(cluster);
  const auto scenario = [&] { ElectAndCommit(sweep); };
  sweep.Run({
      {.about = "follower's messages", .victim = 1, .point = kMessage, .scenario = scenario},
      {.about = "follower's saves", .victim = 1, .point = kSave, .scenario = scenario},
  });
}

LAB_TEST(Raft2C, CrashSweepNewTerm, 6, "Servers crash in the middle of a new term") {
  sim::Enforce(raft_rules::kSaveTerm);
  sim::Enforce(raft_rules::kSaveVote);
  Cluster cluster(world, {.servers = 3});
  CrashSweep sweep(cluster);
  // n2 has been cut off from the leader and its entries for so long that it is several terms ahead.
  const auto before = [&] {
    sweep.Elect();
    sweep.CutOff2();
    sweep.Commit(1);
    SleepMillis(2500);
  };
  const auto scenario = [&] {
    cluster.Connect(2);
    sweep.Wait(absl::Milliseconds(1000));
  };
  // n2 knows of no term yet. After the crash it may ask for votes in a term in which n1 has voted.
  // The logs are empty, because n1 would otherwise refuse n2 for its log.
  const auto first_term = [&] {
    sweep.CutOff2();
    sweep.Elect({1});
    SleepMillis(50);
  };
  const auto second_term = [&] {
    cluster.Pause(1);
    cluster.RestartAndConnect(0);
    sweep.Elect({1});
    sweep.Wait(absl::Milliseconds(100));
  };
  sweep.Run({
      {.about = "voter's saves",
       .victim = 1,
       .point = kSave,
       .before = first_term,
       .scenario = second_term,
       .most = 3},
      {.about = "leader's messages",
       .victim = 0,
       .point = kMessage,
       .before = before,
       .scenario = scenario,
       .most = 5},
      {.about = "follower's messages",
       .victim = 1,
       .point = kMessage,
       .before = before,
       .scenario = scenario,
       .most = 5},
  });
}

}  // namespace
}  // namespace tests
