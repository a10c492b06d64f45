// Part of Raftlab, under the MIT License (see LICENSE).
//
// Findings and remarks that only the whole class can show.

#ifndef RAFTLAB_GRADING_TERM_CLASS_CHECKS_H_
#define RAFTLAB_GRADING_TERM_CLASS_CHECKS_H_

#include "runner/results/grade.h"

namespace grading {

// Marks each grade that was made with other tests or seeds than most of the class. Adds remarks about
// missing times and implausible results.
void CheckClass(ClassGrades* grades);

// Asks for a look at a grade whose submission fits several students.
void MarkUnclearStudent(Grade* grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_CLASS_CHECKS_H_
