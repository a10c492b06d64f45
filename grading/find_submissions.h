// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the submissions that the paths of `./lab grade` name, and accounts for everything else in
// those paths.

#ifndef RAFTLAB_GRADING_FIND_SUBMISSIONS_H_
#define RAFTLAB_GRADING_FIND_SUBMISSIONS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/gradebook/store/grading_log.h"
#include "grading/submissions/submissions.h"
#include "runner/labs.h"

namespace grading {

// A path may be a submission, a folder of them, a platform's download, Moodle's worksheet, or the
// stored submissions (regrade.h). A download is unpacked in the folder of the grades. The remarks about it
// are added to `all_remarks`.
absl::StatusOr<std::vector<SubmissionPath>> FindNamedSubmissions(
    const GradeOptions& options, const std::vector<Lab>& labs,
    std::vector<DownloadRemarks>* all_remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_FIND_SUBMISSIONS_H_
