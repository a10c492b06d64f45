// Part of Raftlab, under the MIT License (see LICENSE).
//
// A crash sweep is a sweep (tests/cluster/sweep.h) with new servers in each play. One server crashes
// right after its k-th message or save, for k = 1, 2, 3, ... until it makes fewer than k. So a
// crash hits every moment between two outputs. After each crash the server restarts, and the
// servers must make progress. The oracles check that the server keeps its promises from before the
// crash.
//
// n0 is the first candidate; n1 and n2 are its voters.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CRASH_SWEEP_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CRASH_SWEEP_H_

#include <functional>
#include <vector>

#include "absl/time/time.h"
#include "tests/cluster/sweep.h"
#include "tests/raft/cluster.h"

namespace tests {

class CrashSweep {
 public:
  // REQUIRES: `cluster` has three servers.
  explicit CrashSweep(Cluster& cluster);
  CrashSweep(const CrashSweep&) = delete;
  CrashSweep& operator=(const CrashSweep&) = delete;

  struct Part {
    const char* about = "";  // "the leader's saves", for the log
    int victim = 0;
    Cluster::CrashPoint point = Cluster::CrashPoint::kMessage;
    // `before` runs without a crash; only outputs during `scenario` count. Both may call the steps
    // below, which return when the victim has crashed.
    std::function<void()> before = [] {};
    std::function<void()> scenario;
    int most = 40;  // each k up to this one is tried; of the later ones, the seed chooses one
  };
  // Sweeps over half of the parts, chosen by seed, while the run has virtual time left.
  void Run(const std::vector<Part>& parts);
  // The same with four copies of `part`: for the messages and the saves of n0 and of n1.
  void RunOnTwo(const char* about_n0, const char* about_n1, Part part);

  // --- Steps of a scenario. ---

  // Resumes these voters after n0 has asked for a vote, so that n0 gets their votes before they
  // become candidates. Waits until n0 leads.
  void Elect(const std::vector<int>& voters = {1, 2});
  // Gives commands to the leader one by one, and waits until each is committed.
  void Commit(int commands);
  // Waits until `done` holds, but not longer than `limit`.
  void Await(absl::Duration limit, const std::function<bool()>& done);
  // Waits for the whole time.
  void Wait(absl::Duration time) {
    Await(time, [] { return false; });
  }
  // Disconnects n2. The recovery of the victim connects it again.
  void CutOff2() { cluster_.Disconnect(2); }

 private:
  // Returns false if the victim had fewer than k outputs.
  bool RunOnce(const Part& part, int k);
  Scenario ScenarioOf(const Part& part);
  // Restarts the victim, at once or later. At first it is often alone with a server that may lack
  // entries. Then its promises can only come from its disk.
  void Recover(int victim);
  bool VictimIsDown() const { return !cluster_.up(victim_); }

  Cluster& cluster_;
  Sweep sweep_{cluster_};
  int victim_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CRASH_SWEEP_H_
