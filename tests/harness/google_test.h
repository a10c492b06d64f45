// Part of Raftlab, under the MIT License (see LICENSE).
//
// A test program as a GoogleTest program, for ctest and editors: each test runs with a range of seeds.
// The range comes from the first of these that names one: --seeds or --seed, the environment variable
// RAFTLAB_SEEDS, and --default-seeds. So a CMake file sets the usual range, and a nightly job overrides it.

#ifndef RAFTLAB_TESTS_HARNESS_GOOGLE_TEST_H_
#define RAFTLAB_TESTS_HARNESS_GOOGLE_TEST_H_

#include <string>
#include <vector>

namespace tests {

// Returns the exit code: 0 if all runs passed, 1 if one failed, 2 for bad arguments.
int RunGoogleTest(std::vector<std::string> words);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_GOOGLE_TEST_H_
