// Part of Raftlab, under the MIT License (see LICENSE).
//
// Review flags and remarks that only the whole class can show.

#ifndef RAFTLAB_GRADING_GRADEBOOK_CLASS_CHECKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_CLASS_CHECKS_H_

#include <string>
#include <vector>

#include "grading/gradebook/policy/assignments.h"
#include "grading/gradebook/student_grade.h"
#include "grading/tables/text.h"

namespace grading {

// Asks for a review at each grade that was made with other tests or seeds than the rest of the class.
// Returns remarks about implausible results, missing times, and teams with several deadlines.
Remarks CheckStage(const std::string& stage, const Assignments& assignments,
                   std::vector<StudentGrade>* grades);

// Asks for a review at a grade whose submission fits several students.
void MarkUnclearStudent(StudentGrade* grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_CLASS_CHECKS_H_
