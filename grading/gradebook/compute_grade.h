// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the stored results of one student into a grade, in these steps:
//
//   1. Count the points of each result with today's weights of the tests.
//   2. Choose the versions that give the best cell of each assignment (cell.h, free_days.h).
//   3. Check the rows that people have written (adjustments.h), and question those that may not
//      mean what their authors thought (unclear_rows.h).

#ifndef RAFTLAB_GRADING_GRADEBOOK_COMPUTE_GRADE_H_
#define RAFTLAB_GRADING_GRADEBOOK_COMPUTE_GRADE_H_

#include <set>
#include <string>
#include <vector>

#include "grading/gradebook/choice.h"
#include "grading/gradebook/marks/mark_sheets.h"
#include "grading/gradebook/policy/assignments.h"
#include "grading/gradebook/policy/decisions.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/student_grade.h"
#include "grading/model/grade.h"
#include "runner/catalog.h"

namespace grading {

// What the counts of all students share: the facts about the class, and what they find beside the
// grades.
struct ClassCount {
  const Catalog& catalog;
  std::set<std::string> graded;  // the stages that anybody has results for
  const Assignments& assignments;
  FreeDaysOrder kept_order = kDefaultFreeDaysOrder;  // the folder's; a rule overrides it
  Ledger ledger;
  std::set<Remark> remarks;  // about rules without effect
  std::set<NeededCommit> commits;
  std::vector<PolicyRow> unmatched_rows;  // see unmatched_rows.h
};

// The inputs of one student's grade.
struct StudentFacts {
  std::vector<StoredResult> results;
  std::vector<const PolicyRow*>
      rules;  // for everybody and for the student, in the order of their rows
  std::vector<MarkRow> marks;
  const Grade* last_report = nullptr;  // what a person has seen who wrote a new row; may be null
};

// Returns the stages and the excuses of the grade. No stage is settled yet.
StudentGrade CountStudent(StudentFacts facts, ClassCount* count);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_COMPUTE_GRADE_H_
