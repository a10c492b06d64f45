// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab grade --withdraw` takes back the grading of a download. It only marks receipts, so the files and the
// runs stay, and grading the same download again restores them.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_WITHDRAW_H_
#define RAFTLAB_GRADING_WITHDRAW_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/grade_one.h"

namespace grading {

// Withdraws the receipts that these submissions have left under exactly the plan's stages. Returns the
// submissions that had any. If none had, returns an error and changes nothing.
absl::StatusOr<std::vector<SubmissionPath>> Withdraw(const GradingPlan& plan,
                                                     const std::vector<SubmissionPath>& submissions,
                                                     const std::string& out_dir, const Site& site,
                                                     const Sandbox& sandbox);

}  // namespace grading

#endif  // RAFTLAB_GRADING_WITHDRAW_H_
