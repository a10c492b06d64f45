// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests with many slots.

#ifndef RAFTLAB_TESTS_PAXOS_SLOTS_H_
#define RAFTLAB_TESTS_PAXOS_SLOTS_H_

#include <cstdint>

#include "tests/cluster/deviations.h"
#include "tests/cluster/weather.h"
#include "tests/paxos/paxos_cluster.h"

namespace tests {

// For PaxosCluster::Options::unusual_values: true on half of the seeds.
bool DrawUnusual(sim::World& world);
// Waits until all servers have decided the slots 1 to `last`.
void AwaitSlots(PaxosCluster& cluster, int64_t last);
// The server's service is done with all slots that it knows without a gap.
void FinishKnownSlots(PaxosCluster& cluster, int server);

// Starts slots at random servers under weather that differs for each seed. Then all faults end, and
// all servers must decide all slots.
// With `forgets`, services are done with old slots meanwhile.
void RunSlotSwarm(sim::World& world, const Climate& climate, bool forgets = false);

// A sweep in which two servers propose for one slot. With crashes, it ends with a restart of all servers.
void SweepSlots(sim::World& world, bool (*allows)(const Deviation&));

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_SLOTS_H_
