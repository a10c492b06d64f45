// Part of Raftlab, under the MIT License (see LICENSE).
//
// The list of graded tests. A test looks like this:
//
//   LAB_TEST(Raft2A, InitialElection, 12, "One leader is elected and stays") {
//     Cluster cluster(world, {.servers = 3});
//     ...
//   }
//
// and is a GoogleTest test of the same name at once. Its body is the judge's: it runs in a child
// process, as the first fiber of the world that it is given, once per seed. It returns to pass.
//
// The number is the test's weight among the tests of its stage. Tests in a file that is called
// ..._hidden_test.cc are graded, and no handout has them.

#ifndef RAFTLAB_TESTS_HARNESS_REGISTRY_H_
#define RAFTLAB_TESTS_HARNESS_REGISTRY_H_

#include <string>
#include <string_view>
#include <vector>

#include "sim/world/world.h"
#include "tests/harness/run_record.h"

namespace tests {

struct LabTest {
  Test about;
  std::string_view file;
  int line = 0;
  void (*body)(sim::World& world) = nullptr;
};

// Tests are in order of their stages. In a stage, those of the main file (raft_2a_test.cc) come first.
std::vector<LabTest>& AllTests();
// Returns null if no test has this full name.
const LabTest* FindTest(std::string_view full_name);

// The points and the title of a test. This has a section of its own in the program, which does not
// count for the judge's version: other points need no other runs (grading/judge_version.h).
struct Worth {
  double points;
  char title[96];
};

// Adds a test; returns true, for an initialiser. The suite's last two letters are the stage.
bool Register(const std::string& suite, const std::string& name, const Worth& worth,
              std::string_view file, int line, void (*body)(sim::World& world));

}  // namespace tests

// A suite may be the name of a macro, so that other tests can include a source under another name.
#define LAB_TEST(suite, test_name, points, title) LAB_TEST_OF(suite, test_name, points, title)
#define LAB_TEST_OF(suite, test_name, points, title)                                            \
  static void LabTest_##suite##_##test_name(sim::World& world);                                 \
  [[gnu::section("lab_worth")]] static const ::tests::Worth worth_##suite##_##test_name{points, \
                                                                                        title}; \
  static const bool registered_##suite##_##test_name =                                          \
      ::tests::Register(#suite, #test_name, worth_##suite##_##test_name, __FILE__, __LINE__,    \
                        &LabTest_##suite##_##test_name);                                        \
  static void LabTest_##suite##_##test_name([[maybe_unused]] sim::World& world)

#endif  // RAFTLAB_TESTS_HARNESS_REGISTRY_H_
