// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of one job (situations.h).

#ifndef RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_JOB_WATCH_H_
#define RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_JOB_WATCH_H_

#include <map>

#include "labrpc/network.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

class JobWatch {
 public:
  void Observe(const JobState& job, const JobStep& step, sim::Nanos now);
  void Observe(const JobState& job, const labrpc::Call& call, sim::Nanos now);
  // The machine has crashed, paused or resumed.
  void PowerChanged(const JobState& job, sim::NodeId node);
  // Called many times a second.
  void Look(const JobState& job, sim::Nanos now);

 private:
  struct Caller {
    labrpc::Call::State last = labrpc::Call::State::kReplied;  // of its last call
    int unanswered = 0;                                        // calls in a row
  };

  std::map<sim::NodeId, Caller> callers_;
  sim::Nanos last_arrival_ = -1;  // of a request at the coordinator
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_JOB_WATCH_H_
