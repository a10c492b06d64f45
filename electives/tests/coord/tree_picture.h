// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts sessions, nodes, watches and events into the picture of a run (viewer/facts.h). The servers'
// messages are the student's own, so all facts come from the answers and events of the clerks.

#ifndef RAFTLAB_TESTS_COORD_TREE_PICTURE_H_
#define RAFTLAB_TESTS_COORD_TREE_PICTURE_H_

#include <vector>

#include "report/viewer/recording.h"
#include "sim/world/world.h"
#include "tests/coord/tree_history.h"

namespace tests {

// REQUIRES: the run has ended, and the recording has each client's machine.
void RecordTree(const std::vector<TreeCall>& calls, const EndedSessions& ended,
                viewer::Recording& recording);

// The client on this machine calls Close() now. Does nothing if the run is not recorded.
void RecordClose(sim::World& world, sim::NodeId node);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_TREE_PICTURE_H_
