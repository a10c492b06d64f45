// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks that each row that people have written about a grade still fits what
// it was written for (decisions.h).

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_ADJUSTMENTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_ADJUSTMENTS_H_

#include <vector>

#include "grading/gradebook/compute_grade.h"
#include "grading/gradebook/policy/late_policy.h"

namespace grading {

// The choice has used the rows "handed in". This records their files, and reports those that were
// written for other files or have no effect.
void CheckWrittenTimes(const std::vector<Choice>& choices, const StudentFacts& facts,
                       const LatePolicyOfStudent& terms, StudentGrade* grade, ClassCount* count);

// The cells have applied the adjustments (cell_points.h). A row that no longer fits still changes the points, but the grade needs review.
void CheckAdjustments(const StudentFacts& facts, StudentGrade* grade, ClassCount* count);

// Settles each stage whose review flags are all covered by one review.
// REQUIRES: the grade has all its notices, also those about the whole class.
void Settle(StudentGrade* grade, Ledger* ledger);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_ADJUSTMENTS_H_
