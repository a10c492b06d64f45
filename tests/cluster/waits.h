// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_TESTS_CLUSTER_WAITS_H_
#define RAFTLAB_TESTS_CLUSTER_WAITS_H_

#include <string>

#include "sim/failure.h"
#include "sim/world/world.h"

namespace tests {

// Adds the node's fibers that have waited for a long time, with their places in the program. With a
// `handler`, only the oldest fiber that handles this method.
void AddWaits(sim::World& world, sim::NodeId node, sim::Diagnosis* diagnosis,
              const std::string& handler = "");

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_WAITS_H_
