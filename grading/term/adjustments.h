// Part of Raftlab, under the MIT License (see LICENSE).
//
// Applies the rows that people have written about a grade, and checks that each row still fits what
// it was written for (decisions.h).
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_ADJUSTMENTS_H_
#define RAFTLAB_GRADING_TERM_ADJUSTMENTS_H_

#include <vector>

#include "grading/term/counting.h"
#include "grading/term/late_terms.h"

namespace grading {

// The choice has used the rows "handed in". This records their files, and reports those that were
// written for other files or have no effect.
void CheckWrittenTimes(const std::vector<Choice>& choices, const LateTerms& terms,
                       StudentGrade* grade, ClassCount* count);

// Applies the student's adjustments from top to bottom, and adds up the points of each stage. A row
// that no longer fits still changes the points, but the grade needs a look.
void Adjust(const StudentFacts& facts, StudentGrade* grade, ClassCount* count);

// The points that Adjust() will give the stage if this version counts.
double AdjustedPoints(const Choice& choice, const std::vector<const Rule*>& rules);

// Settles each stage whose doubts are all covered by one review.
// REQUIRES: the grade has all its notices, also those about the whole class.
void Settle(StudentGrade* grade, Ledger* ledger);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_ADJUSTMENTS_H_
