// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts a job into the picture of its run: attempts are bars on the workers' lanes, and final files
// are pins. It does nothing if the run is not recorded.

#ifndef RAFTLAB_TESTS_MAPREDUCE_TASK_PICTURE_H_
#define RAFTLAB_TESTS_MAPREDUCE_TASK_PICTURE_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

class TaskPicture {
 public:
  explicit TaskPicture(sim::World& world) : world_(world) {}

  void Begin(const JobState& job);
  void End(const JobState& job);
  void Show(const JobState& job, const JobStep& step);
  // A call that repeats the last one, with the same reply, is routine. The picture folds it.
  void Show(const labrpc::Call& call);

 private:
  void ShowAttempt(viewer::Recording& recording, const JobState& job, const JobStep& step);

  sim::World& world_;
  std::map<const Attempt*, int64_t> drawn_until_;  // a line of the recording
  std::map<std::pair<sim::NodeId, sim::NodeId>, std::string> last_exchanges_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_TASK_PICTURE_H_
