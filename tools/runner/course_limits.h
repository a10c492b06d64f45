// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RUNNER_COURSE_LIMITS_H_
#define RAFTLAB_RUNNER_COURSE_LIMITS_H_

#include <string>

namespace runner {

// From now on, each test program that this process starts gets the limits of the course in the tree
// `root` (sim/world/adjustable.h), and never those of the user's environment. A course.json that
// cannot be read has no limits here, because ReadCourse() reports it.
void PassLimitsToTests(const std::string& root);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COURSE_LIMITS_H_
