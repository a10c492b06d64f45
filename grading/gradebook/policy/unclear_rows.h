// Part of Raftlab, under the MIT License (see LICENSE).
//
// A row keeps the meaning that it has always had. But if its author may have meant something else,
// each grade that it touches needs a review, and a remark offers the clear forms.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_UNCLEAR_ROWS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_UNCLEAR_ROWS_H_

#include <set>
#include <string>
#include <vector>

#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/student_grade.h"

namespace grading {

// Questions the rules that are unclear by themselves, and the adjustments that contradict each other.
// `rules` are all that apply to the student.
void QuestionRows(const std::vector<const PolicyRow*>& rules, StudentGrade* grade,
                  std::set<Remark>* remarks);

// Questions two rows that contradict each other in this stage.
void QuestionRivals(const RivalRows& rows, const std::string& stage, StudentGrade* grade,
                    std::set<Remark>* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_UNCLEAR_ROWS_H_
