// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides whether a grade needs review, why, and what settles it. For the status of one assignment,
// narrow the grade first (subject.h). For the status that its student sees, ask about the student's view.

#ifndef RAFTLAB_GRADING_REPORTS_REVIEW_H_
#define RAFTLAB_GRADING_REPORTS_REVIEW_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "grading/reports/staff_commands.h"

namespace grading {

// The kinds of warnings that require a review. Every error does so, too.
inline constexpr char kAmbiguous[] = "ambiguous";
inline constexpr char kUncommitted[] = "uncommitted";
inline constexpr char kSkeleton[] = "skeleton";
inline constexpr char kLateWithoutTime[] = "late-without-time";
inline constexpr char kOtherTests[] = "other-tests";
inline constexpr char kOlderTests[] = "older-tests";
inline constexpr char kUnequalTests[] = "unequal-tests";
inline constexpr char kUnclearStudent[] = "unclear-student";
inline constexpr char kDoubtfulDate[] = "doubtful-date";
inline constexpr char kOtherBranch[] = "other-branch";
inline constexpr char kUngradedCommit[] = "ungraded-commit";
inline constexpr char kDraft[] = "draft";
inline constexpr char kOldDecision[] = "old-decision";
inline constexpr char kImplausible[] = "implausible";
inline constexpr char kOurSolution[] = "our-solution";
inline constexpr char kUnbuiltCommit[] = "unbuilt-commit";
inline constexpr char kUnclearRow[] = "unclear-row";
inline constexpr char kOtherAssignment[] = "other-assignment";
inline constexpr char kTwoAssignments[] = "two-assignments";
inline constexpr char kNoLateRule[] = "no-late-rule";
bool RequiresReview(const Finding& finding);

// These kinds occur only in grades stored by releases up to 0.22.0, which could build a solution without its
// assertions: all of it, some of its sources, or not within --budget.
inline constexpr char kWithoutAssertions[] = "assertions";
inline constexpr char kStaleAssertion[] = "stale-assertion";
inline constexpr char kAssertionsUnchecked[] = "assertions-unchecked";

// Has a limit of real time cost points of this test? Then a busy machine may be the cause.
bool HasLostByTheClock(const TestResult& test);

// A person must decide about points or grade again before the grade is final. Each reason is a
// sentence that begins with its stages: "2A, 2B: raft/raft.cc is missing."
std::vector<std::string> ReviewReasons(const Grade& grade);
bool NeedsReview(const Grade& grade);
bool NeedsReviewIn(const Grade& grade, const std::vector<std::string>& stages);
std::vector<std::string> StagesToReview(const Grade& grade);

// For the staff: the reasons, and then the rows or commands that settle them. Empty for a final grade.
std::string ReviewText(const Grade& grade, const StaffCommands& commands = {});

// The state of the grade in a few words: "graded", "needs review", "build failed", "nothing to
// grade", "interrupted", "framework fault", "nothing handed in", "not marked yet".
std::string StatusOf(const Grade& grade);

// The same, but a failed build is called that, even while it needs review.
std::string OutcomeOf(const Grade& grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_REVIEW_H_
