// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grader is built on the students' runner, and uses its tests, runs and points in nearly every line.
// So it writes their names without the namespace. The runner cannot see the grader's names.

#ifndef RAFTLAB_GRADING_MODEL_RUNNER_NAMES_H_
#define RAFTLAB_GRADING_MODEL_RUNNER_NAMES_H_

namespace runner {}

namespace grading {
using namespace runner;  // NOLINT(google-build-using-namespace)
}  // namespace grading

#endif  // RAFTLAB_GRADING_MODEL_RUNNER_NAMES_H_
