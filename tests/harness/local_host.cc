// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdlib>

#include "sim/border.h"
#include "tests/harness/host.h"

// The lab's program, which boots on each machine.
extern "C" void raftlab_program(const sim::BootImage& image);

namespace tests {

std::unique_ptr<sim::Host> MakeHost(sim::World& world) {
  return std::make_unique<sim::LocalHost>(world.host_options(), &raftlab_program);
}

std::string PrepareHosts(std::vector<std::string>*) {
  // As at the grader. Abseil loads any other zone under a lock, which would change the run.
  setenv("TZ", "UTC", 1);
  return "";
}

void ReleaseHosts() {}

std::string HostFlag() { return ""; }

}  // namespace tests
