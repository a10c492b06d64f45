// Part of Raftlab, under the MIT License (see LICENSE).
//
// Own tests that a program reads from files when it starts, such as scenarios (tests/play/).

#ifndef RAFTLAB_TESTS_HARNESS_LATE_TESTS_H_
#define RAFTLAB_TESTS_HARNESS_LATE_TESTS_H_

#include <string>

#include "report/run.h"

namespace tests {

// Unlike the body of a LAB_TEST, `body` gets a world that has not begun, and calls World::Run itself.
void RegisterLateTest(const std::string& name, const std::string& title, sim::RunBody body);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_LATE_TESTS_H_
