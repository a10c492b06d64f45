// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the commits that a student has handed in. The history of a branch follows all parents. The
// history of a tag has the commits of the tags that fit its pattern.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_GIT_HISTORY_H_
#define RAFTLAB_GRADING_SUBMISSIONS_GIT_HISTORY_H_

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/submissions/git.h"
#include "grading/submissions/submissions.h"

namespace grading {

// Returns the chosen commit with its time and number. Only the last commit has the history and the
// review flags. If the branch or tag is missing, HEAD takes its place, with a review flag. The commit is empty if
// git cannot read any. NotFound if `choice.commit` is not in the history.
absl::StatusOr<ChosenCommit> FindCommit(const Git& git, const GitChoice& choice);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_GIT_HISTORY_H_
