// Part of Raftlab, under the MIT License (see LICENSE).
//
// A student's own tests. They run and replay like all others, but belong to no stage. So they earn
// no points, and no grader runs them.

#ifndef RAFTLAB_RUNNER_OWN_TESTS_H_
#define RAFTLAB_RUNNER_OWN_TESTS_H_

#include <vector>

#include "absl/status/statusor.h"
#include "runner/labs.h"
#include "runner/results/results.h"

namespace runner {

// The stage of such a test, as in tests/harness/own_tests.h.
inline constexpr char kOwnStage[] = "own";

// Moves the own tests out of the tests of `lab`'s program, and returns them. A test is the
// student's if the build says so, or if its suite does not end like the name of a stage.
//
// The installed test programs have the tests of all stages. So in a students' tree, the tests of
// stages that `lab` does not have yet are removed, too.
absl::StatusOr<std::vector<Test>> TakeOwnTests(const Lab& lab, bool is_students_tree,
                                               std::vector<Test>* tests);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_OWN_TESTS_H_
