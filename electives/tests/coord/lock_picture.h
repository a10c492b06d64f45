// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the holder of the lock into the picture of a run (viewer/facts.h). A client holds the lock
// from its Acquire() until it releases the lock, or another client gets it. If its Holds() is true
// after that, it has held the lock all the time. Does nothing if the run is not recorded.

#ifndef RAFTLAB_TESTS_COORD_LOCK_PICTURE_H_
#define RAFTLAB_TESTS_COORD_LOCK_PICTURE_H_

#include <cstdint>
#include <map>
#include <set>

#include "coord/program.h"
#include "sim/world/world.h"

namespace tests {

class LockPicture {
 public:
  using Function = coord::LockArgs::Function;

  // The client on this machine calls a function of its lock, or the function has returned.
  void Began(sim::World& world, sim::NodeId node, Function function);
  void Returned(sim::World& world, sim::NodeId node, Function function, bool is_true);

 private:
  void Begin(viewer::Recording& recording, sim::NodeId node, int64_t line);
  void End(viewer::Recording& recording, sim::NodeId node);

  std::set<sim::NodeId> holders_;
  std::map<sim::NodeId, int64_t> ended_;  // the line at which a machine's last bar has ended
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_LOCK_PICTURE_H_
