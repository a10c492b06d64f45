// Part of Raftlab, under the MIT License (see LICENSE).
//
// The runs of zoo.cc that zoo_test.py replays.

#include "tests/harness/machines.h"
#include "tests/harness/sim_test.h"

namespace {

void RunZoo(sim::World& world, const char* ending) {
  const tests::Machines machines(world, 1);
  world.Boot(0, 1, ending);
  sim::SleepFor(absl::Seconds(70));
  world.Crash(0);
}

SIM_TEST(Zoo, Plain) { RunZoo(world, ""); }
SIM_TEST(Zoo, Smash) { RunZoo(world, "smash"); }
SIM_TEST(Zoo, Crash) { RunZoo(world, "crash"); }
SIM_TEST(Zoo, Hang) { RunZoo(world, "hang"); }
SIM_TEST(Zoo, Many) { RunZoo(world, "many"); }
SIM_TEST(Zoo, Differ) { RunZoo(world, "differ"); }

}  // namespace
