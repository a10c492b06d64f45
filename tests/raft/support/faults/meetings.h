// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lets two inputs meet at one server, round after round. In the first rounds, both arrive during a pause, and the
// scheduler interleaves their fibers. That seldom switches between two critical sections. So in each further round,
// the second input arrives while a fiber is stopped after another unlock that the first has led to (sim/windows.h).

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_MEETINGS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_MEETINGS_H_

#include <functional>
#include <optional>
#include <vector>

#include "tests/cluster/deviations.h"
#include "tests/raft/cluster.h"

namespace tests {

class Meetings {
 public:
  struct Round {
    int server = 0;
    std::function<void()> first, second;  // each gives the server an input
    std::function<void()> check;
  };

  Meetings(Cluster& cluster, int paused_rounds)
      : cluster_(cluster), paused_rounds_(paused_rounds) {}

  bool HasNext() const { return !stops_.has_value() || !stops_->empty(); }
  void Play(const Round& round);
  // For a round in which the two inputs could not be prepared.
  void Skip();

 private:
  void PlayAtWindow(const Round& round);

  Cluster& cluster_;
  int paused_rounds_;  // that are left
  std::optional<std::vector<Deviation>>
      stops_;  // that are left; the first round without a pause finds them
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_MEETINGS_H_
