// Part of Raftlab, under the MIT License (see LICENSE).
//
// Grades stored versions again, from their files in received/. The versions of one student can be
// compared only under the same tests, but a new download has only the last version.
//
// A regrade gives a version another run, for as long as its entry counts. Its receipts and senders stay, and so do the
// findings about the upload, because the stored files no longer show them.

#ifndef RAFTLAB_GRADING_REGRADE_H_
#define RAFTLAB_GRADING_REGRADE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/grade_one.h"

namespace grading {

// The submission that stands for all stored versions with this name.
SubmissionPath StoredSubmission(const std::string& name, const std::string& out_dir);
bool IsStored(const SubmissionPath& from, const std::string& out_dir);

// All stored submissions if `path` is the folder received/ of `out_dir`, or one if it is a folder in
// there. Empty for any other path.
absl::StatusOr<std::vector<SubmissionPath>> StoredSubmissionsAt(const std::string& path,
                                                                const std::string& out_dir);

// Grades each outdated version of the submission again, in the stages of the plan. Returns false if
// none was outdated. A version whose files cannot be graded keeps its result, and gets a remark. Errors are
// those of GradeSubmission().
absl::StatusOr<bool> RegradeStored(const GradingPlan& plan, const std::string& name,
                                   const std::string& out_dir, const Site& site,
                                   const Sandbox& sandbox, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REGRADE_H_
