// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses where the servers of a test program run. Each program links one implementation. With
// local_host.cc or loaded_host.cc, they run in the run's own process. With remote_host.cc, each
// runs in its own locked-down process (sim/isolation/remote_host.h). Tests see no difference, and the same
// seed gives the same run.

#ifndef RAFTLAB_TESTS_HARNESS_HOST_H_
#define RAFTLAB_TESTS_HARNESS_HOST_H_

#include <memory>
#include <string>
#include <vector>

#include "sim/world/host.h"
#include "sim/world/world.h"

namespace tests {

std::unique_ptr<sim::Host> MakeHost(sim::World& world);

// Reads and removes the host's own words in `arguments`. Called once, before the first run. Returns
// an empty string, or a sentence that describes the error.
std::string PrepareHosts(std::vector<std::string>* arguments);

// Called after the last run.
void ReleaseHosts();

// The flag that makes `./lab replay` use the same kind of host: "" or " --isolated".
std::string HostFlag();

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_HOST_H_
