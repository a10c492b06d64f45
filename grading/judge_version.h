// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_GRADING_JUDGE_VERSION_H_
#define RAFTLAB_GRADING_JUDGE_VERSION_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/submissions/compile/student_build.h"
#include "runner/catalog.h"

namespace grading {

// A digest of all that judges the servers of a lab: the judge's program ("raft_tests"), and the
// given files that are compiled into the servers. It changes if the same submission could have
// other results, but not if only the tests' comments, titles or points have changed. With `stage`,
// it also ignores a course's tests of other stages (handout/course/judged_by.py).
absl::StatusOr<std::string> JudgeVersion(const Site& site, const std::string& program,
                                         const SourceSet& source_set,
                                         const std::string& stage = "");

// The project's commit, or "none" outside of a git clone.
std::string CommitOfFramework();

}  // namespace grading

#endif  // RAFTLAB_GRADING_JUDGE_VERSION_H_
