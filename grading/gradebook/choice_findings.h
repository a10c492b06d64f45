// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains the choice of an attempt (choice.h), and asks for a review if it may be wrong.

#ifndef RAFTLAB_GRADING_GRADEBOOK_CHOICE_FINDINGS_H_
#define RAFTLAB_GRADING_GRADEBOOK_CHOICE_FINDINGS_H_

#include <vector>

#include "grading/gradebook/rating.h"
#include "grading/gradebook/student_grade.h"

namespace grading {

// The kinds of notices for a stage that has a deadline but no time, and for versions in an unknown
// order.
inline constexpr char kNoTime[] = "no-time";
inline constexpr char kNoOrder[] = "no-order";
// Such versions also have equal points. The cell decides whether that needs review (cell.h).
inline constexpr char kTiedVersions[] = "tied-versions";

// `graded` are the attempts that have competed, and `all` also has each commit of the history.
// REQUIRES: `chosen` is an element of `graded`.
std::vector<Notice> ExplainChoice(const std::vector<Attempt>& all, const std::vector<Rated>& graded,
                                  const Rated& chosen, const Due& due,
                                  const LatePolicyOfStudent& terms);

// Points are comparable only under the same tests. Adds a review flag if the two attempts had different
// tests, and the newer tests could change the grade.
void QuestionComparison(const Rated& rival, const Rated& chosen, std::vector<Notice>* notices);

// The review flag about a commit that might count.
Notice UngradedCommit(const Rated& commit);

Change LateChange(const Rated& attempt);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_CHOICE_FINDINGS_H_
