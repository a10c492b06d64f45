// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab grade --withdraw` takes back a command: the receipts become those that the other commands have brought
// (grading_log.h). It only marks receipts, so the files and the runs stay, and the same command restores them.

#ifndef RAFTLAB_GRADING_WITHDRAW_H_
#define RAFTLAB_GRADING_WITHDRAW_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/grade_one.h"

namespace grading {

// Earlier releases kept no log, so their uploads are withdrawn only from the submissions whose folders in received/
// the command names beside its download. Removes those paths from the options, and returns the submissions.
absl::StatusOr<std::set<std::string>> TakeConfirmedNames(GradeOptions* options);

// Withdraws the command that has graded these submissions under exactly the plan's stages. Returns the lines
// for the grader, which name each submission whose grade may still depend on that command. If there was no
// such command, returns an error and changes nothing.
absl::StatusOr<std::string> Withdraw(const GradeOptions& options, const GradingPlan& plan,
                                     const std::vector<SubmissionPath>& submissions,
                                     const std::set<std::string>& confirmed, const Site& site,
                                     const Sandbox& sandbox);

}  // namespace grading

#endif  // RAFTLAB_GRADING_WITHDRAW_H_
