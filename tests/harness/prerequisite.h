// Part of Raftlab, under the MIT License (see LICENSE).
//
// A prerequisite is a feature of an earlier stage that some tests use, although they are not about it.
// A trial in separate runs shows whether the solution has that feature. If not, the tests can work
// around it, so that one omission does not fail them all. tests/raft/support/one_server.h is an example.

#ifndef RAFTLAB_TESTS_HARNESS_PREREQUISITE_H_
#define RAFTLAB_TESTS_HARNESS_PREREQUISITE_H_

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/rule.h"

namespace tests {

// Returns the rule that the solution violates, or null. It must use fixed seeds, so that a replay gets
// the same answer as the original run.
using PrerequisiteTrial = std::function<const sim::Rule*()>;

// `tests` are the beginnings of test names. Returns true, so that it can initialise a static variable.
bool RegisterPrerequisite(std::vector<std::string> tests, PrerequisiteTrial trial);

// Returns the first rule that a trial for this test finds violated, or null. Each trial runs at most
// once in a process, and never inside a run.
const sim::Rule* FindMissingPrerequisite(std::string_view test);

// In a run: the result of FindMissingPrerequisite() for its test.
inline const sim::Rule* g_missing_prerequisite = nullptr;

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_PREREQUISITE_H_
