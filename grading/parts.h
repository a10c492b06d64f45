// Part of Raftlab, under the MIT License (see LICENSE).
//
// A class that is graded on several machines with a common disk: `--plan` writes a file for each
// submission, `--part K` grades one and deletes its file, and `--merge` writes the class's reports.
// So the files that are left are the parts that are still to do. They are in the folder OUT/parts:
//
//   plan.json    the options for all parts
//   K.json       a submission; K counts from 1

#ifndef RAFTLAB_GRADING_PARTS_H_
#define RAFTLAB_GRADING_PARTS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/grade_one.h"
#include "grading/submissions/submissions.h"

namespace grading {

absl::Status WriteParts(const GradeOptions& options, const GradingPlan& plan,
                        const std::vector<SubmissionPath>& submissions);

// Adds the options of the plan to `options`, which has the folder `out`. Returns the version, which
// must be the same on all machines.
absl::StatusOr<std::string> ReadPlan(GradeOptions* options);

absl::StatusOr<SubmissionPath> ReadPart(const std::string& out, int number);
absl::Status RemovePart(const std::string& out, int number);

// The numbers of the parts that are still to do.
absl::StatusOr<std::vector<int>> PartsLeft(const std::string& out);

}  // namespace grading

#endif  // RAFTLAB_GRADING_PARTS_H_
