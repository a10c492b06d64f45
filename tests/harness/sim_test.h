// Part of Raftlab, under the MIT License (see LICENSE).
//
// A test of a project that uses Raftlab as a library. It is a LAB_TEST without points and title:
//
//   SIM_TEST(Register, SurvivesCrashes) {
//     tests::PlainCluster cluster(world, {.servers = 3});
//     ...
//   }

#ifndef RAFTLAB_TESTS_HARNESS_SIM_TEST_H_
#define RAFTLAB_TESTS_HARNESS_SIM_TEST_H_

#include <gtest/gtest.h>

#include "tests/harness/registry.h"

#define SIM_TEST(suite, test_name) LAB_TEST(suite, test_name, 0, "")

#endif  // RAFTLAB_TESTS_HARNESS_SIM_TEST_H_
