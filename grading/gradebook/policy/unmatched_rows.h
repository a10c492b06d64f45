// Part of Raftlab, under the MIT License (see LICENSE).
//
// A row that matches nobody, or several students, was meant for somebody. Each grade that it could have been meant
// for needs review, until the row is fixed or removed.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_UNMATCHED_ROWS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_UNMATCHED_ROWS_H_

#include <vector>

#include "grading/gradebook/compute_grade.h"

namespace grading {

// Adds the rules that could change points to `count->unmatched_rows`. A row that once matched is left out, because its
// student has left the course. REQUIRES: PolicyRowsOfPeople() has seen the rules.
void NoteMatches(const std::vector<PolicyRow>& rules, ClassCount* count);

void QuestionUnmatchedRows(const std::vector<PolicyRow>& rules, bool has_roster,
                           std::vector<StudentGrade>* grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_UNMATCHED_ROWS_H_
