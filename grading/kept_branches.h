// Part of Raftlab, under the MIT License (see LICENSE).
//
// Without --branch and --tag, a repository keeps the one with which it was last graded for the
// assignment. A new repository gets that of most of the class.

#ifndef RAFTLAB_GRADING_KEPT_BRANCHES_H_
#define RAFTLAB_GRADING_KEPT_BRANCHES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "grading/commands.h"
#include "grading/submissions/submissions.h"

namespace grading {

// The last stage decides, and an earlier one with another choice is an error.
// REQUIRES: the folder has today's format.
absl::Status KeepBranches(const GradeOptions& options, const std::vector<Stage>& stages,
                          std::vector<SubmissionPath>* submissions);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KEPT_BRANCHES_H_
