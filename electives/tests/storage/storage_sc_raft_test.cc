// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SC: tests of 2C and 2D, on servers that save through the student's log.

#include <algorithm>
#include <string_view>

#include "tests/harness/registry.h"
#include "tests/storage/logged_servers.h"

namespace tests {
namespace {

// These tests would take longer than the rest of the lab, and their subject is the network.
// handout/course/tests.py reads this list, and LAB_INCLUDED_POINTS.
constexpr std::string_view kLeftOut[] = {"RaftSC.Figure8Unreliable", "RaftSC.ReliableChurn",
                                         "RaftSC.UnreliableChurn", "RaftSC.Swarm"};

}  // namespace
}  // namespace tests

// Each included test has the same points, and begins with the logs.
#define LAB_INCLUDED_POINTS 1
#pragma push_macro("LAB_TEST")
#undef LAB_TEST
#define LAB_TEST(suite, name, points, title) LAB_TEST_ON_LOGS(suite, name, title)
#define LAB_TEST_ON_LOGS(suite, name, title)                                                      \
  static void LabTest_##suite##_##name(sim::World& world);                                        \
  [[gnu::section("lab_worth")]] static const Worth worth_##suite##_##name{LAB_INCLUDED_POINTS,    \
                                                                          title};                 \
  static const bool registered_##suite##_##name =                                                 \
      std::ranges::count(kLeftOut, #suite "." #name) > 0 ||                                       \
      Register(#suite, #name, worth_##suite##_##name, __FILE__, __LINE__, [](sim::World& world) { \
        LoggedServers::Install(world);                                                            \
        LabTest_##suite##_##name(world);                                                          \
      });                                                                                         \
  static void LabTest_##suite##_##name(sim::World& world)
#define Raft2C RaftSC
#define Raft2D SnapshotSC
// NOLINTBEGIN(bugprone-suspicious-include): the tests are compiled again, with other names
#include "tests/raft/2c/raft_2c_crash_test.cc"
#include "tests/raft/2c/raft_2c_directed_test.cc"
#include "tests/raft/2c/raft_2c_test.cc"
#include "tests/raft/2c/raft_2c_vote_test.cc"
#include "tests/raft/2d/raft_2d_crash_test.cc"
#include "tests/raft/2d/raft_2d_test.cc"
// NOLINTEND(bugprone-suspicious-include)
#undef Raft2C
#undef Raft2D
#pragma pop_macro("LAB_TEST")
