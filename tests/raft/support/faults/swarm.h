// Part of Raftlab, under the MIT License (see LICENSE).
//
// Swarm tests (Groce et al., "Swarm Testing", ISSTA 2012): random commands under weather that
// differs for each seed.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_SWARM_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_SWARM_H_

#include "absl/time/time.h"
#include "tests/raft/support/faults/weather.h"

namespace tests {

struct Swarm {
  absl::Duration length = absl::Seconds(24);  // of the weather
  bool commands = true;                       // false: elections only
  bool snapshots = false;
  bool steady = false;  // the rules of stage 2E are in force, and leaders hand over
  Climate climate = {};
};

// Runs three or five servers under weather, with commands. After the weather, a majority must make
// progress alone. At the end all servers must agree.
void RunSwarm(sim::World& world, const Swarm& swarm);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_SWARM_H_
