// Part of Raftlab, under the MIT License (see LICENSE).
//
// Faults of lab 1 besides lost messages. Each seed has only some kinds of them.

#ifndef RAFTLAB_TESTS_KVSERVER_TROUBLE_H_
#define RAFTLAB_TESTS_KVSERVER_TROUBLE_H_

#include "sim/world/world.h"
#include "tests/kvserver/kv_service.h"

namespace tests {

// Until the test ends, the server pauses, links fail in one direction, replies are late, or old Puts
// arrive again. REQUIRES: the service outlives the test's last wait.
void BeginTrouble(sim::World& world, KvService& service);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_TROUBLE_H_
